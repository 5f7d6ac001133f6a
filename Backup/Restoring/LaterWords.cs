using System.Data.Common;
using Connect.Backup.Snapshots;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using Dapper;

namespace Connect.Backup.Restoring;

/// <summary>The part of <see cref="LaterRestrictions"/> for the texts of members: it adds the later versions that <see cref="WordRemoval"/>
/// keeps.</summary>
internal sealed class LaterWords
{
    private static readonly Source[] Sources =
    [
        // An erased version is empty, and says nothing.
        new(CoreTables.PostRevision, CoreTables.Post, "x.body") { Where = "x.kind = 'edit' AND x.body <> ''", First = "s.body" },
        new(CoreTables.Poll, CoreTables.Post, "CONCAT_WS(' ', x.question, x.choices)") { Where = "x.kind IN ('open', 'secret')" },
        new(CoreTables.TopicEvent, CoreTables.Post, "IF(x.state = 'removed', '', CONCAT('event ', x.place))"),
        new(CoreTables.EventVariant, CoreTables.Post, "COALESCE(x.place, '')") { Part = "CONCAT(x.extent, x.day)" },
        new(CoreTables.TopicTag, CoreTables.Topic, "IF(x.given, x.name, '')") { Part = "x.name" },
        Decided(CoreTables.Topic, TopicKinds.Title) with
        {
            First = "s.title",
        },
        Decided(CoreTables.Account, ProfileKinds.Name) with
        {
            Words = "SUBSTRING_INDEX(x.value, '/', -1)",
            First = "s.name",
        },
        Decided(CoreTables.Account, ProfileKinds.About),
        Decided(CoreTables.Account, ProfileKinds.Avatar),
    ];

    private readonly DbConnection _connection;

    /// <summary>For each post that a later move has filled, the post that had its text at the time of the restore.</summary>
    private readonly Dictionary<Guid, Guid> _homes = [];

    /// <summary>Reads the later moves, which must still name their copies.</summary>
    public LaterWords(DbConnection connection)
    {
        _connection = connection;
        const string Moves = "SELECT post_id, body FROM later_post_revision WHERE kind = 'delete' AND body <> '' ORDER BY id";
        foreach (var (from, to) in connection.Query<(byte[], string)>(Moves, commandTimeout: BoardServer.TableSeconds))
        {
            if (Guid.TryParse(to, out var copy))
                _homes[copy] = HomeOf(from);
        }
    }

    public static IEnumerable<Table> Tables => Sources.Select(source => source.Table).Distinct();

    /// <returns>The number of added rows.</returns>
    public long Keep() => Sources.Sum(Keep);

    private static Source Decided(Table of, string property) =>
        new(CoreTables.Decision, of, "x.value") { Where = $"x.property = '{property}'" };

    private static Editor EditorOf(Change version, byte[] owner) =>
        IdTag.MarkOf(version.Id) switch
        {
            IdTag.Contributes => Editor.Coauthor,
            IdTag.TakesOut => Editor.Moderator,
            _ => version.Author.SequenceEqual(owner) ? Editor.Owner : Editor.Moderator,
        };

    private Guid HomeOf(byte[] subject) => _homes.GetValueOrDefault(Uuid7.FromBytes(subject), Uuid7.FromBytes(subject));

    private long Keep(Source source)
    {
        var (table, which) = (source.Table.Name, $"{source.Where} AND {ValidId.Is("x.id")}");
        var texts = _connection
            .Query<(byte[] Subject, string Part, byte[] Id, byte[] Author, string Text)>(
                $"""
                SELECT x.{source.Subject}, {source.Part}, x.id, x.author_id, {source.Words}
                FROM later_{table} x WHERE {which} ORDER BY x.id
                """,
                commandTimeout: BoardServer.TableSeconds
            )
            .Where(row => IdTag.MarkOf(row.Id) != IdTag.Derived)
            .GroupBy(row => (Home: HomeOf(row.Subject), row.Part), row => new Change(row.Id, row.Author, row.Text));
        var atThatTime = $"""
            SELECT s.{(source.Of == CoreTables.Account ? "id" : "author_id")}, COALESCE((SELECT {source.Words} FROM `{table}` x
              WHERE x.{source.Subject} = s.id AND {source.Part} = @Part AND {which} ORDER BY x.id DESC LIMIT 1), {source.First})
            FROM `{source.Of.Name}` s WHERE s.id = @home
            """;
        var kept = 0L;
        foreach (var versions in texts)
        {
            var home = Uuid7.ToBytes(versions.Key.Home);
            var (owner, text) = _connection.QueryFirstOrDefault<(byte[]?, string)>(atThatTime, new { home, versions.Key.Part });
            if (owner is null)
                continue;
            foreach (var at in WordRemoval.Kept(text, [.. versions.Select(version => (EditorOf(version, owner), version.Text))]))
            {
                var row = new { versions.ElementAt(at).Id, home };
                _connection.Execute($"UPDATE later_{table} SET {source.Subject} = @home WHERE id = @Id", row);
                kept += _connection.Execute($"INSERT IGNORE INTO `{table}` SELECT * FROM later_{table} WHERE id = @Id", row);
            }
        }
        return kept;
    }

    /// <summary>Rows <c>x</c> that replace a text of a subject <c>s</c>. All strings are SQL.</summary>
    /// <param name="Of">The table of the subjects.</param>
    private sealed record Source(Table Table, Table Of, string Words)
    {
        public string Where { get; init; } = "TRUE";

        /// <summary>Tells the texts of one subject apart.</summary>
        public string Part { get; init; } = "''";

        /// <summary>The text before the first row.</summary>
        public string First { get; init; } = "''";

        public string Subject => Table.Key[0];
    }

    private sealed record Change(byte[] Id, byte[] Author, string Text);
}
