using System.CommandLine;
using System.Diagnostics;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Node.Ring;

namespace Connect.Cli.Verbs;

/// <summary><c>checksum</c>: compares the rows of all nodes.</summary>
internal static class ChecksumVerb
{
    private static readonly TimeSpan WatchEvery = TimeSpan.FromSeconds(1);

    /// <summary>The first comparison reads all rows, which takes seconds per million. 6 minutes.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(6);

    /// <summary>The maximum number of printed differences. <c>--json</c> lists all.</summary>
    private const int Printed = 50;

    public static Command Create()
    {
        var whole = new Option<bool>("--whole") { Description = "Read every row on every node again instead of using saved digests" };
        var watch = new Option<bool>("--watch")
        {
            Description = "Print once a second how many transactions and rows each node lacks, until all nodes are equal",
        };
        var command = new Command("checksum", "Compare all tables on all nodes and list the rows that differ. Exit code 3 if rows differ.")
        {
            watch,
            whole,
        };
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(
            command,
            ("./connect checksum", "check that all nodes have the same data"),
            ("./connect checksum --whole", "read every row again"),
            ("./connect checksum --watch", "show what each node lacks, until all are equal"),
            ("./connect checksum --watch --json > convergence.jsonl", "the same, one JSON object per line")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                var ring = options.Connect(parse);
                var output = parse.InvocationConfiguration.Output;
                if (parse.GetValue(watch))
                {
                    await WatchAsync(ring, output, options.Json(parse), cancel);
                    if (options.Json(parse))
                        return ExitCodes.Done; // only one line per check
                }
                var answer = await (await ring.AnyDaemonAsync(cancel)).GetAsync(
                    $"/v1/checksum?whole={(parse.GetValue(whole) ? "true" : "false")}",
                    cancel,
                    Deadline
                );
                var report = answer.Read<ChecksumReport>();
                if (options.Json(parse))
                    Terminal.WriteJson(output, answer);
                else
                {
                    Write(output, Terminal.Of(output), report);
                    RepairText.Next(output, report.Differences, ring.Commands);
                }
                return report.Equal ? ExitCodes.Done : ExitCodes.Unhealthy;
            }
        );
        return command;
    }

    /// <summary>
    /// Prints a line for each check: the elapsed time, and the transactions and rows that each node lacks. Ends when all nodes are equal.
    /// </summary>
    private static async Task WatchAsync(RingConnection ring, TextWriter output, bool json, CancellationToken cancel)
    {
        var (began, heading) = (Stopwatch.GetTimestamp(), "");
        while (true)
        {
            var looked = Stopwatch.GetTimestamp();
            var answer = await (await ring.AnyDaemonAsync(cancel)).GetAsync("/v1/distance", cancel, Deadline);
            var report = answer.Read<DistanceReport>();
            if (json)
                output.WriteLine(answer.ToJsonString());
            else
            {
                var (head, line) = WatchLine(report, Stopwatch.GetElapsedTime(began));
                if (head != heading)
                    output.WriteLine(heading = head);
                output.WriteLine(line);
            }
            output.Flush();
            if (report.Equal)
                return;
            var left = WatchEvery - Stopwatch.GetElapsedTime(looked);
            if (left > TimeSpan.Zero)
                await Task.Delay(left, cancel);
        }
    }

    /// <summary>The heading, which changes with the list of nodes, and the line below it.</summary>
    internal static (string Heading, string Line) WatchLine(DistanceReport report, TimeSpan since)
    {
        var heading =
            $"{"SECONDS", 8}" + string.Concat(report.Nodes.Select(n => $"{n.Node.ToUpperInvariant() + " TX", 12}{"ROWS", 10}")) + "  NOTE";
        string[] notes =
        [
            report.Equal ? "equal" : "",
            report.Conflicts > 0 ? $"conflicting rows: {report.Conflicts}" : "",
            report.AtLeast ? "there may be more" : "",
            report.Unheard.Count > 0 ? $"{string.Join(", ", report.Unheard)} did not answer" : "",
        ];
        var line =
            $"{since.TotalSeconds, 8:0.0}"
            + string.Concat(report.Nodes.Select(n => $"{n.Transactions, 12}{n.Rows, 10}"))
            + $"  {string.Join("; ", notes.Where(n => n.Length > 0))}";
        return (heading, line.TrimEnd());
    }

    internal static void Write(TextWriter output, Terminal terminal, ChecksumReport report)
    {
        var nodes = report.Tables.SelectMany(t => t.Digests.Keys).Distinct().Order(StringComparer.Ordinal).ToList();
        if (report.Equal)
            output.WriteLine(
                $"{terminal.Good("equal")}: {NodeCount.Text(nodes.Count)}, {report.Tables.Count} tables, "
                    + $"{report.Tables.Sum(t => t.Rows.Values.DefaultIfEmpty().Max())} rows on each node"
            );
        else
        {
            var different = report.Tables.Where(t => !t.Equal).Select(t => t.Table).ToList();
            string[] reasons = [different.Count > 0 ? $"{string.Join(", ", different)} differ" : "", report.Note];
            var why = string.Join("; ", reasons.Where(r => r.Length > 0));
            WrappedText.Write(output, $"{terminal.Bad("not equal")}{(why.Length > 0 ? ": " + why : "")}");
        }
        RepairText.NotCompared(output, report);
        var differing = report.Tables.Where(t => !t.Equal).ToList();
        if (differing.Count > 0)
        {
            var table = new TextTable(["TABLE", .. nodes.Select(n => n.ToUpperInvariant())]);
            foreach (var row in differing)
                table.Add([row.Table, .. nodes.Select(n => Cell(row, n))]);
            table.Write(output, terminal);
        }
        if (report.Differences.Count == 0)
            return;
        output.WriteLine();
        foreach (var row in report.Differences.Take(Printed))
            WrappedText.Write(output, $"{row.Table} {row.Key}: {RepairText.What(row)}");
        if (report.Differences.Count > Printed)
            output.WriteLine($"and {report.Differences.Count - Printed} more; --json lists them");
        if (report.MoreDifferences)
            output.WriteLine("There are more differing rows, which were not searched for.");
    }

    private static string Cell(TableComparison table, string node) =>
        table.Digests.TryGetValue(node, out var digest)
            ? $"{table.Rows.GetValueOrDefault(node)} rows {digest[..Math.Min(8, digest.Length)]}"
            : "-";
}
