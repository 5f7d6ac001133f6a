using System.Net;
using System.Net.Sockets;
using Connect.Cli.Local;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Backup;

/// <summary>An empty database server with the board's tables, which is deleted after its use. No board is started, because it would send
/// the emails and webhooks of the real one.</summary>
internal static class TemporaryServer
{
    /// <summary>Runs if this command is killed: $0 is the folder, $1 the process.</summary>
    private const string CleanUp = """kill -KILL "$1"; sleep 1; rm -rf -- "$0" """;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2),
        Pause = TimeSpan.FromMilliseconds(200);

    /// <param name="work">Gets the server, with an account that has all rights.</param>
    /// <exception cref="BackupException">The server did not start.</exception>
    public static async Task RunAsync(ServerBinaries binaries, Func<BoardServer, Task> work, CancellationToken cancel)
    {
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
                await work(new("the temporary copy", address, accounts.Daemon));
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
        File.AppendAllText(folder.InitFile, $"GRANT ALL ON *.* TO '{accounts.Daemon.User}'@'%';\n");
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
