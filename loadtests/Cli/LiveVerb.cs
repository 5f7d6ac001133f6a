using System.CommandLine;
using Connect.LoadTests.Live;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class LiveVerb
{
    public static Command Create()
    {
        var (data, port, engine, size, results) = (
            Options.Data(),
            Options.Port(),
            Options.Engine(),
            Options.RingSize(),
            Options.ResultFolder()
        );
        var from = new Option<string>("--from") { Description = "Node that receives the posts.", DefaultValueFactory = _ => "n1" };
        var to = new Option<string>("--to")
        {
            Description = "Nodes that serve the open pages, separated by commas. Default: n2 for one page, all nodes for more.",
        };
        var pages = new Option<int>("--pages") { Description = "Number of open pages.", DefaultValueFactory = _ => 1 };
        var balancers = new Option<int>("--balancers")
        {
            Description = "Open the pages through this many load balancers, instead of --to: that of the ring, and copies of it.",
        };
        var posts = new Option<int>("--posts") { DefaultValueFactory = _ => 300 };
        var rate = new Option<double>("--rate") { Description = "Posts per second.", DefaultValueFactory = _ => 5 };
        var verb = new Command("live", "Measures the time from a POST on one node to the event on pages served by other nodes.")
        {
            data,
            port,
            engine,
            size,
            from,
            to,
            pages,
            balancers,
            posts,
            rate,
            results,
        };
        verb.SetAction(
            (parse, cancel) =>
            {
                var provenance = Provenance.Now(CommandText.Of(parse));
                return MeasurementCommand.OnRingAsync(
                    parse.GetValue(data)!,
                    parse.GetValue(engine)!,
                    parse.GetValue(size),
                    parse.GetValue(port),
                    async ring =>
                    {
                        var open = parse.GetValue(pages);
                        string[] nodes = parse.GetValue(to)?.Split(',') ?? (open == 1 ? ["n2"] : [.. ring.Nodes.Select(n => n.Name)]);
                        var numbers = await LiveRun.RunAsync(
                            ring,
                            parse.GetValue(from)!,
                            nodes,
                            parse.GetValue(balancers),
                            open,
                            parse.GetValue(posts),
                            parse.GetValue(rate),
                            cancel
                        );
                        var server = ring.Nodes[0].Settings.Database.Engine.ToString().ToLowerInvariant();
                        return MeasurementCommand.Store(
                            new(
                                open == 1 ? $"live-{server}" : $"live-{open}-pages-{server}",
                                $"Live updates, {server}",
                                provenance,
                                numbers.Verdicts,
                                numbers.Posting.Void,
                                numbers
                            ),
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
}
