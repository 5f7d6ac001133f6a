using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Health;

/// <summary>What a thread does.</summary>
/// <param name="State">The letter in /proc: R runs or could run, S sleeps, D waits for a disk, T is stopped, t by a debugger.</param>
/// <param name="WaitsIn">The function of the kernel in which it waits; empty if that is unknown.</param>
public sealed record ThreadSample(string Name, char State, string WaitsIn);

/// <summary>What /proc shows of a process on this machine. It has nothing of the process's memory.</summary>
/// <param name="Identity">Its id and its start time. The id of the boot is left out: in a container, a service with its own /proc can
/// read another one.</param>
/// <param name="Parent">The id of its parent.</param>
/// <param name="Processor">The processor time that it has used.</param>
/// <param name="PagesRead">How often it had to read a page of its memory from a disk.</param>
public sealed record ProcessSample(string Identity, int Parent, TimeSpan Processor, long PagesRead)
{
    /// <summary>The share of one core from which a program works. The health checks of all nodes cost a program far less.</summary>
    private const double BusyShare = 0.1;

    /// <summary>The unit of times in /proc (USER_HZ).</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    /// <summary>Empty unless they were asked for.</summary>
    public IReadOnlyList<ThreadSample> Threads { get; init; } = [];

    /// <returns>Null if there is no such process, or this user cannot see it.</returns>
    public static ProcessSample? Of(int process, bool withThreads = false) =>
        Fields(Read($"/proc/{process}/stat")) is { Length: > 19 } stat
            ? new(
                Identity: $"{process} {stat[19]}",
                Parent: int.Parse(stat[1]),
                Processor: Tick * (long.Parse(stat[11]) + long.Parse(stat[12])),
                PagesRead: long.Parse(stat[9])
            )
            {
                Threads = withThreads ? ThreadsOf(process) : [],
            }
            : null;

    /// <summary>Why the process may be silent without hanging.</summary>
    /// <param name="before">Its last sample; null if there is none.</param>
    /// <param name="elapsed">The time since then.</param>
    public Excuse ExcuseSince(ProcessSample? before, TimeSpan elapsed)
    {
        if (Threads.Any(thread => thread.State == 't'))
            return Excuse.Debugged;
        if (Threads.Any(thread => thread.State == 'D') || PagesRead > before?.PagesRead)
            return Excuse.WaitsForDisk;
        var works = Threads.Count == 0 || Threads.Any(thread => thread.State == 'R') || Processor - before?.Processor > elapsed * BusyShare;
        return works ? Excuse.Busy : Excuse.None;
    }

    private static ThreadSample[] ThreadsOf(int process)
    {
        try
        {
            return [.. Directory.GetDirectories($"/proc/{process}/task").Select(ThreadIn).OfType<ThreadSample>()];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static ThreadSample? ThreadIn(string folder) =>
        Fields(Read($"{folder}/stat")) is [[var state], ..] ? new(Read($"{folder}/comm"), state, Read($"{folder}/wchan")) : null;

    /// <summary>The fields after the name, which can contain spaces and parentheses.</summary>
    private static string[] Fields(string stat) => stat[(stat.LastIndexOf(')') + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static string Read(string file)
    {
        try
        {
            return File.ReadAllText(file).Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
