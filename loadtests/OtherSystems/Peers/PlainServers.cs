using System.Security.Cryptography;
using Connect.LoadTests.Failures.FarApart;
using Connect.LoadTests.Ring;
using Connect.Node.Settings;
using Dapper;

namespace Connect.LoadTests.OtherSystems.Peers;

/// <summary>New database servers in a temporary folder, with the durability and the table <c>post</c> of a Connect node.
/// Disposing kills them and deletes the folder.</summary>
/// <param name="engine">The engine of all servers.</param>
/// <param name="port">Server n, counted from 1, listens on this port + n. In zones, all have the port of the first.</param>
public sealed class PlainServers(Engine engine, int port) : IDisposable
{
    /// <summary>The default of both engines. 128 MiB.</summary>
    public const long DefaultBufferPoolBytes = 128 << 20;

    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(4);
    private static readonly string[] AsRoot = Environment.IsPrivilegedProcess ? ["--user=root"] : [];

    private readonly ServerProgram _program = ServerProgram.Of(engine);
    private readonly Account _account = new("measure", RandomNumberGenerator.GetHexString(32));
    private readonly string _folder = Directory.CreateTempSubdirectory("connect-measure-").FullName; // only this user can read it
    private readonly List<PlainServer> _servers = [];

    public Engine Engine => engine;

    /// <summary>Of each server that is started from now on.</summary>
    public long BufferPoolBytes { get; set; } = DefaultBufferPoolBytes;

    /// <summary>The namespaces of servers in zones; null for the loopback address.</summary>
    public ZoneNetwork? Network { get; set; }

    /// <summary>The port before that of the first server.</summary>
    public int Port => port;

    /// <summary>In the order of their start.</summary>
    public IReadOnlyList<PlainServer> All => _servers;

    /// <summary>Lets replicas apply with as many threads as a Connect node.</summary>
    public int Appliers => engine == Engine.MariaDB ? 32 : 16;

    private string Clients => Network is null ? "127.0.0.1" : $"{Network.Prefix}.0/255.255.255.0";

    /// <summary>The data folder that is copied for each new server.</summary>
    private string Template => Path.Combine(_folder, "template");

    public string HostOf(int number) => Network is null ? "127.0.0.1" : $"{Network.Prefix}.{number}";

    /// <summary>Starts further servers, and waits until they answer.</summary>
    /// <param name="count">The number of new servers.</param>
    /// <param name="options">Further lines for the option file of server n, counted from 1 over all servers.</param>
    /// <exception cref="MeasurementException">A server did not start.</exception>
    public async Task StartAsync(int count, Func<int, IEnumerable<string>> options, CancellationToken cancel)
    {
        if (!Directory.Exists(Template))
        {
            await RunAsync([.. _program.Initialize, $"--datadir={Template}", $"--tmpdir={_folder}", .. AsRoot], cancel);
            File.Delete(Path.Combine(Template, "auto.cnf")); // each MySQL server creates its own UUID
            await File.WriteAllTextAsync(Path.Combine(_folder, "init.sql"), InitSql(), cancel);
        }
        foreach (var number in Enumerable.Range(_servers.Count + 1, count))
        {
            var folder = Directory.CreateDirectory(Path.Combine(_folder, $"n{number}")).FullName;
            await RunAsync(["cp", "--archive", Template, $"{folder}/data"], cancel);
            await File.WriteAllLinesAsync($"{folder}/my.cnf", [.. OptionLines(folder, number), .. options(number)], cancel);
            string[] server = [.. _program.Server, $"--defaults-file={folder}/my.cnf", .. AsRoot];
            string[] command = Network is null ? server : [.. ZoneNetwork.Enter($"{Network.Name}-n{number}"), .. server];
            _servers.Add(new(ServerProgram.Start(command, $"{folder}/log"), $"{folder}/log", HostOf(number), PortOf(number), _account));
        }
        foreach (var started in _servers)
            await started.UntilAsync("answers", () => started.RunAsync(c => c.ExecuteScalar<bool>("SELECT 1"), cancel), cancel);
    }

    /// <summary>Shuts the only server down and removes it. Servers that start later begin with a copy of its data.</summary>
    /// <exception cref="MeasurementException">The server did not end.</exception>
    public async Task KeepAsTemplateAsync(CancellationToken cancel)
    {
        var server = _servers.Single();
        server.Process.Send(KillSignal.Term);
        await Poll.UntilAsync("the first server has ended", () => Task.FromResult(!server.Process.IsAlive), cancel);
        server.Dispose();
        _servers.Clear();
        Directory.Delete(Template, recursive: true);
        Directory.Move(Path.Combine(_folder, "n1/data"), Template);
        File.Delete(Path.Combine(Template, "galera.cache")); // 128 MB that each server creates again
    }

    public void Dispose()
    {
        foreach (var server in _servers)
            server.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private int PortOf(int number) => port + (Network is null ? number : 1);

    private IEnumerable<string> OptionLines(string folder, int number) =>
        [
            "[mysqld]",
            .. _program.Options,
            $"datadir = {folder}/data",
            $"tmpdir = {folder}",
            $"init_file = {_folder}/init.sql",
            "socket = server.sock",
            "pid_file = server.pid",
            $"bind_address = {HostOf(number)}",
            $"port = {PortOf(number)}",
            $"server_id = {number}",
            "skip_name_resolve = ON",
            "max_connections = 1100",
            "log_bin = binlog",
            "relay_log = relay",
            "sync_binlog = 1",
            "innodb_flush_log_at_trx_commit = 1",
            $"innodb_buffer_pool_size = {BufferPoolBytes}",
            "performance_schema = OFF",
        ];

    /// <summary>Each server creates the account and the table for itself, so that all begin with empty binary logs.</summary>
    private string InitSql() =>
        $"""
            SET SESSION sql_log_bin = 0{(engine == Engine.MariaDB ? ", wsrep_on = OFF" : "")};
            CREATE USER IF NOT EXISTS '{_account.User}'@'{Clients}' IDENTIFIED BY '{_account.Password}';
            GRANT ALL ON *.* TO '{_account.User}'@'{Clients}';
            CREATE DATABASE IF NOT EXISTS {PlainServer.Schema} CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
            CREATE TABLE IF NOT EXISTS {PlainServer.Schema}.post (
              id BINARY(16) NOT NULL PRIMARY KEY, node INT UNSIGNED NOT NULL, topic_id BINARY(16) NOT NULL, author_id BINARY(16) NOT NULL,
              in_reply_to BINARY(16) NULL, body MEDIUMTEXT NOT NULL, request_key BINARY(32) NULL,
              KEY by_topic (topic_id, id), KEY by_origin (node, id), KEY by_request (request_key, id));

            """;

    private async Task RunAsync(string[] command, CancellationToken cancel)
    {
        var log = Path.Combine(_folder, "log");
        using var process = ServerProgram.Start(command, log);
        try
        {
            await process.WaitForExitAsync(CancellationToken.None).WaitAsync(CommandTimeout, cancel);
        }
        finally
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit(CommandTimeout);
        }
        if (process.ExitCode != 0)
            throw ServerProgram.Failure($"{Path.GetFileName(command[0])} ended with {process.ExitCode}", log);
    }
}
