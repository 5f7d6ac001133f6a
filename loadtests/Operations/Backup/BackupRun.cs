using System.Security.Cryptography;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.OtherSystems.Peers;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Ring;
using Connect.Node.Settings;

namespace Connect.LoadTests.Operations.Backup;

/// <summary>Backs up and restores the same board with Connect and with the tools of MariaDB.</summary>
public sealed class BackupRun(RingUnderTest ring, string folder, CancellationToken cancel)
{
    private const int PostsPerTopic = 50;

    /// <summary>A local ring uses fewer ports than this.</summary>
    private const int PortsOfRing = 100;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(30);

    /// <exception cref="MeasurementException">A tool failed, or the digests of the restored board differ.</exception>
    public static async Task<List<BackupNumbers>> RunAsync(int posts, int port, CancellationToken cancel)
    {
        await using var temporary = new TemporaryRing();
        var ring = await temporary.StartAsync(Engine.MariaDB, 1, port, cancel);
        // They would read the new posts while the tools run.
        foreach (var part in (string[])["web", "daemon"])
            ring.Nodes[0].Process(part)?.Send(KillSignal.Kill);
        await new BigBoard(posts / PostsPerTopic, posts, posts / 100).FillAsync(ring.Nodes[0], Console.Out, cancel);
        var folder = Directory.CreateTempSubdirectory("connect-measure-");
        try
        {
            var run = new BackupRun(ring, folder.FullName, cancel);
            // The dump is last, because loading it adds to the server's files.
            return [await run.ConnectAsync(port + PortsOfRing), await run.FileCopyAsync(), await run.DumpAsync()];
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private async Task<BackupNumbers> ConnectAsync(int port)
    {
        var passphrase = new Dictionary<string, string> { ["CONNECT_BACKUP_PASSPHRASE"] = RandomNumberGenerator.GetHexString(32) };
        var (target, restored) = (At("connect"), At("restored"));
        var backup = await SecondsAsync("backup", target, "--force", "--data", ring.Folder);
        try
        {
            string[] options = ["--data", restored, "--nodes", "1", "--engine", "mariadb", "--port", $"{port}"];
            var restore = await SecondsAsync(["restore", target, .. options]);
            return new("connect backup", backup, BytesIn(target), restore);
        }
        finally
        {
            if (Directory.Exists(restored))
                await ConnectCommand.CleanUpAsync(["down", "--wipe", "--data", restored]);
        }

        async Task<double> SecondsAsync(params string[] command) =>
            await ConnectCommand.RunAsync(Timeout, passphrase, cancel, command) / 1000;
    }

    private async Task<BackupNumbers> FileCopyAsync()
    {
        const string Tool = """mariadb-backup --no-defaults --target-dir="$1/files" """;
        var backup = await ShellAsync($"""{Tool} --backup --datadir="$PWD" --socket=server.sock --user=root""");
        var bytes = BytesIn(At("files"));
        return new("mariadb-backup", backup, bytes, await ShellAsync($"""{Tool} --prepare; {Tool} --copy-back --datadir="$1/copy" """));
    }

    private async Task<BackupNumbers> DumpAsync()
    {
        const string Login = "--no-defaults --socket=server.sock --user=root";
        var schema = ring.Nodes[0].Settings.Database.Schema;
        var backup = await ShellAsync($"""mariadb-dump {Login} --single-transaction --hex-blob {schema} | gzip -3 >"$1/dump.gz" """);
        var restore = await ShellAsync($"""mariadb {Login} -e 'CREATE DATABASE copy'; gunzip <"$1/dump.gz" | mariadb {Login} copy""");
        return new("mariadb-dump", backup, new FileInfo(At("dump.gz")).Length, restore);
    }

    /// <summary>Runs a script in the server's data folder. <c>$1</c> is the folder for backups.</summary>
    /// <returns>Its duration in seconds.</returns>
    private async Task<double> ShellAsync(string script)
    {
        var (log, began) = (At("tool.log"), Clock.Now);
        string[] command = ["bash", "-eo", "pipefail", "-c", $"""cd "$2"; {script}""", "bash", folder, ring.Nodes[0].DataFolder];
        using var shell = ServerProgram.Start(command, log);
        try
        {
            await shell.WaitForExitAsync(cancel).WaitAsync(Timeout, cancel);
        }
        finally
        {
            shell.Kill(entireProcessTree: true);
        }
        return shell.ExitCode == 0 ? Clock.Milliseconds(began, Clock.Now) / 1000 : throw ServerProgram.Failure($"'{script}' failed", log);
    }

    private string At(string name) => Path.Combine(folder, name);

    private static long BytesIn(string path) =>
        new DirectoryInfo(path).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);
}
