using System.Text.RegularExpressions;
using Connect.Cli;
using Connect.Cli.Output;
using Connect.Node.Settings;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>A short run of <c>./connect load report-2012</c>, which starts a ring of its own. Its 1,050 clients overload the
/// machine.</summary>
[Trait("Run", "all"), Trait("Needs", "idle machine")]
public sealed class EvaluationStories
{
    [Fact]
    public async Task The_figures_of_2012_can_be_measured_in_a_short_run_and_no_acknowledged_post_is_missing()
    {
        using var place = new RingPlace(Engine.MariaDB);
        var output = new StringWriter();
        string[] command = ["load", "report-2012", "--during", "30", "--warm-up", "10", "--port", $"{place.Port}", "--out", place.Folder];
        var code = await CommandLine.RunAsync(command, output, output);
        Assert.True(code is ExitCodes.Done or ExitCodes.Failed, $"{output}");
        // On a busy machine, requests are late or fail. This does not matter here.
        const string busy = "share of failed requests|requests that were refused or failed|the generator was late";
        const string fault = $"(?m)^(Failed|The result is not valid): (?!.*({busy}))";
        Assert.False(Regex.IsMatch($"{output}", fault), $"{output}");
        Assert.Contains(" posts acknowledged, 0 missing.", $"{output}", StringComparison.Ordinal);
        var page = await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(place.Folder, "*.html")));
        Assert.Equal(8, Regex.Matches(page, @"aria-label=""Figure \d+").DistinctBy(chart => chart.Value).Count());
        Assert.Matches(@"pages a second: four nodes ÷ one node +not stated +\d", $"{output}");
        Assert.Equal(8, Directory.GetFiles(place.Folder, "figure-*.svg", SearchOption.AllDirectories).Length);
        Assert.DoesNotContain(", SQL: 1 refused or failed", $"{output}", StringComparison.Ordinal);
    }
}
