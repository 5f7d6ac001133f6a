using System.Text.RegularExpressions;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Benchmarks;

/// <summary>Replaces the regions of docs/benchmarks.md between <c>&lt;!-- part NAME --&gt;</c> and <c>&lt;!-- end --&gt;</c>. The first
/// mark of a region remembers its commit and machine, and the region <c>source</c> shows them.</summary>
public static partial class BenchmarkPage
{
    private const string Source = "source";

    /// <param name="docs">The folder of the page and of <c>images</c>.</param>
    /// <param name="folder">Has a folder for each command of the part: its text in the file <c>command</c>, and its results.</param>
    /// <exception cref="MeasurementException">The page has no such part, or there is no result. The page is not changed then.</exception>
    public static void Publish(string docs, string part, string commit, string folder)
    {
        var file = Path.Combine(docs, "benchmarks.md");
        var page = File.ReadAllText(file);
        if (!Region().Matches(page).Any(region => region.Groups["part"].Value == part))
            throw new MeasurementException($"{file} has no region <!-- part {part} -->.");
        var commands = (Directory.Exists(folder) ? Directory.GetDirectories(folder) : [])
            .Order(StringComparer.Ordinal)
            .Select(each => (Text: File.ReadAllText(Path.Combine(each, "command")).Trim(), Results: Excerpt.AllIn(each)))
            .ToList();
        if (commands.SelectMany(c => c.Results).FirstOrDefault() is not { } first)
            throw new MeasurementException($"The part {part} has no result, so the page keeps its earlier figures.");

        var images = Path.Combine(docs, "images");
        var texts = commands.SelectMany(c =>
            c.Results.Select(r => r.Publish(images))
                .DefaultIfEmpty("**Not valid:** this command ended without a result.")
                .Prepend($"`{c.Text}`")
        );
        page = Replace(page, part, $": commit {commit}, on {Describe(first.Result.Provenance.Machine)}", string.Join("\n\n", texts));
        File.WriteAllText(file, Replace(page, Source, "", SourceOf(page)));
    }

    private static string Replace(string page, string part, string stamp, string text) =>
        Region()
            .Replace(page, region =>
                region.Groups["part"].Value == part ? $"<!-- part {part}{stamp} -->\n\n{text}\n\n<!-- end -->" : region.Value
            );

    private static string Describe(Machine m) =>
        $"{m.Processor} with {m.Cores} cores and {m.MemoryMegabytes / 1024.0:0} GiB; {m.System}, {m.Runtime}, "
        + $"HAProxy {Version().Match(m.Haproxy).Value}";

    private static string SourceOf(string page)
    {
        var stamps = Region()
            .Matches(page)
            .Where(region => region.Groups["part"].Value != Source)
            .ToLookup(region => region.Groups["stamp"].Value, region => $"`{region.Groups["part"].Value}`");
        if (stamps.Count == 1)
            return $"All parts were measured at {stamps.Single().Key}.";
        return string.Join(
            '\n',
            stamps
                .OrderBy(parts => parts.Key.Length == 0)
                .Select(parts =>
                    parts.Key.Length == 0
                        ? "- The other parts were [measured separately](#measured-separately), and name their commits."
                        : $"- {string.Join(", ", parts)}: measured at {parts.Key}."
                )
        );
    }

    [GeneratedRegex(@"<!-- part (?<part>[a-z0-9-]+)(?:: (?<stamp>[^\n]*))? -->\n.*?<!-- end -->", RegexOptions.Singleline)]
    private static partial Regex Region();

    [GeneratedRegex(@"\d+\.\d+")]
    private static partial Regex Version();
}
