using System.CommandLine;
using Connect.LoadTests.Comparison;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class CompareVerb
{
    private const string Name = "compare";

    public static Command Create()
    {
        var (port, results) = (Options.FreePort(), Options.ResultFolder());
        var systems = new Option<string[]>("--systems")
        {
            Description = "Systems to measure.",
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = _ => ["mariadb", "galera", "group-replication", "connect", ComparedSystem.SecondSourceName],
        }.AcceptOnly([.. ComparedSystem.All.Select(s => s.Name)]);
        var faults = new Option<string[]>("--faults")
        {
            Description = "What happens to one node; none measures only the throughput.",
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = _ => [.. ComparisonOptions.Signals.Keys],
        }.AcceptOnly([.. ComparisonOptions.Signals.Keys, "none"]);
        var clients = Options.Number("--clients", "Clients while the throughput is measured.", 64, 1, Throughput.MaxClients);
        var warmUp = Options.Number("--warm-up", "Seconds of full load before the throughput is measured.", 30, 0, 120);
        var connectWarmUp = Options.Number("--connect-warm-up", "Seconds of light load on a ring of Connect before that.", 45, 1, 120);
        var during = Options.Number("--during", "Seconds in which the throughput of a system is measured, in three turns.", 24, 1, 120);
        var after = Options.Number("--after", "Seconds that are measured after a fault.", 12, 2, 600);
        var verb = new Command(Name, "Measures a single server, Galera, Group Replication and Connect with the same load and faults.")
        {
            systems,
            faults,
            clients,
            warmUp,
            connectWarmUp,
            during,
            after,
            port,
            results,
        };
        verb.SetAction((parse, cancel) => MeasurementCommand.UntilInterruptedAsync(() => RunAsync(parse, cancel), cancel));
        return verb;

        async Task<int> RunAsync(ParseResult parse, CancellationToken cancel)
        {
            var provenance = Provenance.Now(CommandText.Of(parse));
            var options = new ComparisonOptions(
                parse.GetValue(clients),
                parse.GetValue(warmUp),
                parse.GetValue(connectWarmUp),
                parse.GetValue(during),
                [.. parse.GetValue(faults)!.Intersect(ComparisonOptions.Signals.Keys)],
                parse.GetValue(after)
            );
            var series = new RunSeries(Console.Out);
            var run = new ComparisonRun(options, parse.GetValue(port), series, Console.Out);
            // Each further failure would double the time until a node is used again. That time is not measured here.
            Environment.SetEnvironmentVariable("CONNECT__Daemon__LongestHoldDownSeconds", "2");
            var numbers = await run.RunAsync(ComparedSystem.All.Where(s => parse.GetValue(systems)!.Contains(s.Name)), cancel);

            var report = new ComparisonReport(options, RunSeries.FileSystem, numbers) { BufferPoolBytes = run.BufferPool };
            var (folder, chart) = (Directory.CreateDirectory(parse.GetValue(results)!).FullName, report.Chart());
            if (chart is null)
                File.Delete(Path.Combine(folder, Name + ".svg")); // that of an earlier run
            else
                await File.WriteAllTextAsync(Path.Combine(folder, Name + ".svg"), chart, cancel);
            return MeasurementCommand.Store(
                new(Name, "Connect and other replicated databases", provenance, report.Verdicts(), series.Void, report),
                folder,
                report.Body(chart is null ? null : Name + ".svg")
            );
        }
    }
}
