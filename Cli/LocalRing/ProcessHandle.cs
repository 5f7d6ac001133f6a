using System.Diagnostics;

namespace Connect.Cli.Local;

/// <summary>The options for starting a process.</summary>
/// <param name="Command">The program and its arguments. They must not contain secrets, because other users can read them.</param>
/// <param name="Log">The file for its output, which is appended.</param>
/// <param name="Folder">The folder of the ring, which is set in the environment as <see cref="ProcessTable.Mark"/>.</param>
public sealed record ProcessStart(IReadOnlyList<string> Command, string Log, string Folder)
{
    /// <summary>The working folder; null for the ring's folder.</summary>
    public string? WorkingFolder { get; init; }

    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();
}

/// <summary>A process of the ring that keeps running after the command has ended.</summary>
public sealed class ProcessHandle
{
    // The shell opens the log and is replaced by setsid and then by the program, so the process id stays the same.
    private const string Launch = """exec setsid "$@" </dev/null >>"$CONNECT_LOG" 2>&1""";

    /// <summary>A longer log is renamed when its program starts. 16 MiB.</summary>
    private const long LargestLog = 16 << 20;

    private readonly ProcessFile _file;

    private ProcessHandle(ProcessFile file, ProcessIdentity identity) => (_file, Identity) = (file, identity);

    public ProcessIdentity Identity { get; }

    public bool IsAlive => Identity.IsAlive;

    /// <summary>Starts a process in its own session without a terminal, and saves its identity.</summary>
    public static ProcessHandle Start(ProcessStart what, ProcessFile file)
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(what.Log)!);
        if (File.Exists(what.Log) && new FileInfo(what.Log).Length > LargestLog)
            File.Move(what.Log, what.Log + ".1", overwrite: true);
        var info = new ProcessStartInfo("/bin/sh") { UseShellExecute = false, WorkingDirectory = what.WorkingFolder ?? what.Folder };
        foreach (var argument in (string[])["-c", Launch, "connect", .. what.Command])
            info.ArgumentList.Add(argument);
        foreach (var (name, value) in what.Environment)
            info.Environment[name] = value;
        info.Environment["CONNECT_LOG"] = what.Log;
        info.Environment[ProcessTable.Mark] = what.Folder;
        using var process = Process.Start(info) ?? throw new LocalRingException($"{what.Command[0]} could not be started.");
        var identity = ProcessIdentity.Of(process.Id)
            ?? throw new LocalRingException($"{what.Command[0]} ended at once. {LogTail.Of(what.Log)}");
        file.Write(identity);
        return new(file, identity);
    }

    /// <summary>The process in a file, if it runs.</summary>
    public static ProcessHandle? Find(ProcessFile file) => file.Running is { } running ? new(file, running) : null;

    /// <summary>Kills the processes of a folder and waits for their end. Returns the ids of those that have not ended in time.</summary>
    internal static async Task<int[]> KillMarkedAsync(string folder, string mark, TimeSpan timeout, CancellationToken cancel)
    {
        // A dying process loses its environment, and with it the mark, before it releases its ports and locks.
        var left = new HashSet<ProcessIdentity>();
        await Eventually.TrueAsync(
            () =>
            {
                left.UnionWith(ProcessTable.Marked(folder, mark));
                var isDone = left.Count == 0;
                left.RemoveWhere(process => !process.Send(Signal.Kill));
                return isDone;
            },
            timeout,
            cancel
        );
        return [.. left.Select(process => process.Pid)];
    }

    /// <summary>Stops the process with SIGTERM, and kills it after <paramref name="timeout"/>. Returns when it has ended.</summary>
    public async Task StopAsync(TimeSpan timeout)
    {
        if (Identity.Send(Signal.Term))
        {
            Identity.Send(Signal.Cont); // a stopped process would not handle SIGTERM
            if (!await Eventually.TrueAsync(() => !IsAlive, timeout, CancellationToken.None))
            {
                Identity.Send(Signal.Kill);
                if (!await Eventually.TrueAsync(() => !IsAlive, TimeSpan.FromSeconds(5), CancellationToken.None))
                    throw new LocalRingException($"Process {Identity.Pid} did not end after SIGKILL.");
            }
        }
        if (_file.Read() == Identity)
            File.Delete(_file.Path);
    }
}
