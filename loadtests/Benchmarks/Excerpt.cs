using System.Text.RegularExpressions;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Benchmarks;

/// <summary>What the benchmarks show of a stored result: its targets, and its summary up to the first heading.</summary>
/// <param name="Folder">Has the pictures of the summary.</param>
internal sealed partial record Excerpt(StoredResult Result, string Summary, string Folder)
{
    /// <summary>Reads each NAME.md that has a NAME.json beside it, also in the folders below.</summary>
    public static List<Excerpt> AllIn(string folder) =>
        [
            .. Directory
                .GetFiles(folder, "*.md", SearchOption.AllDirectories)
                .Where(page => File.Exists(Path.ChangeExtension(page, "json")))
                .Order(StringComparer.Ordinal)
                .Select(Read),
        ];

    /// <summary>Copies the pictures into the folder <c>images</c> beside the page.</summary>
    /// <returns>The text for the page.</returns>
    public string Publish(string images)
    {
        var summary = Picture()
            .Replace(Summary, link =>
            {
                File.Copy(Path.Combine(Folder, link.Value), Path.Combine(images, link.Value), overwrite: true);
                return $"images/{link.Value}";
            });
        string[] blocks = [.. Result.Void.Select(reason => $"**Not valid:** {reason.ReplaceLineEndings(" ")}."), Targets(), summary];
        return string.Join("\n\n", blocks.Where(block => block.Length > 0));
    }

    private static Excerpt Read(string page)
    {
        var result = StoredResult.Load(Path.ChangeExtension(page, "json"));
        var body = File.ReadAllText(page)[result.Head().Length..];
        if (result.Provenance.Commit.EndsWith(Provenance.Changed, StringComparison.Ordinal))
            result = result with { Void = [.. result.Void, "the code had changes that were not committed"] };
        return new(result, body[..body.IndexOf("\n## ", StringComparison.Ordinal)].Trim(), Path.GetDirectoryName(page)!);
    }

    /// <summary>Targets like "no post is lost" are many. Those that were met share one row.</summary>
    private string Targets()
    {
        var none = Result.Verdicts.Where(v => v is { Limit: 0, Measured: 0, AtLeast: false }).ToList();
        var rows = Result.Verdicts.Except(none).ToList();
        if (none.Count > 0)
            rows.Add(none[0] with { Target = string.Join("; ", none.Select(v => v.Target)) });
        return rows.Count == 0
            ? ""
            : "| target | limit | measured | |\n| --- | ---: | ---: | --- |"
                + string.Concat(
                    rows.Select(v => $"\n| {v.Target} | {v.LimitText()} | {v.MeasuredText()} | {Result.WordFor(v, "met", "**missed**")} |")
                );
    }

    [GeneratedRegex(@"(?<=\]\()[\w-]+\.(?:svg|png)(?=\))")]
    private static partial Regex Picture();
}
