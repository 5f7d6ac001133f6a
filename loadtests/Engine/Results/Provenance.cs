using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Connect.LoadTests.Results;

/// <summary>The conditions under which a result was measured.</summary>
/// <param name="Command">The command line.</param>
/// <param name="Commit">The commit of the working tree, with <c>+changes</c> if tracked files outside docs/ were modified.</param>
/// <param name="At">When the measurement started, in UTC.</param>
/// <param name="LoadBefore">The machine's load average of the minute before. A value above the number of cores means that other work was
/// running.</param>
public sealed record Provenance(string Command, string Commit, DateTimeOffset At, Machine Machine, double LoadBefore)
{
    public const string Changed = "+changes";

    /// <summary>The checkout of this program; the current folder if there is none.</summary>
    public static string Repository { get; } = Above("Connect.sln") ?? Environment.CurrentDirectory;

    public static Provenance Now(string command)
    {
        var changes = Line("git", "-C", Repository, "status", "--porcelain", "--untracked-files=no", "--", ".", ":!docs").Length > 0;
        return new(
            command,
            Line("git", "-C", Repository, "rev-parse", "HEAD") + (changes ? Changed : ""),
            DateTimeOffset.UtcNow,
            Machine.This(),
            ProcessorUse.LoadAverage()
        );
    }

    /// <summary>The first line of a program's output; empty if the program cannot be run.</summary>
    public static string Line(string program, params string[] arguments)
    {
        try
        {
            var info = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
            using var process = Process.Start(info)!;
            var errors = process.StandardError.ReadToEndAsync();
            var text = process.StandardOutput.ReadToEnd();
            process.WaitForExit(10_000);
            _ = errors.Wait(1000);
            return text.Split('\n')[0].Trim();
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return "";
        }
    }

    private static string? Above(string file)
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, file)))
                return folder.FullName;
        }
        return null;
    }
}

/// <summary>The machine of a measurement. The generator, load balancer, daemons and servers all run on it.</summary>
public sealed record Machine(
    string Processor,
    int Cores,
    long MemoryMegabytes,
    string Kernel,
    string System,
    string Runtime,
    string Haproxy
)
{
    public static Machine This()
    {
        var processor = File.ReadLines("/proc/cpuinfo")
            .FirstOrDefault(l => l.StartsWith("model name", StringComparison.Ordinal))
            ?.Split(':', 2)[1]
            .Trim()
            ?? "unknown";
        var memory = File.ReadLines("/proc/meminfo").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
        var kernel = File.ReadAllText("/proc/sys/kernel/osrelease").Trim();
        return new(
            processor,
            Environment.ProcessorCount,
            long.Parse(memory) / 1024,
            kernel,
            RuntimeInformation.OSDescription,
            RuntimeInformation.FrameworkDescription,
            Provenance.Line("haproxy", "-v")
        );
    }
}
