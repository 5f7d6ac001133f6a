using System.Buffers.Binary;
using System.Data.Common;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Pages.Forum;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Drafts;

/// <summary>
/// Reads and writes the rows of drafts. Each node has a row of its own for an account and place; the latest one counts, also after a
/// partition. So a row is only written by one server, and nodes never overwrite each other.
/// </summary>
public static class DraftTable
{
    public static readonly Table Declaration = CoreTables.Draft;

    /// <summary>How long an emptied draft is kept, so that no older row or copy of a browser comes back. 90 days.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromDays(90);

    /// <summary>The number of rows that one call of <see cref="Clean"/> reads.</summary>
    private const int CleanedAtOnce = 1000;

    private const string IsLatest = """
        NOT EXISTS (SELECT 1 FROM draft n WHERE n.account_id = d.account_id AND n.place = d.place
          AND (n.saved_at > d.saved_at OR (n.saved_at = d.saved_at AND n.node > d.node)))
        """;

    /// <summary>A second row of the same version has the <see cref="FormText.Fields"/>. Its place begins with this sign instead of its
    /// first letter.</summary>
    private const string OfFields = "+";

    private const string Fields = $"""
        IFNULL((SELECT f.body FROM draft f WHERE f.account_id = d.account_id AND f.place = CONCAT('{OfFields}', SUBSTRING(d.place, 2))
          AND f.saved_at = d.saved_at AND f.node = d.node LIMIT 1), '')
        """;

    private const string IsCurrent = $"d.account_id = @account AND d.place NOT LIKE '{OfFields}%' AND {IsLatest}";

    private const string HasText = $"(d.title <> '' OR d.body <> '' OR {Fields} <> '')";

    private const string IsOnlyRow = """
        NOT EXISTS (SELECT 1 FROM draft o WHERE o.account_id = d.account_id AND o.place = d.place AND o.id <> d.id)
        """;

    /// <summary>The latest draft for this place, which may be empty; null if there is none.</summary>
    public static FormText? Find(DbConnection connection, Guid account, FormPlace place) =>
        Read(connection, "AND d.place = @place", account, place, 1).FirstOrDefault();

    /// <summary>The latest draft for each place, the latest first, without empty ones.</summary>
    public static List<FormText> List(DbConnection connection, Guid account, int limit) =>
        Read(connection, $"AND {HasText}", account, null, limit);

    /// <summary>The number of drafts that are not empty.</summary>
    public static int Count(DbConnection connection, Guid account) =>
        connection.ExecuteScalar<int>(
            $"SELECT COUNT(*) FROM draft d WHERE {IsCurrent} AND {HasText}",
            new { account = Ids.Bytes(account) }
        );

    /// <summary>The places of an account, with the version of the latest draft if it was emptied, and null if not.</summary>
    public static Dictionary<string, long?> Places(DbConnection connection, Guid account, int limit) =>
        connection
            .Query<(string Place, long? Emptied)>(
                $"""
                SELECT d.place, IF(d.title = '' AND d.about = '' AND d.body = '' AND {Fields} = '', d.saved_at, NULL) FROM draft d
                WHERE {IsCurrent} LIMIT {limit}
                """,
                new { account = Ids.Bytes(account) }
            )
            .DistinctBy(r => r.Place)
            .ToDictionary(r => r.Place, r => r.Emptied);

    /// <summary>Replaces the own row.</summary>
    /// <param name="connection">In autocommit mode.</param>
    /// <param name="node">Server id of the own server.</param>
    public static void Write(DbConnection connection, uint node, Guid account, FormText draft)
    {
        var place = draft.Place.ToString();
        connection.Execute("START TRANSACTION");
        try
        {
            Replace(place, draft);
            if (draft.Place.HasFields)
                Replace(OfFields + place[1..], draft with { Title = "", About = "", Body = draft.Fields });
            connection.Execute("COMMIT");
        }
        catch (DbException) when (connection.State == System.Data.ConnectionState.Open)
        {
            connection.Execute("ROLLBACK");
            throw;
        }

        // A server that has lost the row would ignore an update.
        void Replace(string key, FormText text) =>
            connection.Execute(
                """
                DELETE FROM draft WHERE id = @id;
                INSERT INTO draft (id, node, account_id, place, saved_at, title, about, body)
                VALUES (@id, @node, @account, @key, @Version, @Title, @About, @Body)
                """,
                new
                {
                    id = IdOf(node, account, key),
                    node,
                    account = Ids.Bytes(account),
                    key,
                    text.Version,
                    text.Title,
                    text.About,
                    text.Body,
                }
            );
    }

    /// <summary>
    /// Deletes own rows that no longer count: another node has a later one, or they were emptied long ago. Such rows of servers that no
    /// longer exist are deleted by any node, after twice the time. A draft with a text stays, however old it is.
    /// </summary>
    /// <param name="node">Server id of the own server.</param>
    /// <param name="after">The id after which to continue; null for the start.</param>
    /// <returns>The id after which the next call continues; null at the end.</returns>
    public static byte[]? Clean(DbConnection connection, uint node, DateTimeOffset now, byte[]? after)
    {
        after ??= new byte[16];
        var last = connection.ExecuteScalar<byte[]?>(
            $"SELECT MAX(id) FROM (SELECT id FROM draft WHERE id > @after ORDER BY id LIMIT {CleanedAtOnce}) r",
            new { after }
        );
        if (last is null)
            return null;
        var outdated = connection
            .Query<byte[]>(
                $"""
                SELECT d.id FROM draft d
                WHERE d.id > @after AND d.id <= @last
                  AND (d.node = @node OR d.saved_at < @abandoned)
                  AND (NOT ({IsLatest}) OR (d.saved_at < @expired AND NOT {HasText} AND {IsOnlyRow}))
                """,
                new
                {
                    after,
                    last,
                    node,
                    expired = (now - KeptFor).ToUnixTimeMilliseconds(),
                    abandoned = (now - KeptFor - KeptFor).ToUnixTimeMilliseconds(),
                }
            )
            .AsList();
        if (outdated.Count > 0)
            connection.Execute("DELETE FROM draft WHERE id IN @outdated", new { outdated });
        return last;
    }

    private static List<FormText> Read(DbConnection connection, string which, Guid account, FormPlace? place, int limit) =>
        [
            .. connection
                .Query<(string Place, string Title, string About, string Body, long Version, string Fields)>(
                    $"""
                    SELECT d.place, d.title, d.about, LEFT(d.body, {DraftStore.MaxBytes}), d.saved_at,
                      LEFT({Fields}, {DraftStore.MaxBytes})
                    FROM draft d WHERE {IsCurrent} {which}
                    ORDER BY d.saved_at DESC LIMIT {limit}
                    """,
                    new { account = Ids.Bytes(account), place = place?.ToString() }
                )
                // A place of a later version is unknown.
                .Select(r =>
                    FormPlace.Parse(r.Place) is { } known
                        ? new FormText(known, r.Title, r.About, r.Body, r.Version) { Fields = r.Fields }
                        : null
                )
                .OfType<FormText>(),
        ];

    private static byte[] IdOf(uint node, Guid account, string place)
    {
        var id = new byte[16];
        BinaryPrimitives.WriteUInt32BigEndian(id, node);
        SHA256.HashData([.. Ids.Bytes(account), .. Encoding.UTF8.GetBytes(place)]).AsSpan(0, 12).CopyTo(id.AsSpan(4));
        return id;
    }
}
