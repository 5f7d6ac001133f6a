using Connect.Node.Settings;
using Dapper;

namespace Connect.LoadTests.OtherSystems.Peers;

/// <summary>Starts three servers that replicate in a ring like those of Connect, without daemons. Unlike in Connect, replication stops if a
/// row is inserted twice, or is changed before it exists. So such mistakes cannot go unnoticed.</summary>
public static class PlainRing
{
    private const int Size = 3;

    /// <param name="sources">1: each server replicates from its predecessor. 2: also from the predecessor's predecessor.</param>
    /// <exception cref="MeasurementException">The ring did not start.</exception>
    public static async Task StartAsync(PlainServers servers, int sources, CancellationToken cancel)
    {
        await servers.StartAsync(Size, number => Options(servers, number, sources), cancel);
        foreach (var (index, server) in servers.All.Index())
        {
            for (var back = 1; back <= sources; back++)
            {
                // As in Connect: with parallel appliers in both channels, MySQL can hang (docs/adr/0045).
                if (back > 1 && servers.Engine == Engine.MySQL)
                    await server.RunAsync(c => c.Execute("SET GLOBAL replica_parallel_workers = 1"), cancel);
                var sql = Replicate(servers.Engine, $"back{back}", servers.All[(index - back + Size) % Size].Port);
                await server.RunAsync(c => c.Execute(sql, new { server.Account.User, server.Account.Password }), cancel);
            }
            await server.UntilAsync("replicates", async () => (await StoppedAsync(servers.Engine, server, cancel)).Count == 0, cancel);
        }
    }

    /// <summary>The errors of a server's connections to its sources that do not run.</summary>
    public static Task<List<string>> StoppedAsync(Engine engine, PlainServer server, CancellationToken cancel)
    {
        var (sql, word) = engine == Engine.MariaDB ? ("SHOW ALL SLAVES STATUS", "Slave") : ("SHOW REPLICA STATUS", "Replica");
        bool IsStopped(IDictionary<string, object> row) => $"{row[word + "_IO_Running"]} {row[word + "_SQL_Running"]}" != "Yes Yes";
        string Error(IDictionary<string, object> row) => $"{row["Last_IO_Error"]}{row["Last_SQL_Error"]}";
        return server.RunAsync(c => c.Query(sql).Cast<IDictionary<string, object>>().Where(IsStopped).Select(Error).ToList(), cancel);
    }

    /// <summary>The states of a server's replication threads, and how many threads are in each.</summary>
    public static Task<string> ThreadsAsync(PlainServer server, CancellationToken cancel)
    {
        const string sql = "SELECT COUNT(*), STATE FROM information_schema.PROCESSLIST WHERE USER = 'system user' GROUP BY STATE";
        return server.RunAsync(c => string.Join(", ", c.Query<(long N, string State)>(sql).Select(t => $"{t.N} \"{t.State}\"")), cancel);
    }

    private static string[] Options(PlainServers servers, int number, int sources) =>
        servers.Engine == Engine.MariaDB
            ?
            [
                $"gtid_domain_id = {number}",
                "gtid_ignore_duplicates = ON",
                "binlog_annotate_row_events = OFF",
                $"slave_parallel_threads = {(sources > 1 ? 0 : servers.Appliers)}", // as in Connect (docs/adr/0045)
                "slave_parallel_mode = optimistic",
            ]
            : [$"replica_parallel_workers = {servers.Appliers}", "replica_preserve_commit_order = ON"];

    private static string Replicate(Engine engine, string channel, int port) =>
        engine == Engine.MariaDB
            ? $"""
                CHANGE MASTER '{channel}' TO MASTER_HOST = '127.0.0.1', MASTER_PORT = {port}, MASTER_USER = @User,
                  MASTER_PASSWORD = @Password, MASTER_USE_GTID = current_pos, MASTER_CONNECT_RETRY = 1;
                START SLAVE '{channel}'
                """
            : $"""
                CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = {port}, SOURCE_USER = @User,
                  SOURCE_PASSWORD = @Password, SOURCE_AUTO_POSITION = 1, REQUIRE_ROW_FORMAT = 1, GTID_ONLY = 1,
                  SOURCE_CONNECT_RETRY = 1, GET_SOURCE_PUBLIC_KEY = 1 FOR CHANNEL '{channel}';
                START REPLICA FOR CHANNEL '{channel}'
                """;
}
