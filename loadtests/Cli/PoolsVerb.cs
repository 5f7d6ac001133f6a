using System.CommandLine;
using Connect.LoadTests.Pools;
using Connect.LoadTests.Results;
using Connect.LoadTests.Scenarios;

namespace Connect.LoadTests.Cli;

internal static class PoolsVerb
{
    public static Command Create()
    {
        var (data, port, engine, results) = (Options.Data(), Options.Port(), Options.Engine(), Options.ResultFolder());
        var part = new Option<string>("--part")
        {
            Description = "cache: eight charts, kills and tenfold load. boards: a node joins and leaves. swing: load around a threshold.",
            DefaultValueFactory = _ => "cache",
        }.AcceptOnly("cache", "boards", "swing");
        var minutes = Options.Number("--minutes", "How long the load swings.", 60, 1, 600);
        var verb = new Command("pools", "Measures the pools of cache nodes and board nodes with reads of a gallery.")
        {
            data,
            port,
            engine,
            part,
            minutes,
            results,
        };
        verb.SetAction(
            (parse, cancel) =>
            {
                var provenance = Provenance.Now(CommandText.Of(parse));
                return MeasurementCommand.OnRingAsync(
                    parse.GetValue(data)!,
                    parse.GetValue(engine)!,
                    size: 3,
                    parse.GetValue(port),
                    async ring =>
                    {
                        using var run = new PoolRun(ring, cancel);
                        var chosen = parse.GetValue(part);
                        await (
                            chosen switch
                            {
                                "boards" => run.BoardsAsync(),
                                "swing" => run.SwingAsync(parse.GetValue(minutes)),
                                _ => run.CacheAsync(),
                            }
                        );
                        var (server, folder) = (
                            ring.Nodes[0].Settings.Database.Engine.ToString().ToLowerInvariant(),
                            parse.GetValue(results)!
                        );
                        // Only the moments at which something changed.
                        var traces = run.Traces.Select(t =>
                            t with
                            {
                                Moments =
                                [
                                    .. t.Moments.Where((m, i) => i == 0 || m with { Second = 0 } != t.Moments[i - 1] with { Second = 0 }),
                                ],
                            }
                        );
                        var result = new StoredResult(
                            $"pools-{chosen}-{server}",
                            $"Pools: {chosen}, {server}",
                            provenance,
                            run.Verdicts,
                            [],
                            traces.ToList()
                        );
                        var code = MeasurementCommand.Store(result, folder, run.Body(result.Name + ".svg"));
                        if (run.Charts.Count > 0)
                            await File.WriteAllTextAsync(Path.Combine(folder, result.Name + ".svg"), ChartImage.Of(run.Charts), cancel);
                        return code;
                    },
                    cancel
                );
            }
        );
        return verb;
    }
}
