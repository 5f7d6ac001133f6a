using System.CommandLine;
using Connect.LoadTests.Pages;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class PagesVerb
{
    public static Command Create()
    {
        var (data, port, engine, results) = (Options.Data(), Options.Port(), Options.Engine(), Options.ResultFolder());
        var topics = new Option<int>("--topics") { DefaultValueFactory = _ => 100_000 };
        var posts = new Option<int>("--posts") { DefaultValueFactory = _ => 2_000_000 };
        var big = new Option<int>("--big") { Description = "Posts in the largest topic.", DefaultValueFactory = _ => 126_000 };
        var requests = new Option<int>("--requests") { Description = "Requests for each kind of page.", DefaultValueFactory = _ => 300 };
        var verb = new Command(
            "pages",
            "Measures response times of a large board on one node, and the throughput of a frequently requested page."
        )
        {
            data,
            port,
            engine,
            topics,
            posts,
            big,
            requests,
            results,
        };
        verb.SetAction(
            (parse, cancel) =>
            {
                var provenance = Provenance.Now(CommandText.Of(parse));
                return MeasurementCommand.OnRingAsync(
                    parse.GetValue(data)!,
                    parse.GetValue(engine)!,
                    1,
                    parse.GetValue(port),
                    async ring =>
                    {
                        var board = new BigBoard(parse.GetValue(topics), parse.GetValue(posts), parse.GetValue(big));
                        // The last port that a ring of this size may use.
                        var numbers = await new PagesRun(
                            ring,
                            board,
                            parse.GetValue(requests),
                            parse.GetValue(port) + 99,
                            Console.Out
                        ).RunAsync(parse.GetValue(topics), parse.GetValue(posts), cancel);
                        var server = ring.Nodes[0].Settings.Database.Engine.ToString().ToLowerInvariant();
                        return MeasurementCommand.Store(
                            new($"pages-{server}", $"Pages of a large board, {server}", provenance, numbers.Verdicts, [], numbers),
                            parse.GetValue(results)!,
                            numbers.Body()
                        );
                    },
                    cancel
                );
            }
        );
        return verb;
    }

    /// <summary>The process of <see cref="ConstantPages"/>.</summary>
    public static Command CreateConstant()
    {
        var (url, folder) = (new Option<string>("--url") { Required = true }, new Option<string>("--folder") { Required = true });
        var verb = new Command("constant", "Serves constant pages.") { url, folder };
        verb.Hidden = true;
        verb.SetAction((parse, cancel) => ConstantServer.RunAsync(parse.GetValue(url)!, parse.GetValue(folder)!, cancel));
        return verb;
    }
}
