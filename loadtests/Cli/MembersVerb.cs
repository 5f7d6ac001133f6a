using System.CommandLine;
using Connect.LoadTests.Pages;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class MembersVerb
{
    public static Command Create()
    {
        var (data, port, engine, results) = (Options.Data(), Options.Port(), Options.Engine(), Options.ResultFolder());
        var verb = new Command("members", "Measures the list of members and the overview of a new board, with few and many members.")
        {
            data,
            port,
            engine,
            results,
        };
        verb.SetAction(
            (parse, cancel) =>
            {
                var provenance = Provenance.Now(CommandText.Of(parse));
                return MeasurementCommand.OnRingAsync(
                    parse.GetValue(data)!,
                    parse.GetValue(engine)!,
                    size: 1,
                    parse.GetValue(port),
                    async ring =>
                    {
                        var times = await new MembersRun(ring).RunAsync(cancel);
                        var server = ring.Nodes[0].Settings.Database.Engine.ToString().ToLowerInvariant();
                        var verdicts = times.Select(t => new Verdict($"{t.Page}: as a multiple of the small board", 2, t.Large / t.Small));
                        return MeasurementCommand.Store(
                            new($"members-{server}", $"Many members, {server}", provenance, [.. verdicts], [], times),
                            parse.GetValue(results)!,
                            string.Concat(times.Select(t => $"- {t.Page}: {t.Small:0.0} ms with 10,000, {t.Large:0.0} ms with 100,000\n"))
                        );
                    },
                    cancel
                );
            }
        );
        return verb;
    }
}
