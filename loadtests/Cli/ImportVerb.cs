using Connect.LoadTests.Operations.Import;

namespace Connect.LoadTests.Cli;

internal static class ImportVerb
{
    public static Measurement Create()
    {
        var posts = Options.Number("--posts", "Posts of the large forum. The small one has a tenth.", 500_000, 10_000, 10_000_000);
        var instead = $"Instead, compares the import of so many pictures with {PictureImport.Release}. Each needs about 1.5 MB of disk.";
        var pictures = Options.Number("--pictures", instead, 0, 0, 1_000_000);
        const string What = "Measures the import of a forum, beside posts through the API.";
        return new("import", What, Site.Own(Options.FreePort()), [posts, pictures], async (run, cancel) =>
        {
            if (run.Get(pictures) > 0)
            {
                var numbers = await PictureImport.RunAsync(run.Get(pictures), run.Port, cancel);
                return new("Import of a forum with pictures", numbers, numbers.Body(), numbers.Verdicts()) { Name = "import-pictures" };
            }
            var imports = new List<ImportNumbers?>();
            foreach (var size in (int[])[run.Get(posts) / 10, run.Get(posts)])
                imports.Add(await run.Series.RunAsync($"{size:N0} posts", () => ImportRun.RunAsync(size, run.Port, cancel), cancel));
            var report = new ImportReport([.. imports.OfType<ImportNumbers>()]);
            return new("Import of a forum, mariadb", report, report.Body(), report.Verdicts()) { Name = "import-mariadb" };
        });
    }
}
