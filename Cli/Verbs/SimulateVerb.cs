using System.CommandLine;
using System.Text.Json.Nodes;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Simulator;
using Connect.Simulator.Ring;

namespace Connect.Cli.Verbs;

/// <summary>
/// <c>simulate</c>: runs the daemon's code in virtual time with random faults, one run per seed. Violations are reduced to a minimal
/// example.
/// </summary>
internal static class SimulateVerb
{
    /// <summary>The maximum number of violations to reduce. Each takes seconds, and they often have the same cause.</summary>
    private const int MostShrunk = 3;

    /// <summary>The values of <c>--draw</c>. The default has no function, because <c>--nodes</c> and <c>--plant</c> change it.</summary>
    private static readonly (string Name, string Description, Func<ulong, Story>? Draw)[] Kinds =
    [
        ("faults", "all kinds of faults", null),
        ("pauses", "only short pauses", StoryDraw.ShortPauses),
        ("return", "one long pause", StoryDraw.OneLongPause),
        ("flapping", "a server stops and returns repeatedly", StoryDraw.Flapping),
        ("purges", "logs are purged while a node is away", StoryDraw.Purges),
        ("link", "one link is cut for a minute", StoryDraw.OneCutLink),
        ("partitions", "partitions with minority: readonly", StoryDraw.Partitions),
        ("resets", "a binary log is reset", StoryDraw.Resets),
        ("administrator", "somebody changes servers by hand", StoryDraw.Administrator),
        ("hangs", "programs hang, or only seem to, and no operator comes", StoryDraw.Hangs),
        ("clocks", "clocks jump on one node or on all", StoryDraw.WrongClocks),
        ("zones", "a zone loses its network, and then its power", StoryDraw.ZoneOutage),
        ("mtu", "the links of one node lose large packets", StoryDraw.WrongMtu),
        ("snapshots", "a node goes back to a snapshot from before a deletion", StoryDraw.Snapshot),
    ];

    public static Command Create()
    {
        var seeds = new Option<int>("--seeds")
        {
            Description = "Number of seeds",
            DefaultValueFactory = _ => 100,
            HelpName = "N",
        };
        var seed = new Option<ulong>("--seed")
        {
            Description = "First seed",
            DefaultValueFactory = _ => 1UL,
            HelpName = "S",
        };
        var nodes = new Option<string>("--nodes")
        {
            Description = "Number of nodes in each ring",
            DefaultValueFactory = _ => "2-5",
            HelpName = "A-B",
        };
        var draw = new Option<string>("--draw")
        {
            Description = string.Join('\n', Kinds.Select(k => $"{k.Name}: {k.Description}")),
            DefaultValueFactory = _ => "faults",
            HelpName = "KIND",
        };
        draw.AcceptOnlyFromAmong([.. Kinds.Select(k => k.Name)]);
        var story = new Option<string?>("--story")
        {
            Description = "Run this story instead of random ones: a file, or the text itself with ';' between lines",
            HelpName = "FILE|TEXT",
        };
        var second = new Option<bool>("--second-source") { Description = "Each node also replicates from the node before its predecessor" };
        var trace = new Option<bool>("--trace") { Description = "Print all events" };
        var asDrawn = new Option<bool>("--no-shrink") { Description = "Do not shorten stories that break a rule" };
        var plant = new Option<string?>("--plant")
        {
            Description = "Add a known bug to every ring, to check that it is found",
            HelpName = "NAME",
        };
        var json = new Option<bool>("--json") { Description = "Print the results as JSON, without shortened stories" };
        var plants = new Option<bool>("--list-plants") { Description = "List the known bugs" };
        var command = new Command("simulate", "Test the daemon's code with random faults in virtual time (docs/internals/simulator.md).")
        {
            seeds,
            seed,
            nodes,
            draw,
            story,
            second,
            trace,
            asDrawn,
            plant,
            plants,
            json,
        };
        Examples.Add(
            command,
            ("./connect simulate --seeds 2000", "run 2,000 random stories; the first that break a rule are shortened and printed"),
            ("./connect simulate --seeds 1 --seed 4711 --trace", "print all events of one story"),
            ("./connect simulate --story 'nodes 3; at 1 kill-node n2; at 4 recover n2' --trace", "run your own story"),
            ("./connect simulate --seeds 500 --draw pauses", "only pauses of up to a second; no node may change its source"),
            ("./connect simulate --seeds 500 --plant no-hold-down", "check that this bug is found")
        );
        command.SetAction(
            (parse, cancel) =>
            {
                var output = parse.InvocationConfiguration.Output;
                if (parse.GetValue(plants))
                {
                    ListPlants(output);
                    return Task.FromResult(ExitCodes.Done);
                }
                if (parse.GetValue(seeds) < 1)
                    throw new UsageException("--seeds must be at least 1.");
                var options = new RunOptions { Tells = parse.GetValue(trace), Plant = Planted(parse.GetValue(plant)) };
                var (fewest, most) = Sizes(parse.GetValue(nodes)!);
                var kind = Kinds.Single(k => k.Name == parse.GetValue(draw));
                Story Drawn(ulong s) => (kind.Draw ?? options.Plant.Draw)?.Invoke(s) ?? StoryDraw.Of(s, fewest, most);
                Story WithSources(Story s) => s with { SecondSource = s.SecondSource || parse.GetValue(second) };
                var (first, told) = (parse.GetValue(seed), parse.GetValue(story) is { } text ? Read(text) : null);
                var batch = SimulationBatch.Play(
                    told is null ? parse.GetValue(seeds) : 1,
                    i => WithSources(told ?? Drawn(first + (ulong)i)),
                    options,
                    options.Tells ? result => Tell(output, result) : null,
                    cancel
                );
                if (parse.GetValue(json))
                {
                    Terminal.WriteJson(output, Json(batch, first));
                    return Task.FromResult(batch.Violations == 0 ? ExitCodes.Done : ExitCodes.Failed);
                }
                foreach (var result in batch.Broken)
                    output.WriteLine($"seed {result.Story.Seed}: {result.Violation}");
                output.WriteLine(
                    $"{batch.Played} seeds, {batch.Violations} violations, {batch.Faults} faults, "
                        + $"{batch.Acknowledged} of {batch.Posted} posts acknowledged, {batch.Took.TotalSeconds:0.0} s"
                );
                foreach (var broken in batch.Broken.DistinctBy(r => r.Violation!.Rule).Take(MostShrunk))
                    TellShort(
                        output,
                        parse.GetValue(asDrawn)
                            ? new(broken, 0)
                            : new StoryShrinker(s => RingSimulation.Run(s, options with { Tells = false })).Shrink(broken)
                    );
                return Task.FromResult(batch.Violations == 0 ? ExitCodes.Done : ExitCodes.Failed);
            }
        );
        return command;
    }

    private static void Tell(TextWriter output, SimulationResult result)
    {
        foreach (var line in result.Told)
            output.WriteLine(line);
        output.WriteLine(
            $"seed {result.Story.Seed}, {result.Story.Nodes} nodes, trace {result.Trace:x16}: "
                + $"{result.Violation?.ToString() ?? "no violation"}"
        );
    }

    private static JsonObject Json(BatchResult batch, ulong first) =>
        new()
        {
            ["firstSeed"] = first,
            ["seeds"] = batch.Played,
            ["seconds"] = Math.Round(batch.Took.TotalSeconds, 1),
            ["seedsPerSecond"] = Math.Round(batch.Played / batch.Took.TotalSeconds, 1),
            ["faults"] = batch.Faults,
            ["posted"] = batch.Posted,
            ["acknowledged"] = batch.Acknowledged,
            ["violations"] = batch.Violations,
            ["broken"] = new JsonArray([
                .. batch.Broken.Select(r => new JsonObject
                {
                    ["seed"] = r.Story.Seed,
                    ["rule"] = r.Violation!.Rule,
                    ["what"] = r.Violation.What,
                }),
            ]),
        };

    private static void ListPlants(TextWriter output)
    {
        var table = new TextTable("name", "found by", "within seeds", "what it breaks");
        foreach (var plant in PlantedBugs.All)
            table.Add(plant.Name, string.Join("|", plant.FoundBy), plant.Within == 0 ? "" : $"{plant.Within}", plant.Breaks);
        table.Write(output, Terminal.Of(output));
    }

    private static void TellShort(TextWriter output, Shrunk shrunk)
    {
        output.WriteLine();
        output.WriteLine($"{shrunk.Result.Violation}");
        output.WriteLine(
            $"# {shrunk.Result.Story.Faults.Length} faults, "
                + $"trace {shrunk.Result.Trace:x16}{(shrunk.Runs > 0 ? $", shrunk in {shrunk.Runs} runs" : "")}. "
                + "Save it and play it: ./connect simulate --trace --story FILE"
        );
        output.WriteLine(shrunk.Result.Story);
    }

    private static PlantedBug Planted(string? name) =>
        name is null
            ? PlantedBug.None
            : PlantedBugs.All.FirstOrDefault(p => p.Name == name)
                ?? throw new UsageException($"There is no planted bug '{name}'; ./connect simulate --list-plants names them.");

    private static Story Read(string text)
    {
        try
        {
            return StoryText.Read(File.Exists(text) ? File.ReadAllText(text) : text);
        }
        catch (FormatException e)
        {
            throw new UsageException($"--story: {e.Message}");
        }
    }

    private static (int Fewest, int Most) Sizes(string text)
    {
        var parts = text.Split('-');
        if (
            parts.Length is 1 or 2
            && int.TryParse(parts[0], out var fewest)
            && int.TryParse(parts[^1], out var most)
            && fewest >= 2
            && most >= fewest
            && most <= 32
        )
            return (fewest, most);
        throw new UsageException($"--nodes is '{text}'; it must be like 3 or 2-5, at least 2 and at most 32.");
    }
}
