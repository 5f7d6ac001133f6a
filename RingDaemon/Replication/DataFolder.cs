using System.Diagnostics;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Replication;

/// <summary>Creates and prepares a server's data folder.</summary>
public static class DataFolder
{
    /// <summary>Initialising takes 0.5 s (MariaDB) to 7 s (MySQL) on a small machine, and much longer on a busy one. Three
    /// minutes.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(3);

    /// <summary>Whether the folder contains the engine's system tables. False for a folder from an interrupted <see
    /// cref="InitialiseAsync"/>.</summary>
    public static bool IsInitialised(string folder) => Directory.Exists(Path.Combine(folder, "mysql")) && !File.Exists(Marker(folder));

    /// <summary>Whether the folder is left from an interrupted <see cref="InitialiseAsync"/>.</summary>
    public static bool WasInterrupted(string folder) => File.Exists(Marker(folder));

    /// <summary>The folder for the server's temporary tables, beside its data folder. It must not be shared: when MariaDB starts, it
    /// deletes all files named <c>#sql...</c> in its tmpdir, also those of other servers.</summary>
    public static string TemporaryFolder(string folder) => Path.GetFullPath(folder).TrimEnd('/') + ".tmp";

    /// <summary>Creates an empty data folder with a new identity. Only one process of this user does this at a time, because parallel runs
    /// of mariadb-install-db disturb each other (see <see cref="TemporaryFolder"/>).</summary>
    /// <exception cref="InvalidOperationException">The folder is not empty, or the program failed. The message contains the end of its
    /// output.</exception>
    public static async Task InitialiseAsync(ServerBinaries binaries, string folder, CancellationToken cancel = default)
    {
        folder = Path.GetFullPath(folder);
        if (Directory.Exists(folder) && File.Exists(Marker(folder)))
            Directory.Delete(folder, recursive: true);
        if (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any())
            throw new InvalidOperationException($"{folder} is not empty: a server's data is never overwritten.");
        Directory.CreateDirectory(Path.GetDirectoryName(folder)!);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Deadline);
        using var turn = await TakeTurnAsync(limit.Token);
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await File.WriteAllTextAsync(Marker(folder), "", limit.Token);
        Directory.CreateDirectory(TemporaryFolder(folder), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await RunAsync(binaries.Initialise(folder), TemporaryFolder(folder), limit.Token);
        File.Delete(Marker(folder));
    }

    /// <summary>Gives a copied data folder a new identity, because a copy has the original's server UUID. The server must be stopped.
    /// MariaDB's identity is in the option file.</summary>
    public static void ForgetIdentity(string folder, Engine engine)
    {
        if (engine == Engine.MySQL)
            File.Delete(Path.Combine(folder, "auto.cnf"));
    }

    /// <summary>Deletes the socket's lock file of a killed server. It contains a process id, and MySQL refuses to start if another process
    /// has that id now. The server must be stopped.</summary>
    public static void ForgetSocket(string folder)
    {
        if (Directory.Exists(folder))
            File.Delete(Path.Combine(folder, DatabaseSettings.Socket + ".lock"));
    }

    /// <summary>After a clone, deletes the doublewrite files of the data that it replaces. MySQL keeps them, and after the next crash it
    /// restores their pages into the copy, which loses committed rows. The server must be stopped.</summary>
    public static void ForgetReplacedPages(string folder)
    {
        if (!File.Exists(Path.Combine(folder, "ibdata1.#clone"))) // the next start renames this file
            return;
        foreach (var file in Directory.GetFiles(folder, "#ib_*.dblwr"))
            File.Delete(file);
    }

    private static string Marker(string folder) => folder.TrimEnd('/') + ".incomplete";

    private static async Task<FileStream> TakeTurnAsync(CancellationToken cancel)
    {
        var path = Path.Combine(Path.GetTempPath(), $"connect-install-{Environment.UserName}.lock");
        while (true)
        {
            try
            {
                return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException)
            {
                await Task.Delay(50, cancel);
            }
        }
    }

    private static async Task RunAsync(ProgramCall call, string temporaryFolder, CancellationToken cancel)
    {
        var start = new ProcessStartInfo(call.Executable)
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        start.Environment["TMPDIR"] = temporaryFolder;
        foreach (var argument in call.Arguments)
            start.ArgumentList.Add(argument);
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync(cancel);
        var errors = process.StandardError.ReadToEndAsync(cancel);
        try
        {
            await process.WaitForExitAsync(cancel);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
        if (process.ExitCode == 0)
            return;
        var said = string.Join('\n', $"{await output}\n{await errors}".Split('\n', StringSplitOptions.RemoveEmptyEntries).TakeLast(8));
        throw new InvalidOperationException($"{call.Executable} ended with {process.ExitCode}:\n{said}");
    }
}
