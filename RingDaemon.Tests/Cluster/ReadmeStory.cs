using System.Text.RegularExpressions;
using Connect.Cli;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Runs the commands that follow a <c>$</c> in the README. It needs a new ring, because the README names the node that
/// joins.</summary>
[Trait("Run", "all")]
public sealed partial class ReadmeStory
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_commands_of_the_README_print_what_it_shows()
    {
        var readme = await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "README.md"), Cancel);
        var examples = Example().Matches(readme);
        Assert.NotEmpty(examples);
        Assert.Contains("\n    ./connect up ", readme, StringComparison.Ordinal);

        await using var ring = new OwnRing(Engine.MariaDB, nodes: 3);
        var started = await RunAsync(ring, $"./connect up --detach --engine mariadb --port {ring.Port}");
        Assert.True(started.Code == ExitCodes.Done, started.Output);
        ring.Attach();
        await ring.HealthyAsync();

        foreach (Match example in examples)
            await CheckAsync(ring, example.Groups["command"].Value, [.. example.Groups["line"].Captures.Select(line => line.Value)]);
    }

    private static async Task CheckAsync(TestRing ring, string command, string[] shown)
    {
        var (code, output) = await RunAsync(ring, command);
        var verb = command.Split(' ')[1];
        // These only look at the ring, which may not have reached its new state yet.
        if (verb is "topology" or "checksum")
        {
            await Eventually.IsTrueAsync(
                async () =>
                {
                    (code, output) = await RunAsync(ring, command);
                    return Shows(output, shown);
                },
                () => $"{command} printed:\n{output}",
                pause: TimeSpan.FromSeconds(1)
            );
        }
        Assert.True(Shows(output, shown), $"{command} printed:\n{output}");
        // A ring with a dead node is not healthy. On a busy machine, a load test misses its targets.
        Assert.True(code == ExitCodes.Done || verb is "topology" or "load", $"{command} ended with {code}:\n{output}");
        if (verb == "kill")
            await ring.RingOfAsync([.. ring.Names.Where(name => name != command.Split(' ')[2])]);
        else if (verb is "start" or "join" or "leave")
            await ring.HealthyAsync();
    }

    /// <summary>Runs a command with the folder and the port of this ring.</summary>
    private static async Task<(int Code, string Output)> RunAsync(TestRing ring, string command)
    {
        if (command.Split(' ') is ["./connect", .. var words])
        {
            string[] report = words[0] == "load" ? ["--out", Path.Combine(ring.Folder, "reports")] : [];
            var output = new StringWriter();
            var code = await CommandLine.RunAsync([.. words, .. report, "--data", ring.Folder], output, output);
            return (code, $"{output}");
        }
        var script = command
            .Replace(".ring/", $"{ring.Folder}/", StringComparison.Ordinal)
            .Replace("http://127.0.0.1:8080", ring.Balancer, StringComparison.Ordinal);
        var result = await Tool.RunAsync(["bash", "-c", script], TimeSpan.FromMinutes(2), Cancel);
        return (result.ExitCode, result.Output);
    }

    /// <summary>The output has these lines in this order, and maybe others. Measured numbers and the widths of columns can differ, and
    /// <c>…</c> stands for any text.</summary>
    private static bool Shows(string output, string[] shown)
    {
        var lines = shown.Select(line => $"^{Regex.Escape(Normalized(line)).Replace("…", ".*", StringComparison.Ordinal)}$");
        var printed = string.Join('\n', output.Split('\n').Select(Normalized));
        return Regex.IsMatch(printed, string.Join(@"[\s\S]*?", lines), RegexOptions.Multiline);
    }

    private static string Normalized(string line) =>
        MeasuredNumber().Replace(string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)), "N");

    /// <summary>A command, which continues after a backslash, and the lines of its output.</summary>
    [GeneratedRegex(@"^ {4}\$ (?<command>(?:.*\\\n)*.*)\n(?: {4}(?!\$ )(?<line>.*)\n)*", RegexOptions.Multiline)]
    private static partial Regex Example();

    /// <summary>Any number, except in a name, a count of nodes or of missing posts, and a status on a line of its own.</summary>
    [GeneratedRegex(@"(?!^\d+$)(?<![\w.])(?>\d+(?:\.\d+)*)(?! nodes| missing)")]
    private static partial Regex MeasuredNumber();
}
