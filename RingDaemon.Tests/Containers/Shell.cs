using Connect.Cli.Local;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Containers;

/// <summary>Runs programs that mix warnings into their answers, and keeps the two apart.</summary>
internal static class Shell
{
    /// <summary>Only ends a command that hangs. Some download Debian and build all programs.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromMinutes(40);

    public static string InRepository(string path) => Path.Combine(Programs.Repository, path);

    public static async Task<(int ExitCode, string Output, string Errors)> TryAsync(params string[] command)
    {
        using var folder = new TemporaryFolder();
        var errors = folder.At("errors");
        var result = await Tool.RunAsync(["sh", "-c", "exec \"$@\" 2>\"$0\"", errors, .. command], Deadline, default);
        return (result.ExitCode, result.Output.Trim(), await File.ReadAllTextAsync(errors));
    }

    /// <summary>Runs a command that must succeed.</summary>
    /// <returns>Its standard output, trimmed.</returns>
    public static async Task<string> RunAsync(params string[] command)
    {
        var (code, output, errors) = await TryAsync(command);
        Assert.True(code == 0, $"'{string.Join(' ', command)}' ended with {code}:\n{output}\n{errors}");
        return output;
    }
}
