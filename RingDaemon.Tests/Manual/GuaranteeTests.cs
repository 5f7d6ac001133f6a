using System.Text.RegularExpressions;
using Connect.Cli.Local;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.Manual;

/// <summary>docs/start/guarantees.md agrees with what <c>scripts/test</c> runs.</summary>
public sealed partial class GuaranteeTests
{
    private const string Default = "default",
        Long = "long";

    /// <summary>The only reasons for a promise without a test in the default run, and the parts that have such tests.</summary>
    private static readonly Dictionary<string, string> PartsByNeed = new() { ["idle machine"] = "idle", ["other release"] = "upgrades" };

    [Fact]
    public async Task Each_named_test_is_in_the_run_that_the_page_says()
    {
        var runs = (await ListAsync("--promises")).ToDictionary(test => test, _ => Long);
        foreach (var (need, part) in PartsByNeed)
        foreach (var test in await ListAsync("--all", part))
            runs[test] = need;
        foreach (var test in await ListAsync())
            runs[test] = Default;

        Assert.All(Rows(), row => Assert.Equal(row.Run, runs.GetValueOrDefault(row.Test, "no such test")));
    }

    [Fact]
    public void Each_promise_meets_a_fault_in_the_default_run_unless_all_its_tests_need_more() =>
        Assert.Empty(
            from row in Rows()
            group row by row.Promise into rows
            where !rows.Any(row => row is { Run: Default, HasFault: true }) && !rows.All(row => PartsByNeed.ContainsKey(row.Run))
            select rows.Key
        );

    [Fact]
    public async Task The_default_run_leaves_to_the_full_one_only_tests_that_are_recorded_as_slow()
    {
        var costs = File.ReadAllText(Path.Combine(Programs.Repository, "config/tests/costs.json"));
        var (usual, full) = (await ListAsync(), await ListAsync("--full"));

        Assert.ProperSubset(full, usual);
        Assert.All(full.Except(usual), test => Assert.Contains($".{test}\":", costs, StringComparison.Ordinal));
        Assert.Contains("A_new_member_quotes_formats_and_uploads_over_the_page_of_a_phone", usual);
    }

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
