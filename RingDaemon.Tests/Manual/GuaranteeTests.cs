using System.Text.RegularExpressions;
using Connect.Cli.Local;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.Manual;

/// <summary>docs/start/guarantees.md agrees with what <c>scripts/test</c> runs.</summary>
[Trait("Run", "slow")]
public sealed partial class GuaranteeTests
{
    private const string Quick = "quick",
        Full = "full",
        Long = "long";

    /// <summary>The only reasons for a promise without a test in the full run, and the parts that have such tests.</summary>
    private static readonly Dictionary<string, string> PartsByNeed = new() { ["idle machine"] = "idle", ["other release"] = "upgrades" };

    [Fact]
    public async Task Each_named_test_is_in_the_run_that_the_page_says()
    {
        var runs = (await ListAsync("--promises")).ToDictionary(test => test, _ => Long);
        foreach (var (need, part) in PartsByNeed)
        foreach (var test in await ListAsync("--all", part))
            runs[test] = need;
        foreach (var test in await ListAsync("--full"))
            runs[test] = Full;
        foreach (var test in await ListAsync())
            runs[test] = Quick;

        Assert.All(Rows(), row => Assert.Equal(row.Run, runs.GetValueOrDefault(row.Test, "no such test")));
    }

    [Fact]
    public void Each_promise_meets_a_fault_in_the_full_run_unless_all_its_tests_need_more() =>
        Assert.Empty(
            from row in Rows()
            group row by row.Promise into rows
            where !rows.Any(row => row is { Run: Quick or Full, HasFault: true }) && !rows.All(row => PartsByNeed.ContainsKey(row.Run))
            select rows.Key
        );

    [Fact]
    public async Task The_quick_run_has_a_ring_that_loses_a_node_and_a_history_of_private_places() =>
        Assert.Superset(
            new HashSet<string>
            {
                "A_killed_process_loses_no_acknowledged_post_and_its_node_rejoins",
                "A_post_is_not_acknowledged_while_no_other_node_can_store_it",
                "Each_reader_gets_of_private_places_what_the_model_says",
            },
            await ListAsync()
        );

    /// <summary>The rows of all tables. An empty first cell continues the promise above it.</summary>
    private static List<Row> Rows()
    {
        var rows = new List<Row>();
        var guarantees = Path.Combine(Programs.Repository, "docs/start/guarantees.md");
        foreach (var line in File.ReadLines(guarantees).Where(line => line.StartsWith('|')))
        {
            var cells = line.Split('|', StringSplitOptions.TrimEntries)[1..^1];
            if (cells[0] is not ("promise" or "---"))
                rows.Add(new(cells[0] is "" ? rows[^1].Promise : cells[0], HasFault: cells[1] != "none", cells[^2].Trim('`'), cells[^1]));
        }
        Assert.NotEmpty(rows);
        return rows;
    }

    private static async Task<HashSet<string>> ListAsync(params string[] run)
    {
        var script = Path.Combine(Programs.Repository, "scripts/test");
        var result = await Tool.RunAsync([script, "--list", .. run], TimeSpan.FromMinutes(5), TestContext.Current.CancellationToken);
        Assert.True(result.ExitCode == 0, result.Output);
        return [.. Method().Matches(result.Output).Select(match => match.Groups[1].Value)];
    }

    [GeneratedRegex(@"^Connect\.[\w.+]+\.(\w+)", RegexOptions.Multiline)]
    private static partial Regex Method();

    private sealed record Row(string Promise, bool HasFault, string Test, string Run);
}
