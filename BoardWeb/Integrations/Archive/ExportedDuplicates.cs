using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Publishing.Repeats;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>
/// What an export has of the duplicates of repeated requests (docs/adr/0065). It leaves them out with their rows, because the originals
/// have copies of these. Only a post with something that the original topic did not get is kept, in a topic that stands for the duplicate.
/// An original that arrives during the export does not count.
/// </summary>
internal sealed class ExportedDuplicates(RowsAtStart present, CarriedRows carried)
{
    /// <summary>The title of the duplicate would outlive a change or an erasure of the original's.</summary>
    private const string Title = "Replies to a duplicate topic";

    /// <summary>The first posts of duplicate topics that are kept. <see cref="Read"/> finds them.</summary>
    private readonly HashSet<Guid> _openings = [];

    /// <summary>A condition for the rows <c>x</c> of a table: the row is no duplicate itself.</summary>
    public string Lacks(Table table) => table == CoreTables.Topic || table == CoreTables.Post ? $"NOT {HasEarlier(table, "x")}" : "TRUE";

    /// <summary>A condition for the rows <c>x</c> of a table: the row does not belong to a duplicate that is left out. For posts and their
    /// rows, <see cref="Read"/> must have seen all topics.</summary>
    public string Spares(Table table) =>
        table.Place switch
        {
            _ when table == CoreTables.Post => IsInKeptPlace("x"),
            { Kind: PlaceKind.Post, Column: var post } => $"(SELECT {IsKept("kept")} FROM post kept WHERE kept.id = x.{post}) IS NOT FALSE",
            { Kind: PlaceKind.Topic, Column: var topic } when table != CoreTables.Topic => $"NOT {IsDuplicate($"x.{topic}")}",
            _ when table == CoreTables.Decision => $"NOT {IsDuplicate("x.subject_id")}",
            _ => "TRUE",
        };

    /// <summary>Leaves out the computed rows of posts that the export does not have.</summary>
    public List<NewRow> OfKeptPosts(DbConnection connection, IReadOnlyList<NewRow> rows)
    {
        var ids = rows.Select(PostOf).OfType<Guid>().Select(Ids.Bytes).ToList();
        var sql = $"SELECT p.id FROM post p WHERE p.id IN @ids AND NOT ({present.Has(CoreTables.Post, "p")} AND {IsKept("p")})";
        HashSet<Guid> dropped = ids.Count == 0 ? [] : [.. connection.Query<byte[]>(sql, new { ids }).Select(Ids.Of)];
        return [.. rows.Where(row => PostOf(row) is not { } post || !dropped.Contains(post))];

        static Guid? PostOf(NewRow row) => row.Table.Place is { Kind: PlaceKind.Post, Column: { } column } ? row.IdIn(column) : null;
    }

    /// <summary>The topics that stand for duplicates, each after the decision that closes it. They are only for moderators, because
    /// nothing in the export would tie their readers to those of the originals.</summary>
    /// <returns>The rows for a page of topics, and the id after which the next page begins.</returns>
    public (List<NewRow> Rows, Guid? Next) Read(DbConnection connection, Guid after)
    {
        var from = new { after = Ids.Bytes(after) };
        var next = ExportQuery.EndOfRange(connection, CoreTables.Topic, after);
        var inPage =
            $"t.id > @after AND t.id <= 0x{next ?? Guid.AllBitsSet:N} AND t.channel_id <> X'{Conversations.Channel:N}' "
            + $"AND {present.Has(CoreTables.Topic, "t")}";
        var repeats = connection.Query<(byte[] Id, long Origin, byte[] Earlier, long EarlierOrigin)>(
            $"""
            SELECT t.id, t.node, earlier.id, earlier.node FROM topic t
            STRAIGHT_JOIN topic earlier ON {IsEarlier(CoreTables.Topic, "t")} WHERE {inPage} ORDER BY earlier.id
            """,
            from
        );
        foreach (var repeat in repeats.DistinctBy(r => Ids.Of(r.Id)))
        {
            var pair = new Repeat(new(Ids.Of(repeat.Id), repeat.Origin), new(Ids.Of(repeat.Earlier), repeat.EarlierOrigin));
            if (carried.UncarriedOpening(connection, pair, present.Has(CoreTables.Post, "post")) is { } opening)
                _openings.Add(opening);
        }
        var topics = connection.Query<(byte[] Id, byte[] Channel, byte[] Author)>(
            $"""
            SELECT t.id, t.channel_id, t.author_id FROM topic t
            WHERE {inPage}
              AND IF({HasEarlier(CoreTables.Topic, "t")},
                (SELECT 1 FROM post kept WHERE kept.topic_id = t.id AND {IsKept("kept")} LIMIT 1) IS NOT NULL, FALSE)
            ORDER BY t.id
            """,
            from
        );
        return ([.. topics.SelectMany(topic => RowsFor(Ids.Of(topic.Id), topic.Channel, topic.Author))], next);
    }

    /// <summary>Each export gives them the same ids, so that a second import adds nothing.</summary>
    private static NewRow[] RowsFor(Guid topic, byte[] channel, byte[] author) =>
        [
            new(
                Uuid7.Named(Uuid7.TimeOf(topic).AddMilliseconds(1), $"duplicate {topic}"),
                CoreTables.Decision,
                [topic, DecisionProperty.TopicAudience, Audiences.NameOf(Audience.Moderators), author, ""]
            ),
            new(topic, CoreTables.Topic, [channel, author, Title, null]),
        ];

    private string IsKept(string post) => $"(NOT {HasEarlier(CoreTables.Post, post)} AND {IsInKeptPlace(post)})";

    /// <summary>In a duplicate topic, that is false for a first post that was carried over, and for a reply with a link to its copy. The
    /// copy of a reply with a request key needs no link: it is the earlier post with that key.</summary>
    private string IsInKeptPlace(string post) =>
        $"""
            IF({IsDuplicate($"{post}.topic_id")},
              ({post}.id IN ({string.Join(", ", _openings.DefaultIfEmpty().Select(id => $"0x{id:N}"))})
                OR NOT {post}.id <=> (SELECT MIN(f.id) FROM post f WHERE f.topic_id = {post}.topic_id AND f.id > f.topic_id))
              AND NOT EXISTS (SELECT 1 FROM post_revision link WHERE link.post_id = {post}.id AND link.node = {ImportedRow.Origin}
                AND link.kind = '{RevisionKind.Delete}' AND link.body <> ''),
              TRUE)
            """;

    private string IsDuplicate(string topic) =>
        $"((SELECT {HasEarlier(CoreTables.Topic, "twin")} FROM topic twin WHERE twin.id = {topic}) IS TRUE)";

    private string HasEarlier(Table table, string row) => $"EXISTS (SELECT 1 FROM {table} earlier WHERE {IsEarlier(table, row)})";

    private string IsEarlier(Table table, string row) =>
        $"earlier.request_key = {row}.request_key AND earlier.id < {row}.id AND {ValidId.Is("earlier.id")} "
        + $"AND {present.Has(table, "earlier")}";
}
