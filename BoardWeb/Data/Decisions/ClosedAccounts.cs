using System.Data.Common;
using System.Runtime.CompilerServices;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>Finds the closed accounts, and those of their posts, files and titles that have no decision to erase them.</summary>
public sealed class ClosedAccounts(BoardDatabase database)
{
    /// <summary>The number of rows that one query searches, because authors have no index.</summary>
    private const int SearchedAtOnce = 10_000;

    /// <summary>An SQL condition: the post or file <c>x</c> is not erased.</summary>
    public static readonly string IsLeft = NameQueries.IsOpen("x.id");

    /// <summary>An SQL condition for the topic <c>x</c>. A discussion keeps its title, because it belongs to the others too. Notes and
    /// held posts make no discussion. A title or tag from the other side of a partition can be later than the erasure.</summary>
    public static string HasOwnTitle =>
        $"""
            EXISTS (SELECT 1 FROM post p WHERE p.topic_id = x.id)
            AND NOT EXISTS (SELECT 1 FROM post p WHERE p.topic_id = x.id AND p.author_id NOT IN @authors
              AND {Folding.Decided("p.id", DecisionProperty.Review)} = '')
            AND NOT EXISTS (SELECT 1 FROM decision t JOIN decision e ON e.subject_id = t.id AND e.property = '{DecisionProperty.Erased}'
              WHERE t.subject_id = x.id AND t.property = '{DecisionProperty.Title}'
                AND {HasNoLater(
                $"decision l WHERE l.subject_id = t.subject_id AND l.property = t.property AND l.value <> '{Erasure.NoTitle}'"
            )}
                AND {HasNoLater("topic_tag l WHERE l.topic_id = t.subject_id")})
            """;

    /// <summary>The closed accounts, and whether each wants its posts erased.</summary>
    /// <param name="among">Null for all accounts.</param>
    public Task<Dictionary<Guid, bool>> ReadAsync(IReadOnlyCollection<Guid>? among, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                c.Query<(byte[] Account, long Erases)>(
                        $"""
                        SELECT DISTINCT d.subject_id,
                          EXISTS (SELECT 1 FROM decision e
                            WHERE e.subject_id = d.subject_id AND e.property = '{DecisionProperty.PostsErased}')
                        FROM decision d WHERE d.property = '{DecisionProperty.Erased}' AND d.value = '{Erasure.Account}'
                          AND {ValidId.Is("d.id")} {(among is null ? "" : "AND d.subject_id IN @among")}
                        """,
                        new { among = among?.Select(Ids.Bytes) ?? [] }
                    )
                    .ToDictionary(row => Ids.Of(row.Account), row => row.Erases != 0),
            cancel
        );

    /// <summary>True if a closed account has written one of these rows.</summary>
    public Task<bool> HaveWrittenAsync(Table table, IEnumerable<Guid> rows, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                c.ExecuteScalar<bool>(
                    $"SELECT EXISTS (SELECT 1 FROM {table} x WHERE x.id IN @rows AND NOT {NameQueries.IsOpen($"x.{table.Owner}")})",
                    new { rows = rows.Select(Ids.Bytes) }
                ),
            cancel
        );

    /// <summary>True if one of these topics has a post by one of these authors that is not erased.</summary>
    public Task<bool> HavePostsLeftAsync(IEnumerable<Guid> authors, IEnumerable<Guid> topics, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                c.QueryOnce<byte[]>(
                    $"SELECT x.id FROM post x WHERE x.topic_id IN @topics AND x.author_id IN @authors AND {IsLeft} LIMIT 1",
                    new { authors = authors.Select(Ids.Bytes), topics = topics.Select(Ids.Bytes) }
                ).Count > 0,
            cancel
        );

    /// <summary>The rows of these authors, for one part of the table after the other.</summary>
    /// <param name="which">An SQL condition for the rows <c>x</c>.</param>
    public async IAsyncEnumerable<List<(Guid Id, Guid Author)>> FindAsync(
        Table table,
        Guid[] authors,
        string which,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        for (byte[]? after = authors.Length == 0 ? null : []; after is { } from; )
        {
            (var found, after) = await database.ReadAsync(c => Search(c, table, authors, which, from), cancel);
            yield return found;
        }
    }

    private static string HasNoLater(string rows) =>
        $"NOT EXISTS (SELECT 1 FROM {rows} AND l.author_id IN @authors AND {RowOrder.IsAfter("l.id", "t.id")})";

    /// <returns>The rows in the next part of the table, and the end of that part; null at the end of the table.</returns>
    private static (List<(Guid, Guid)> Found, byte[]? Last) Search(
        DbConnection connection,
        Table table,
        Guid[] authors,
        string which,
        byte[] after
    )
    {
        var last = connection.QueryFirstOrDefault<byte[]?>(
            $"SELECT id FROM {table} WHERE id > @after ORDER BY id LIMIT 1 OFFSET {SearchedAtOnce - 1}",
            new { after }
        );
        var found = connection.Query<(byte[] Id, byte[] Author)>(
            $"SELECT x.id, x.{table.Owner} FROM {table} x WHERE x.id > @after AND x.id <= @last "
                + $"AND x.{table.Owner} IN @authors AND {which}",
            new
            {
                after,
                last = last ?? Ids.Bytes(Guid.AllBitsSet),
                authors = authors.Select(Ids.Bytes).ToList(),
            }
        );
        return ([.. found.Select(row => (Ids.Of(row.Id), Ids.Of(row.Author)))], last);
    }
}
