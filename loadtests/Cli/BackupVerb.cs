using Connect.LoadTests.Harness;
using Connect.LoadTests.Operations.Backup;

namespace Connect.LoadTests.Cli;

internal static class BackupVerb
{
    public static Measurement Create()
    {
        var posts = Options.Number("--posts", "Posts of the board.", 1_000_000, 10_000, 10_000_000);
        const string What = "Measures backup and restore, beside the tools of MariaDB.";
        return new("backup", What, Site.Own(Options.FreePort()), [posts], (run, cancel) => ToolsAsync(run, run.Get(posts), cancel));
    }

    private static async Task<Findings?> ToolsAsync(Run run, int posts, CancellationToken cancel)
    {
        var tools = await run.Series.RunAsync("backups", () => BackupRun.RunAsync(posts, run.Port, cancel), cancel);
        var report = new BackupReport(posts, RunSeries.FileSystem, tools ?? []);
        return new($"Backup and restore of {report.Posts:N0} posts, mariadb", report, report.Body()) { Name = "backup-mariadb" };
    }
}
