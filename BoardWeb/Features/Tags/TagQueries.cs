using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Dapper;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>Reads the rows of tags. Changes of moderators are decisions, so the log and exports have them. Rows without a valid name are
/// left out.</summary>
internal static class TagQueries
{
    /// <summary>The subject is the id of the old name. The value is that name, and after a space the new one.</summary>
    public const string Renamed = TopicKinds.TagRenamed,
        Removed = TopicKinds.TagRemoved;

    /// <summary>The subject is the decision that is undone, and the value its old name.</summary>
    public const string Undone = TopicKinds.TagUndone;

    /// <summary>The number of rows in one query for all of them, so that each query meets its deadline.</summary>
    public const int RowsAtOnce = 20_000;

    /// <summary>Daemons erase these names a moment later.</summary>
    private static readonly string IsErased = Folding.Ever(
        "x.topic_id",
        DecisionProperty.Title,
        $"{RowOrder.IsAfter("d.id", "x.id")} AND NOT {NameQueries.IsOpen("d.id")}"
    );

    /// <summary>Those that were not undone, oldest first.</summary>
    public static List<TagChange> Changes(DbConnection connection, DecisionReader decisions)
    {
        var all = decisions.All(connection, Renamed, Removed, Undone).ToLookup(d => d.Property == Undone);
        return
        [
            .. from row in all[false].ExceptBy(all[true].Select(undoing => undoing.Subject), d => d.Id)
            let names = row.Value.Split(' ', 2)
            let old = TagName.Of(names[0])
            let to = row.Property == Renamed ? TagName.Of(names.ElementAtOrDefault(1)) : null
            where old is not null && (to is not null || row.Property == Removed)
            select new TagChange(row.Id, old, to),
        ];
    }

    public static List<Tagging> OfTopics(DbConnection connection, IEnumerable<Guid> topics) =>
        Read(connection, "x.topic_id IN @topics", "", new { topics = topics.Select(Ids.Bytes) }).Rows;

    /// <returns>The next rows by id, and the id after which more may follow; null at the end.</returns>
    public static (List<Tagging> Rows, Guid? Last) After(DbConnection connection, Guid after) =>
        Read(connection, "x.id > @after", $"ORDER BY x.id LIMIT {RowsAtOnce}", new { after = Ids.Bytes(after) });

    private static (List<Tagging> Rows, Guid? Last) Read(DbConnection connection, string which, string order, object parameters)
    {
        var rows = connection
            .Query<(byte[] Id, byte[] Topic, string Name, byte[]? After, bool Given)>(
                $"""
                SELECT x.id, x.topic_id, IF({IsErased}, '', x.name), x.after_id, x.given FROM topic_tag x
                WHERE {which} AND {ValidId.Is("x.id")} {order}
                """,
                parameters
            )
            .AsList();
        var names = rows.Select(row => row.Name).Distinct().ToDictionary(name => name, TagName.Of);
        return (
            [
                .. rows.Where(row => names[row.Name] is not null)
                    .Select(r => new Tagging(Ids.Of(r.Id), Ids.Of(r.Topic), names[r.Name]!, Ids.OrNull(r.After) ?? Guid.Empty, r.Given)),
            ],
            rows.Count == RowsAtOnce ? Ids.Of(rows[^1].Id) : null
        );
    }
}
