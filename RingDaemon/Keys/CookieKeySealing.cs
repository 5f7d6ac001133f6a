using System.Data.Common;
using System.Xml.Linq;
using Connect.Node.Database;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Acknowledgement;
using Dapper;

namespace Connect.RingDaemon.Keys;

/// <summary>Seals the keys for cookies and forms with a new cluster key. They are stored in rows, which never change, so each key gets a
/// second row before the old cluster key is removed. People stay signed in, and boards that start later can read the keys. If somebody may
/// know the keys, they are replaced.</summary>
public sealed class CookieKeySealing(
    Database tables,
    IReplicationServer own,
    Acknowledgements acknowledgements,
    NodeSettings settings,
    TimeProvider time
)
{
    private const int MaxRows = 1000;

    /// <summary>The maximum number of characters read of a key. Keys have about two thousand.</summary>
    private const int MaxXml = 16_000;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);

    /// <summary>The time that other members get to receive the new rows.</summary>
    private static readonly TimeSpan OthersHold = TimeSpan.FromSeconds(30);

    /// <summary>Seals the keys that need it. It can be repeated.</summary>
    /// <returns>Null when every member with a running server has the rows; otherwise the reason.</returns>
    /// <exception cref="DatabaseUnavailableException">The own server does not answer.</exception>
    public async Task<string?> RunAsync(ClusterKey target, IReadOnlyList<ClusterKey> keys, CancellationToken cancel)
    {
        var serverId = (await own.IdentityAsync(cancel)).ServerId;
        await tables.RunAsync(
            connection =>
            {
                var ids = new Uuid7(time);
                foreach (var versions in Read(connection).GroupBy(row => (string?)row.Xml.Attribute("id")))
                {
                    if (versions.Key is null || versions.Any(v => ClusterSeal.Opens([target], v.Xml)))
                        continue;
                    // A key that cannot be opened here is useless to all boards too, so skip it.
                    var (name, xml) = versions
                        .Select(v => (v.Name, Xml: ClusterSeal.Reseal(keys, target, v.Xml)))
                        .FirstOrDefault(v => v.Xml is not null);
                    if (xml is not null)
                        Insert(connection, ids, serverId, name, xml);
                }
            },
            Deadline,
            cancel
        );
        return await HeldAsync(cancel);
    }

    /// <summary>Creates a new key, and revokes all others: cookies that were made with them are no longer accepted.</summary>
    /// <param name="target">The cluster key. All keys that are in use are sealed with it.</param>
    /// <param name="cancel">Ends the call.</param>
    /// <inheritdoc cref="RunAsync"/>
    public async Task<string?> ReplaceAsync(ClusterKey target, CancellationToken cancel)
    {
        var serverId = (await own.IdentityAsync(cancel)).ServerId;
        var replaced = await tables.RunAsync(
            connection =>
            {
                var (ids, now) = (new Uuid7(time), time.GetUtcNow());
                var rows = Read(connection);
                var fresh = rows.Select(row => CookieKey.Successor(row.Xml, target, now)).LastOrDefault(key => key is not null);
                if (fresh is null)
                    return false;
                Insert(connection, ids, serverId, $"key-{fresh.Attribute("id")!.Value}", fresh);
                var revoked = rows.Select(row => CookieKey.Revoked(row.Xml)).OfType<Guid>();
                foreach (var old in rows.Select(row => KeyIn(row.Xml)).OfType<Guid>().Distinct().Except(revoked))
                    Insert(connection, ids, serverId, $"revocation-{old}", CookieKey.Revocation(old, now, "a node was locked out"));
                return true;
            },
            Deadline,
            cancel
        );
        return replaced ? await HeldAsync(cancel) : "No key for cookies could be decrypted, so none was replaced";
    }

    /// <returns>Null when every member with a running server has the rows; otherwise the reason.</returns>
    private async Task<string?> HeldAsync(CancellationToken cancel)
    {
        // Wait also if nothing was inserted: an earlier run may have stopped before the others had the rows.
        var held = await acknowledgements.WaitAsync(await own.PositionAsync(cancel), Acknowledgement.All, OthersHold, cancel);
        return held.Satisfied
            ? null
            : $"{held.Wanted - held.Copies} of {held.Wanted} members did not receive the re-encrypted cookie keys of {settings.Name} "
                + $"within {OthersHold.TotalSeconds:0} s";
    }

    /// <summary>All rows with well-formed XML. Boards skip and report the others too.</summary>
    internal static List<(string Name, XElement Xml)> Read(DbConnection connection) =>
        [
            .. connection
                .Query<(string Name, string Xml)>(
                    $"SELECT name, LEFT(xml, {MaxXml}) FROM data_protection_key WHERE {ValidId.Is("id")} ORDER BY id LIMIT {MaxRows}"
                )
                .Select(row => (row.Name, Xml: CookieKey.Parse(row.Xml)))
                .Where(row => row.Xml is not null)
                .Select(row => (row.Name, row.Xml!)),
        ];

    private static Guid? KeyIn(XElement row) => row.Name == "key" && Guid.TryParse((string?)row.Attribute("id"), out var id) ? id : null;

    private static void Insert(DbConnection connection, Uuid7 ids, uint serverId, string name, XElement xml) =>
        connection.Execute(
            "INSERT INTO data_protection_key (id, node, name, xml) VALUES (@id, @node, @name, @xml)",
            new
            {
                id = Uuid7.ToBytes(ids.Next()),
                node = serverId,
                name,
                xml = xml.ToString(SaveOptions.DisableFormatting),
            }
        );
}
