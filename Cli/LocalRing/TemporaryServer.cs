using System.Net;
using System.Net.Sockets;
using Connect.Backup.Snapshots;
using Connect.Backup.Support;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Local;

/// <summary>An empty database server with the board's tables, which is deleted after its use. No board is started, because it would send
/// the emails and webhooks of the real one.</summary>
internal static class TemporaryServer
{
    /// <summary>Runs if this command is killed: $0 is the folder, $1 the process.</summary>
    private const string CleanUp = """kill -KILL "$1"; sleep 1; rm -rf -- "$0" """;

    /// <summary>InnoDB's cache for an empty server, which runs beside a node. Rows arrive in the order of their ids, so only the other
    /// indexes need it. It is 1/24 of the memory within these limits.</summary>
    private const int MinCacheMiB = 32,
        MaxCacheMiB = 256;

    /// <summary>The board has no MyISAM or Aria tables. MariaDB has two log buffers, of 16 MiB each by default.</summary>
    private static readonly string[] SmallCaches =
    [
        "key_buffer_size = 1M",
        "loose_aria_pagecache_buffer_size = 4M",
        "innodb_log_buffer_size = 4M",
    ];

    /// <summary>A scheduled backup has a low priority, so on an overloaded machine the server starts slowly.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(15),
        Pause = TimeSpan.FromMilliseconds(200);

    /// <param name="work">Gets the server, with an account that has all rights.</param>
    /// <exception cref="BackupException">The server did not start.</exception>
    public static Task RunAsync(ServerBinaries binaries, Func<BoardServer, Task> work, CancellationToken cancel) =>
        RunAsync(binaries, CreateAsync, work, cancel);

    /// <summary>The same for reading the damaged data folder of a node. The folder is kept.</summary>
    /// <param name="node">The node's own server, whose account and schema the folder has.</param>
    public static Task ReadAsync(
        ServerBinaries binaries,
        string data,
        BoardServer node,
        Func<BoardServer, Task> work,
        CancellationToken cancel
    )
    {
        return RunAsync(binaries, PrepareAsync, work, cancel);

        async Task<(ServerPlan, BoardServer)> PrepareAsync(NodeFolder folder, ServerPlan plan, CancellationToken stop)
        {
            await File.WriteAllTextAsync(folder.InitFile, "", stop);
            DataFolder.ForgetSocket(data);
            await ServerPrograms.MendAsync(data, stop);
            Directory.CreateSymbolicLink(folder.Data, data);
            // Without the first option, MySQL ends at a corrupt page.
            string[] extra = ["innodb_force_recovery = 1", "innodb_buffer_pool_load_at_startup = OFF", "binlog_expire_logs_seconds = 0"];
            return (plan with { Extra = extra }, new(data, new() { Port = plan.Port, Schema = node.Database.Schema }, node.Account));
        }
    }

    private static async Task<(ServerPlan, BoardServer)> CreateAsync(NodeFolder folder, ServerPlan plan, CancellationToken cancel)
    {
        await DataTemplate.CopyToAsync(plan.Binaries, folder.Data, cancel);
        var accounts = DatabaseAccounts.Generate();
        NodeFiles.WriteInitFile(folder, plan.Binaries.Engine, accounts);
        await File.AppendAllTextAsync(folder.InitFile, $"GRANT ALL ON *.* TO '{accounts.Daemon.User}'@'%';\n", cancel);
        return (
            plan with
            {
                BufferPoolMiB = (int)Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 24 >> 20, MinCacheMiB, MaxCacheMiB),
                Extra = ["innodb_flush_log_at_trx_commit = 0", "sync_binlog = 0", .. SmallCaches],
            },
            new("the temporary copy", new() { Port = plan.Port }, accounts.Daemon)
        );
    }

    private static async Task RunAsync(
        ServerBinaries binaries,
        Func<NodeFolder, ServerPlan, CancellationToken, Task<(ServerPlan, BoardServer)>> prepare,
        Func<BoardServer, Task> work,
        CancellationToken cancel
    )
    {
        var folder = new NodeFolder(ScratchFolder.Create("connect-verify-").FullName);
        try
        {
            var address = new DatabaseSettings { Port = FreePort() };
            var (plan, server) = await prepare(
                folder,
                new(binaries, folder.Data, folder.InitFile, address.Host, address.Port, ServerId: 1),
                cancel
            );
            var process = Start(folder, plan);
            using var guard = Guard.Start(["sh", "-c", CleanUp, folder.Path, $"{process.Identity.Pid}"], "/dev/null");
            try
            {
                Task<bool> AcceptsAsync() => ServerGreeting.AcceptsAsync(address.Host, address.Port, cancel);
                var isInTime = await Eventually.TrueAsync(async _ => !process.IsAlive || await AcceptsAsync(), StartTimeout, Pause, cancel);
                if (!isInTime || !process.IsAlive)
                    throw new BackupException($"The temporary database server did not start. {LogTail.Of(folder.Log(NodePart.Mysql))}");
                await work(server);
            }
            finally
            {
                await process.StopAsync(TimeSpan.Zero); // it has written nothing that is needed
                guard.Dismiss();
            }
        }
        finally
        {
            Directory.Delete(folder.Path, recursive: true);
        }
    }

    /// <summary>The driver cannot sign in to MySQL with a password through a socket file, so the server needs a port.</summary>
    public static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private static ProcessHandle Start(NodeFolder folder, ServerPlan plan)
    {
        var log = folder.Log(NodePart.Mysql);
        OptionFile.Write(plan with { LogFile = log }, folder.OptionFile);
        var call = plan.Binaries.Start(folder.OptionFile);
        return ProcessHandle.Start(new([call.Executable, .. call.Arguments], log, folder.Path), folder.Process(NodePart.Mysql));
    }
}
