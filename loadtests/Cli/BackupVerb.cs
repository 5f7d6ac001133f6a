using Connect.LoadTests.Backup;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class BackupVerb
{
    public static Measurement Create()
    {
        var posts = Options.Number("--posts", "Posts of the board.", 1_000_000, 10_000, 10_000_000);
        var site = Site.Own(Options.FreePort());
        return new("backup", "Measures backup and restore, beside the tools of MariaDB.", site, [posts], async (run, cancel) =>
        {
            var tools = await run.Series.RunAsync("backups", () => BackupRun.RunAsync(run.Get(posts), run.Port, cancel), cancel);
            var report = new BackupReport(run.Get(posts), RunSeries.FileSystem, tools ?? []);
            return new($"Backup and restore of {report.Posts:N0} posts, mariadb", report, report.Body()) { Name = "backup-mariadb" };
        });
    }
}
