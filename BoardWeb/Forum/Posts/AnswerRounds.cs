using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Posts;

/// <param name="From">Only answers from this time on count.</param>
internal sealed record AnswerRound(Guid Id, Guid Post, DateTimeOffset From);

/// <summary>The rows that let a part of a post begin anew, without its earlier answers. Each precedes the row of that part.</summary>
internal sealed class AnswerRounds(string part)
{
    public static readonly AnswerRounds OfEvents = new("event"),
        OfPolls = new("poll");

    private static readonly RowOrder Order = new(CoreTables.AnswerRound);

    /// <summary>From when on answers count.</summary>
    /// <param name="rounds">Those of one post, oldest first.</param>
    public static DateTimeOffset StartOf(IEnumerable<AnswerRound> rounds) => rounds.LastOrDefault()?.From ?? DateTimeOffset.UnixEpoch;

    /// <summary>For a rewind: from when on answers counted when a row was written. Null if that still holds, or without a row.</summary>
    /// <param name="rounds">Those of one post, oldest first.</param>
    public static DateTimeOffset? StartToRestore(List<AnswerRound> rounds, Guid? row)
    {
        var then = StartOf(rounds.Where(round => row is not { } id || RowOrder.IsAfter(id, round.Id)));
        return then == StartOf(rounds) ? null : then;
    }

    /// <summary>The rows of a new round. They come first in their write.</summary>
    /// <param name="from">Null for the time of the write.</param>
    public IReadOnlyList<NewRow> Rows(Func<Guid> next, Guid post, Guid by, DateTimeOffset? from = null)
    {
        var id = next();
        return [new NewRow(id, CoreTables.AnswerRound, [post, by, part, (from ?? Uuid7.TimeOf(id)).ToUnixTimeMilliseconds()])];
    }

    /// <summary>Oldest first.</summary>
    public List<AnswerRound> Read(DbConnection connection, IReadOnlyCollection<Guid> posts)
    {
        if (posts.Count == 0)
            return [];
        var sql = $"""
            SELECT id, post_id, answers_from FROM answer_round
            WHERE post_id IN ({string.Join(',', posts.Select(id => $"0x{id:N}"))}) AND part = '{part}' AND {ValidId.Is("id")} ORDER BY id
            """;
        return connection
            .QueryOnce<(byte[] Id, byte[] Post, ulong From)>(sql)
            .ConvertAll(row => new AnswerRound(Ids.Of(row.Id), Ids.Of(row.Post), TimeOf(row.From)));
    }

    /// <summary>An SQL condition: the answer with this alias was given in the present round.</summary>
    public string Includes(string answer)
    {
        var start = Order.OfLatest("o.answers_from", "o", $"o.post_id = {answer}.post_id AND o.part = '{part}'", "FORCE INDEX (by_post)");
        return $"CAST(CONV(HEX(LEFT({answer}.id, 6)), 16, 10) AS UNSIGNED) >= COALESCE(({start}), 0)";
    }

    /// <summary>An imported row can have any number.</summary>
    private static DateTimeOffset TimeOf(ulong milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Min(milliseconds, (ulong)Uuid7.LatestTime.ToUnixTimeMilliseconds()));
}
