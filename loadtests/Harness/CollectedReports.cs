using System.Text.RegularExpressions;

namespace Connect.LoadTests.Harness;

/// <summary>Collects the reports of all parts of scripts/benchmarks in one page, with their pictures beside it.</summary>
public static partial class CollectedReports
{
    /// <summary>Adds or replaces a part of <c>README.md</c> in <paramref name="folder"/>.</summary>
    /// <param name="results">Has the reports of the part: each NAME.md beside a NAME.json, also in the folders below.</param>
    /// <exception cref="FileNotFoundException">There is no report.</exception>
    public static void Add(string folder, string part, string results)
    {
        var reports = (Directory.Exists(results) ? Directory.GetFiles(results, "*.md", SearchOption.AllDirectories) : [])
            .Where(report => File.Exists(Path.ChangeExtension(report, "json")))
            .Order(StringComparer.Ordinal)
            .ToList();
        if (reports.Count == 0)
            throw new FileNotFoundException($"The part {part} has no report in {results}.");
        var parts = Directory.CreateDirectory(Path.Combine(folder, "parts")).FullName;
        var images = Directory.CreateDirectory(Path.Combine(folder, "images", part)).FullName;
        File.WriteAllLines(Path.Combine(parts, $"{part}.txt"), reports.Select(WithPictures));
        var texts = Directory.GetFiles(parts).Order(StringComparer.Ordinal).Select(File.ReadAllText);
        File.WriteAllLines(Path.Combine(folder, "README.md"), texts);

        string WithPictures(string report) =>
            Picture()
                .Replace(File.ReadAllText(report), link =>
                {
                    File.Copy(Path.Combine(Path.GetDirectoryName(report)!, link.Value), Path.Combine(images, link.Value), overwrite: true);
                    return $"images/{part}/{link.Value}";
                });
    }

    [GeneratedRegex(@"(?<=\]\()[\w-]+\.(?:svg|png)(?=\))")]
    private static partial Regex Picture();
}
