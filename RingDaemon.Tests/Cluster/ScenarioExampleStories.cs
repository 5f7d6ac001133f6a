using System.Text.Json.Nodes;
using Connect.Cli;
using Connect.Cli.Local;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.LoadTests.ScenarioFiles;
using Connect.LoadTests.Scenarios;
using Connect.RingDaemon.Tests.Measuring;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>The scenario files in <c>loadtests/examples</c>, and a load during a failure.</summary>
[Collection<MariaDbRing>, Trait("Run", "all")]
public sealed class ScenarioExampleStories(MariaDbRing ring)
{
    [Theory]
    [InlineData("forms")]
    [InlineData("api")]
    public async Task Each_step_of_an_example_works_and_its_posts_are_on_all_nodes(string name)
    {
        await ring.BeginAsync();
        using var folder = new ScenarioFolder();
        var (file, output) = (Path.Combine(Provenance.Repository, $"loadtests/examples/{name}.yaml"), new StringWriter());
        // In 200 iterations, chance leaves out the rarest step less than once in a billion runs.
        string[] load = ["--inject", "20", "--during", "10", "--warm-up", "0"];
        await CommandLine.RunAsync(["load", file, .. load, "--data", ring.Folder, "--out", folder.Root], output, output);
        Assert.True($"{output}".Contains(" posts acknowledged, 0 missing. Compared: n1, n2, n3.", StringComparison.Ordinal), $"{output}");
        var report = await File.ReadAllTextAsync(
            Assert.Single(Directory.GetFiles(folder.Root, "*.json")),
            TestContext.Current.CancellationToken
        );
        var numbers = JsonNode.Parse(report)!["numbers"]!;
        // On a busy machine, requests can be late or refused. This does not matter here.
        Assert.True((int)numbers["load"]!["outcomes"]!["wrong"]! == 0, $"{output}");
        var working = numbers["load"]!["byStep"]!
            .AsArray()
            .Where(step => (int)step!["outcomes"]!["ok"]! + (int)step["outcomes"]!["pending"]! > 0);
        Assert.Equal(ScenarioFile.Read(file).Requests, working.Select(step => (string)step!["name"]!));
        Assert.InRange((int)numbers["ledger"]!["acknowledged"]!, 2, int.MaxValue);
        Assert.Empty(numbers["ledger"]!["doubled"]!.AsArray());
    }

    [Theory]
    [InlineData(Signal.Kill)]
    [InlineData(Signal.Stop)]
    public async Task Posts_are_compared_without_a_node_that_has_failed_during_the_load(Signal signal)
    {
        await ring.BeginAsync();
        var tested = RingUnderTest.Open(ring.Folder);
        var result = await BoardLoad.RunAsync(
            new(tested.BoardUrl, tested.BoardToken, tested),
            BoardScenario.All.Single(scenario => scenario.Name == "post"),
            scenario => scenario.WithLoad(LoadSimulation.KeepConstant(2, TimeSpan.FromSeconds(5))),
            TextWriter.Null,
            terminal: false,
            TestContext.Current.CancellationToken,
            meanwhile: _ => ring.KillAsync("n2", signal: signal)
        );
        await ring.StartAsync("n2");
        Assert.Null(result.LedgerError);
        Assert.Equal(["n1", "n3"], result.Ledger!.Nodes);
        Assert.True(result.Ledger is { Kept: true, Acknowledged: > 0 });
    }
}
