using System.Diagnostics;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Dapper;

namespace Connect.LoadTests.Operations.Convergence;

/// <summary>A comparison or repair, requested as an operator's command does.</summary>
/// <param name="Milliseconds">From the request to the daemon's answer, for each repetition.</param>
/// <param name="Equal">The last answer.</param>
/// <param name="Differences">The number of rows listed as different.</param>
public sealed record ChecksumStep(string What, IReadOnlyList<double> Milliseconds, bool? Equal, int Differences)
{
    /// <summary>The longest time, in milliseconds.</summary>
    public double Worst => Milliseconds.Max();
}

/// <summary>Private memory of each daemon, MB (10^6 bytes).</summary>
public sealed record DaemonMemory(string Node, double Before, double After);

public sealed record ChecksumNumbers(int Posts, double LoadSeconds, IReadOnlyList<ChecksumStep> Steps, IReadOnlyList<DaemonMemory> Daemons)
{
    public IReadOnlyList<Verdict> Verdicts =>
        [
            .. Steps
                .Where(s => s.What is ChecksumRun.Unchanged or ChecksumRun.NewPosts or ChecksumRun.ByHand)
                .Select(s => new Verdict($"checksum, {s.What}, ms (maximum of {s.Milliseconds.Count})", 1000, s.Worst)),
            new(
                "steps with a wrong result",
                0,
                Steps.Count(s =>
                    s.Equal is { } equal && equal != (s.What != ChecksumRun.ByHand)
                    || s.Differences != (s.What == ChecksumRun.ByHand ? 1 : 0)
                )
            ),
        ];

    public string Body() =>
        $"""
            {Posts:n0} posts of 33 to 528 bytes, inserted directly into the database in {LoadSeconds:0} s, in transactions of 10,000.

            {MarkdownTable.Of(Steps, "step | ms | equal | rows reported", RowOf)}
            ## Memory

            {MarkdownTable.Of(Daemons, "daemon | private MB before the first checksum | at the end", RowOf)}
            """;

    private static string RowOf(DaemonMemory d) => $"{d.Node} | {d.Before:0.0} | {d.After:0.0}";

    private static string RowOf(ChecksumStep s) =>
        $"{s.What} | {string.Join(", ", s.Milliseconds.Select(m => $"{m:0}"))} "
        + $"| {(s.Equal is { } equal ? equal ? "yes" : "no" : "-")} | {s.Differences}";
}

/// <summary>Fills a ring and measures checksum when nothing, a few posts, and a row by hand have changed.</summary>
public static class ChecksumRun
{
    public const string Unchanged = "nothing changed";
    public const string NewPosts = "after 1,000 new posts";
    public const string ByHand = "after one row was changed by hand";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    public static async Task<ChecksumNumbers> RunAsync(RingUnderTest ring, int posts, CancellationToken cancel)
    {
        using var daemons = new DaemonApi(ring);
        await daemons.HealthyAsync(TimeSpan.FromSeconds(60), cancel);
        var before = ring.Nodes.Select(Memory).ToArray();
        var began = Clock.Now;
        await BulkPosts.FillAsync(
            ring.Nodes[0],
            origin: 1,
            posts,
            DateTimeOffset.UtcNow.AddDays(-30),
            TimeSpan.FromDays(29) / posts,
            cancel
        );
        await BulkPosts.ArrivedAsync(ring, posts, cancel);
        var loaded = Clock.Milliseconds(began, Clock.Now) / 1000;

        var steps = new List<ChecksumStep> { await StepAsync("first checksum of all rows", 1, "/v1/checksum?whole=true") };
        // After a load of this size the servers update their statistics, which resets the counters that checksum relies on.
        await StepAsync("", 1, "/v1/checksum");
        steps.Add(await StepAsync(Unchanged, 5, "/v1/checksum"));
        await BulkPosts.FillAsync(
            ring.Nodes[0],
            origin: 1,
            1000,
            DateTimeOffset.UtcNow.AddSeconds(-1),
            TimeSpan.FromMilliseconds(1),
            cancel
        );
        await BulkPosts.ArrivedAsync(ring, posts + 1000, cancel);
        steps.Add(await StepAsync(NewPosts, 1, "/v1/checksum"));
        await TamperAsync(ring, cancel);
        steps.Add(await StepAsync(ByHand, 1, "/v1/checksum"));
        steps.Add(new("repair of this row", [await RepairAsync()], null, 0));
        steps.Add(await StepAsync("after the repair", 1, "/v1/checksum"));
        return new(posts, loaded, steps, [.. ring.Nodes.Select((n, i) => new DaemonMemory(n.Name, before[i], Memory(n)))]);

        async Task<ChecksumStep> StepAsync(string what, int times, string path)
        {
            var took = new List<double>();
            ChecksumReport? answer = null;
            for (var i = 0; i < times; i++)
            {
                var since = Clock.Now;
                answer = await daemons.GetAsync<ChecksumReport>(ring.Nodes[0], path, Timeout, cancel)
                    ?? throw new MeasurementException($"The daemon of {ring.Nodes[0].Name} did not answer {path}.");
                took.Add(Clock.Milliseconds(since, Clock.Now));
            }
            Console.WriteLine(
                $"{what}: {string.Join(", ", took.Select(t => $"{t:0} ms"))}: equal {answer!.Equal}, "
                    + $"{answer.Differences.Count} named, note '{answer.Note}'"
            );
            return new(what, took, answer.Equal, answer.Differences.Count);
        }

        async Task<double> RepairAsync()
        {
            var since = Clock.Now;
            _ = await daemons.PostAsync<RepairReport>(ring.Nodes[0], "/v1/repair", new { dryRun = false }, Timeout, cancel)
                ?? throw new MeasurementException($"The daemon of {ring.Nodes[0].Name} did not repair the rows.");
            return Clock.Milliseconds(since, Clock.Now);
        }
    }

    /// <summary>Changes one node outside the binary log. On MariaDB the superuser deletes a row on the second node. MySQL's superuser is
    /// locked, so the daemon's account adds a row on the first node.</summary>
    private static async Task TamperAsync(RingUnderTest ring, CancellationToken cancel)
    {
        if (ring.Nodes[0].Settings.Database.Engine == Engine.MySQL)
        {
            using var database = ring.Nodes[0].OpenDatabase(accounts => accounts.Daemon);
            const string Insert =
                "SET SESSION sql_log_bin = 0; INSERT INTO post (id, node, topic_id, author_id, body) "
                + "VALUES (x'0190000000007000800000000000000f', 1, x'00', x'00', 'by hand'); SET SESSION sql_log_bin = 1";
            await database.RunAsync(c => c.Execute(Insert), TimeSpan.FromSeconds(10), cancel);
            return;
        }
        var schema = ring.Nodes[1].Settings.Database.Schema;
        var delete =
            $"SET SESSION sql_log_bin = 0; DELETE FROM {schema}.post "
            + $"WHERE id = (SELECT id FROM (SELECT id FROM {schema}.post ORDER BY id LIMIT 1 OFFSET 500) AS one)";
        string[] arguments = ["--no-defaults", "--socket=server.sock", "--user=root", "--execute", delete];
        using var client = Process.Start(new ProcessStartInfo("mariadb", arguments) { WorkingDirectory = ring.Nodes[1].DataFolder })!;
        await client.WaitForExitAsync(cancel).WaitAsync(TimeSpan.FromSeconds(20), cancel);
        if (client.ExitCode != 0)
            throw new MeasurementException("The row could not be deleted by hand.");
    }

    private static double Memory(RingMember node) => node.Process("daemon") is { } daemon ? ProcessUsage.PrivateMegabytesOf(daemon.Pid) : 0;
}
