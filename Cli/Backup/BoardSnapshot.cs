using System.Data.Common;
using System.Xml.Linq;
using Connect.Node.Database;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Keys;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Tables;
using Dapper;

namespace Connect.Cli.Backup;

/// <summary>The board on one server at one moment: a read-only transaction, which locks no rows. It ends with its session.</summary>
internal sealed class BoardSnapshot
{
    /// <summary>The rows of one statement. They are streamed, so this only limits how long a statement runs.</summary>
    private const int PageRows = 2000;

    /// <summary>A restored ring gets its own id. The other two tables describe only the last hours of the old ring.</summary>
    private static readonly string[] LeftOut = ["ring", BoardSchema.Heartbeat, BoardSchema.WrongPassword];

    private readonly DbConnection _connection;
    private readonly CancellationToken _cancel;

    /// <summary>Begins the snapshot and computes the digests of all tables.</summary>
    /// <param name="engine">The engine of the server.</param>
    /// <param name="keys">The cluster's keys.</param>
    /// <exception cref="BackupException">The server has no complete board, or one of a newer version.</exception>
    public BoardSnapshot(DbConnection connection, string node, Engine engine, ClusterKeys keys, CancellationToken cancel)
    {
        (_connection, _cancel) = (connection, cancel);
        var step = TableReader.SchemaStep(connection, connection.Database);
        if (step > BoardSchema.Steps.Count)
            throw new BackupException($"{node} runs a newer version of Connect than this command. Use the command of that version.");
        var executed = Dialect.Of(engine).Executed(connection);
        connection.Execute("START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
        if (DataOwnerQuery.Rings(connection, connection.Database) is not [var ring])
            throw new BackupException($"The table ring of {node} must have exactly one row. Take the backup on another node.");
        var members = step < BoardSchema.HeartbeatStep ? "" : $" UNION SELECT node FROM {BoardSchema.Heartbeat}";
        var sealing = ClusterKey.New(DateTimeOffset.UtcNow);
        Header = new()
        {
            CreatedAt = DateTimeOffset.UtcNow,
            RingId = Uuid7.FromBytes(ring.Id),
            Node = node,
            SchemaStep = step,
            Position = new(engine, connection.Database, executed.ToString()),
            ClusterKeyIds = [.. keys.Keys.Select(key => key.Id)],
            ServerIds = [.. connection.Query<uint>($"SELECT DISTINCT node FROM post{members}")],
            SealingKey = sealing.Secret,
            CookieKeys = ReadCookieKeys(node, keys, sealing),
            Tables = Digests(connection, step),
        };
    }

    public BackupHeader Header { get; }

    /// <summary>The tables that belong into a backup of this schema step.</summary>
    public static BackupTable[] Digests(DbConnection connection, int step) =>
        [.. ExpectedTables.After(step).Where(t => !LeftOut.Contains(t.Name)).Select(t => BoardServer.Digest(connection, t))];

    /// <summary>The rows of a table in this snapshot.</summary>
    public IEnumerable<byte[]?[]> Rows(BackupTable table) => Rows(_connection, table, _cancel);

    /// <summary>The rows of a table, sorted by id. Texts are not decoded, so also malformed ones are copied exactly.</summary>
    public static IEnumerable<byte[]?[]> Rows(DbConnection connection, BackupTable table, CancellationToken cancel)
    {
        var values = string.Join(", ", table.Columns.Select(column => $"CAST(`{column}` AS BINARY)"));
        var last = Array.Empty<byte>();
        for (var read = PageRows; read == PageRows; )
        {
            cancel.ThrowIfCancellationRequested();
            using var page = connection.ExecuteReader(
                $"SELECT {values} FROM `{table.Name}` WHERE id > @last ORDER BY id LIMIT {PageRows}",
                new { last }
            );
            for (read = 0; page.Read(); read++)
            {
                var row = new byte[]?[page.FieldCount];
                for (var i = 0; i < row.Length; i++)
                    row[i] = page.IsDBNull(i) ? null : (byte[])page.GetValue(i);
                last = row[0]!;
                yield return row;
            }
        }
    }

    /// <summary>Seals the keys for cookies with a key of the backup's own. So a backup gives no access to the ring's daemons.</summary>
    private string[] ReadCookieKeys(string node, ClusterKeys keys, ClusterKey sealing)
    {
        string[] cookieKeys =
        [
            .. CookieKeySealing
                .Read(_connection)
                .Where(row => row.Xml.Descendants(ClusterSeal.Element).Any())
                .Select(row => ClusterSeal.Reseal(keys.Keys, sealing, row.Xml))
                .OfType<XElement>()
                .DistinctBy(xml => (string?)xml.Attribute("id"))
                .Select(xml => xml.ToString(SaveOptions.DisableFormatting)),
        ];
        if (cookieKeys.Length == 0)
            throw new BackupException(
                $"The key file of {node} opens no key for cookies, so second factors and webhooks could not be restored. "
                    + "Copy the key file from another node, or take the backup there."
            );
        return cookieKeys;
    }
}
