using System.Text;
using Connect.Node.Ring;

namespace Connect.Cli.Local;

/// <summary>Reads information about processes from /proc.</summary>
internal static class ProcessTable
{
    /// <summary>An environment variable with the ring's folder in every process of the ring. It finds all of them, and no others.</summary>
    public const string Mark = RingCommands.FolderVariable;

    public static IEnumerable<int> Pids() =>
        Directory
            .EnumerateDirectories("/proc")
            .Select(Path.GetFileName)
            .Where(name => int.TryParse(name, out _))
            .Select(name => int.Parse(name!));

    /// <summary>The state letter and start time (clock ticks since boot) of a process; null if there is none.</summary>
    public static (char State, ulong StartTicks)? Stat(int pid)
    {
        try
        {
            return ParseStat(File.ReadAllText($"/proc/{pid}/stat"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public static (char State, ulong StartTicks) ParseStat(string text)
    {
        // The name in parentheses can contain spaces and parentheses, so count the fields after the last parenthesis.
        var fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
        var (state, threads) = (fields[0][0], int.Parse(fields[17]));
        // The letter is that of the first thread. Ports and locks stay taken until the last thread has ended.
        return (state == 'Z' && threads > 1 ? 'R' : state, ulong.Parse(fields[19]));
    }

    /// <summary>All running processes of the ring in <paramref name="folder"/>.</summary>
    public static IEnumerable<ProcessIdentity> Marked(string folder, string mark = Mark)
    {
        var wanted = Encoding.UTF8.GetBytes($"{mark}={folder}\0");
        foreach (var pid in Pids())
        {
            if (pid == Environment.ProcessId || ProcessIdentity.Of(pid) is not { IsAlive: true } process)
                continue;
            byte[] environment;
            try
            {
                environment = File.ReadAllBytes($"/proc/{pid}/environ");
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                continue;
            }
            var at = environment.AsSpan().IndexOf(wanted);
            if (at == 0 || (at > 0 && environment[at - 1] == 0))
                yield return process;
        }
    }
}
