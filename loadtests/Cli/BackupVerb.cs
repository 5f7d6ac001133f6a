using Connect.LoadTests.Harness;
using Connect.LoadTests.Operations.Backup;

namespace Connect.LoadTests.Cli;

internal static class BackupVerb
{
    public static Measurement Create()
    {
        var posts = Options.Number("--posts", "Posts of the board.", 1_000_000, 10_000, 10_000_000);
        var continuous = Options.Of<bool>("--continuous", "Measure instead what the continuous backup costs.");
        var rounds = Options.Number("--rounds", "With --continuous: turns with it and without it.", 6, 1, 100);
        var pieces = Options.Of<int?>("--pieces", "Measure instead restores of so many pieces, a tenth and a hundredth.");
        const string What = "Measures backup and restore, beside the tools of MariaDB.";
        return new("backup", What, Site.Own(Options.FreePort()), [posts, continuous, rounds, pieces.AcceptRange(100, 1_000_000)], RunAsync)
        {
            WrongUsage = run => run.Get(continuous) && run.Get(pieces) is not null ? "Use either --continuous or --pieces." : null,
        };

        Task<Findings?> RunAsync(Run run, CancellationToken cancel) =>
            run.Get(pieces) switch
            {
                { } most => PiecesAsync(run, most, cancel),
                null when run.Get(continuous) => CostAsync(run, run.Get(rounds), cancel),
                null => ToolsAsync(run, run.Get(posts), cancel),
            };
    }

    private static async Task<Findings?> ToolsAsync(Run run, int posts, CancellationToken cancel)
    {
        var tools = await run.Series.RunAsync("backups", () => BackupRun.RunAsync(posts, run.Port, cancel), cancel);
        var report = new BackupReport(posts, RunSeries.FileSystem, tools ?? []);
        return new($"Backup and restore of {report.Posts:N0} posts, mariadb", report, report.Body()) { Name = "backup-mariadb" };
    }

    private static async Task<Findings?> CostAsync(Run run, int rounds, CancellationToken cancel)
    {
        var cost = await run.Series.RunAsync("turns", () => SenderCost.MeasureAsync(rounds, run.Port, cancel), cancel);
        return new("Continuous backup, mariadb", cost ?? new object(), cost?.Body() ?? "", cost?.Verdicts()) { Name = "backup-continuous" };
    }

    private static async Task<Findings?> PiecesAsync(Run run, int pieces, CancellationToken cancel)
    {
        var found = await run.Series.RunAsync("restores", () => PieceRestores.MeasureAsync(pieces, run.Port, cancel), cancel);
        return new("Restores of pieces, mariadb", found ?? new object(), found?.Body() ?? "", found?.Verdicts()) { Name = "backup-pieces" };
    }
}
