using System.Net;
using System.Net.Sockets;
using Connect.Cli.Local;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Backup;

/// <summary>Proves that a backup can be restored: fills a temporary database server, compares the digests, and deletes the server. No
/// board is started, because it would send the emails and webhooks of the real one.</summary>
internal static class TrialRestore
{
    private const string Name = "the trial restore";

    /// <summary>Runs if this command is killed: $0 is the folder, $1 the process.</summary>
    private const string CleanUp = """kill -KILL "$1"; sleep 1; rm -rf -- "$0" """;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2),
        Pause = TimeSpan.FromMilliseconds(200);

    /// <param name="engine">The engine of the server; null for the installed one.</param>
    /// <exception cref="BackupException">The backup cannot be restored.</exception>
    public static async Task RunAsync(BackupFile backup, Engine? engine, IRingProgress progress, CancellationToken cancel)
    {
        var binaries = await ServerPrograms.FindAsync(engine, progress, cancel);
        progress.Doing($"Restoring it into a temporary {binaries.Engine} server and comparing the digests");
        var folder = new NodeFolder(Directory.CreateTempSubdirectory("connect-verify-").FullName);
        try
        {
            await DataTemplate.CopyToAsync(binaries, folder.Data, cancel);
            var (accounts, address) = (DatabaseAccounts.Generate(), new DatabaseSettings { Port = FreePort() });
            var process = Start(folder, binaries, accounts, address);
            using var guard = Guard.Start(["sh", "-c", CleanUp, folder.Path, $"{process.Identity.Pid}"], "/dev/null");
            try
            {
                Task<bool> AcceptsAsync() => ServerGreeting.AcceptsAsync(address.Host, address.Port, cancel);
                var isInTime = await Eventually.TrueAsync(async _ => !process.IsAlive || await AcceptsAsync(), StartTimeout, Pause, cancel);
                if (!isInTime || !process.IsAlive)
                    throw new BackupException($"The temporary database server did not start. {LogTail.Of(folder.Log(NodePart.Mysql))}");
                var keys = new ClusterKeys([ClusterKey.New(DateTimeOffset.UtcNow)]);
                await new RestoredBoard(backup, "trial", keys).FillAsync(new(Name, address, accounts.Daemon), cancel);
            }
            finally
            {
                await process.StopAsync(TimeSpan.Zero); // its data is not needed
                guard.Dismiss();
            }
        }
        finally
        {
            Directory.Delete(folder.Path, recursive: true);
        }
    }

    /// <summary>The driver cannot sign in to MySQL with a password through a socket file, so the server needs a port.</summary>
    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private static ProcessHandle Start(NodeFolder folder, ServerBinaries binaries, DatabaseAccounts accounts, DatabaseSettings address)
    {
        var log = folder.Log(NodePart.Mysql);
        NodeFiles.WriteInitFile(folder, binaries.Engine, accounts);
        OptionFile.Write(
            new(binaries, folder.Data, folder.InitFile, address.Host, address.Port, ServerId: 1)
            {
                LogFile = log,
                Extra = ["innodb_flush_log_at_trx_commit = 0"],
            },
            folder.OptionFile
        );
        var call = binaries.Start(folder.OptionFile);
        return ProcessHandle.Start(new([call.Executable, .. call.Arguments], log, folder.Path), folder.Process(NodePart.Mysql));
    }
}
