using System.CommandLine;
using Connect.LoadTests.Backup;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class BackupVerb
{
    public static Command Create()
    {
        var (port, results) = (Options.FreePort(), Options.ResultFolder());
        var posts = Options.Number("--posts", "Posts of the board.", 1_000_000, 10_000, 10_000_000);
        var verb = new Command("backup", "Measures backup and restore, beside the tools of MariaDB.") { posts, port, results };
        verb.SetAction((parse, cancel) => MeasurementCommand.UntilInterruptedAsync(() => RunAsync(parse, cancel), cancel));
        return verb;

        async Task<int> RunAsync(ParseResult parse, CancellationToken cancel)
        {
            var (provenance, series, count) = (Provenance.Now(CommandText.Of(parse)), new RunSeries(Console.Out), parse.GetValue(posts));
            var tools = await series.RunAsync("backups", () => BackupRun.RunAsync(count, parse.GetValue(port), cancel), cancel);
            var report = new BackupReport(count, RunSeries.FileSystem, tools ?? []);
            return MeasurementCommand.Store(
                new("backup-mariadb", $"Backup and restore of {count:N0} posts, mariadb", provenance, [], series.Void, report),
                parse.GetValue(results)!,
                report.Body()
            );
        }
    }
}
