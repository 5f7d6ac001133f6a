using Connect.LoadTests.Load;
using Connect.LoadTests.ScenarioFiles.Syntax;

namespace Connect.LoadTests.ScenarioFiles;

/// <summary>Reads the parts of a load. They have the names of NBomber's load simulations.</summary>
internal static class LoadReader
{
    /// <summary>The limits of <c>--keep-constant</c> and <c>--inject</c>.</summary>
    public const int MaxCopies = 10_000,
        MaxRate = 1_000_000;

    private static readonly string[] Kinds = ["inject", "ramping-inject", "inject-random", "keep-constant", "ramping-constant", "pause"];

    public static IReadOnlyList<LoadSimulation> Read(FileNode list)
    {
        var parts = new List<LoadSimulation>();
        // A ramp begins at the level at which the part before it has ended.
        var (rate, copies) = (0.0, 0);
        foreach (var item in list.List())
        {
            var section = new Section(item, Kinds);
            var kind = section.OneOf(Kinds) ?? throw item.Mistake($"A part of the load needs one of: {string.Join(", ", Kinds)}.");
            var node = section.Required(kind);
            string[] from = kind.StartsWith("ramping", StringComparison.Ordinal) ? ["from"] : [];
            if (kind == "pause")
            {
                parts.Add(LoadSimulation.Pause((node.Pairs is null ? node : new Section(node, "during").Required("during")).Length()));
                (rate, copies) = (0, 0);
            }
            else if (kind.EndsWith("constant", StringComparison.Ordinal))
            {
                var part = new Section(node, ["copies", "during", .. from]);
                var last = part.Required("copies").WholeNumber(0, MaxCopies);
                var first = from is [] ? last : part["from"]?.WholeNumber(0, MaxCopies) ?? copies;
                parts.Add(LoadSimulation.RampingConstant(first, last, part.Required("during").Length()));
                (rate, copies) = (0, last);
            }
            else
            {
                var part = new Section(node, ["rate", "interval", "during", .. from]);
                var (interval, during) = (part["interval"]?.Length().TotalSeconds ?? 1, part.Required("during").Length());
                var (first, last) = (Rate(part["from"], interval) ?? rate, Rate(part.Required("rate"), interval)!.Value);
                parts.Add(
                    kind switch
                    {
                        "inject" => LoadSimulation.Inject(last, during),
                        "inject-random" => LoadSimulation.InjectRandom(last, during, seed: parts.Count),
                        _ => LoadSimulation.RampingInject(first, last, during),
                    }
                );
                (rate, copies) = (last, 0);
            }
        }
        return parts.Exists(Sends) ? parts : throw list.Mistake("This load sends no request.");
    }

    public static bool Sends(LoadSimulation part) => part.MostCopies > 0 || part.Arrivals().Any();

    private static double? Rate(FileNode? node, double interval) =>
        node?.Number(0, MaxRate) / interval is var rate && rate > MaxRate
            ? throw node!.Mistake($"This is more than {MaxRate} per second.")
            : rate;
}
