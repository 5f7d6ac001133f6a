using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Views;

/// <summary>The views of a topic: all, and those of the last 7, 30 and 365 days in UTC, including today.</summary>
public readonly record struct TopicViews(int Total, int Week, int Month, int Year);

/// <summary>A row adds views to a topic, at the time of its id. Sums do not depend on the order of rows, so all nodes agree.</summary>
public sealed class ViewTable(DecisionReader decisions)
{
    /// <summary>The rows that one query adds up, about. Pages can wait for it.</summary>
    public const int RowsAtOnce = 20_000;

    public Dictionary<Guid, TopicViews> Of(DbConnection connection, List<Guid> topics, DateTime today) =>
        Sums(connection, Among(topics), topics.Contains, today);

    public static IEnumerable<Guid> WithRows(DbConnection connection, IEnumerable<Guid> topics) =>
        connection.QueryOnce<byte[]>($"SELECT DISTINCT topic_id FROM topic_view WHERE topic_id {Among(topics)}").Select(Ids.Of);

    /// <returns>The next topics in the order of their ids, and the last of them; null at the end of the table.</returns>
    public (Dictionary<Guid, TopicViews> Sums, Guid? Last) After(DbConnection connection, Guid topic, DateTime today)
    {
        var sql = $"SELECT topic_id FROM topic_view WHERE topic_id > @me ORDER BY topic_id LIMIT 1 OFFSET {RowsAtOnce}";
        var last = Ids.OrNull(connection.QueryOnce<byte[]>(sql, topic).FirstOrDefault());
        var end = last ?? Guid.AllBitsSet;
        return (Sums(connection, $"> 0x{topic:N} AND topic_id <= 0x{end:N}", id => id > topic && id <= end, today), last);
    }

    private static string Among(IEnumerable<Guid> topics) => $"IN ({string.Join(',', topics.Select(topic => $"0x{topic:N}"))})";

    private Dictionary<Guid, TopicViews> Sums(DbConnection connection, string topics, Func<Guid, bool> isAsked, DateTime today)
    {
        var afterResets = string.Concat(
            RowOrder
                .LatestFirst(decisions.All(connection, TopicKinds.ViewsReset), reset => reset.Id)
                .Where(reset => isAsked(reset.Subject))
                .DistinctBy(reset => reset.Subject)
                .Select(reset => Guid.TryParse(reset.Value, out var at) ? $" AND (topic_id <> 0x{reset.Subject:N} OR id > 0x{at:N})" : "")
        );
        var sql = $"""
            SELECT topic_id, {Sum(ValidId.Is("id"))}, {OfDays(7)}, {OfDays(30)}, {OfDays(365)}
            FROM topic_view FORCE INDEX (by_topic) WHERE topic_id {topics} GROUP BY topic_id
            """;
        return connection
            .QueryOnce<(byte[] Topic, long Total, long Week, long Month, long Year)>(sql)
            .ToDictionary(row => Ids.Of(row.Topic), row => new TopicViews((int)row.Total, (int)row.Week, (int)row.Month, (int)row.Year));

        // Another node can be past midnight. A row from a clock that was far ahead must not stay in every week until then.
        string OfDays(int days) =>
            Sum($"id >= 0x{Uuid7.LowestAt(today.AddDays(1 - days)):N} AND id < 0x{Uuid7.LowestAt(today.AddDays(2)):N}");

        string Sum(string condition) => $"CAST(LEAST(SUM(IF({condition}{afterResets}, views, 0)), {int.MaxValue}) AS SIGNED)";
    }
}
