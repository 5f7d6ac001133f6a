using System.CommandLine;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.LoadTests.Evaluation;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.LoadTests.Scenarios;
using Connect.Node.Settings;

namespace Connect.Cli.Verbs;

/// <summary><c>load</c>: simulates many people on a board and writes a report.</summary>
internal static class LoadVerb
{
    public static Command Create()
    {
        var scenario = new Argument<string>("SCENARIO")
        {
            HelpName = "SCENARIO",
            Description = string.Join(
                '\n',
                [
                    .. BoardScenario.All.Select(s => $"{s.Name}: {s.Description} {s.Rate} requests per second."),
                    $"{Figure.Everything}: All figures of the report of 2012, on new rings.",
                    .. Figure.All.Select(f => $"{f.Name}: {f.Description}"),
                ]
            ),
        };
        scenario.AcceptOnlyFromAmong([.. BoardScenario.All.Select(s => s.Name), Figure.Everything, .. Figure.All.Select(f => f.Name)]);
        var target = new Option<string?>("--target")
        {
            Description = "Address of a board or load balancer (default: the local ring)",
            HelpName = "URL",
        };
        var data = RingTargetOptions.DataOption();
        var tokenFile = new Option<string?>("--token-file")
        {
            Description = "File with an administrator's token, for scenarios with posts (default: DIR/token)",
            HelpName = "FILE",
        };
        var inject = Number("--inject", "RATE", "Requests per second. No request waits for another one");
        var rampTo = Number("--ramp-to", "RATE", "Requests per second at the end; the rate changes evenly");
        var keepConstant = new Option<int?>("--keep-constant")
        {
            Description = "Number of people who each send a request as soon as the previous one is answered, instead of --inject",
            HelpName = "PEOPLE",
        };
        keepConstant.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int?>() is < 1 or > 10_000)
                result.AddError("--keep-constant must be between 1 and 10000.");
        });
        var during = Number("--during", "SECONDS", "Length of the test without the warm-up", 60);
        var warmUp = Number("--warm-up", "SECONDS", "Requests in the first seconds are sent, but not counted", 5);
        var maxP99 = Number("--max-p99", "MS", "Fail if the 99th percentile of the latency is higher");
        var maxFailed = Number("--max-failed", "PERCENT", "Fail if more requests fail", 0);
        var port = new Option<int?>("--port")
        {
            Description = $"Port of the new rings for the figures of 2012 (default: {FigureLoad.DefaultPort})",
        };
        var results = new Option<string>("--out")
        {
            Description = "Folder for the report",
            DefaultValueFactory = _ => Path.Combine(Programs.Repository, "artifacts/load"),
            HelpName = "DIR",
        };
        var command = new Command("load", "Simulate many people on a board, and write a report (loadtests/README.md).")
        {
            scenario,
            target,
            data,
            tokenFile,
            inject,
            rampTo,
            keepConstant,
            during,
            warmUp,
            maxP99,
            maxFailed,
            port,
            results,
        };
        Examples.Add(
            command,
            ("./connect load mixed", "people read and post in the local ring for a minute"),
            ("./connect load post --inject 50 --ramp-to 500 --during 120", "find out how many posts per second the ring accepts"),
            ("./connect load read --target https://board.example --max-p99 200", "fail if 1 in 100 pages takes longer than 200 ms"),
            ($"./connect load {Figure.Everything}", "repeat the evaluation of 2012, in about five minutes"),
            ($"./connect load {Figure.Everything} --during 1200", "the same with more exact values")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                if (Figure.Find(parse.GetValue(scenario)!) is { Count: > 0 } figures)
                {
                    FigureLoad.Refuse(parse, except: [during, port, results]);
                    var first = parse.GetValue(port) ?? FigureLoad.DefaultPort;
                    return await FigureLoad.RunAsync(parse, figures, Seconds(during), first, parse.GetValue(results)!, cancel);
                }
                if (parse.GetValue(port) is not null)
                    throw new UsageException("--port is only for the figures of 2012. Use --data or --target to name the board.");
                var chosen = BoardScenario.All.First(s => s.Name == parse.GetValue(scenario));
                if (parse.GetValue(keepConstant) is not null && (parse.GetValue(inject) ?? parse.GetValue(rampTo)) is not null)
                    throw new UsageException("--keep-constant cannot be used with --inject or --ramp-to.");
                if (parse.GetValue(target) is not null && parse.GetValue(data) is not null)
                    throw new UsageException("--target and --data cannot be used together. Use one of them to name the board.");
                var board = Target(parse.GetValue(target), parse.GetValue(data), parse.GetValue(tokenFile));
                if (chosen.HasPosts && board.Token is null)
                    throw new UsageException($"'{chosen.Name}' posts. Name a file with an administrator's token: --token-file FILE.");
                var (before, length) = (Seconds(warmUp), Seconds(during));
                var rate = parse.GetValue(inject) ?? chosen.Rate;
                LoadSimulation[] load = (parse.GetValue(keepConstant), parse.GetValue(rampTo)) switch
                {
                    ({ } people, _) => [LoadSimulation.KeepConstant(people, before + length)],
                    (_, { } last) => [LoadSimulation.Inject(rate, before), LoadSimulation.RampingInject(rate, last, length)],
                    _ => [LoadSimulation.Inject(rate, before + length)],
                };
                List<Threshold> thresholds = [Threshold.Failed(parse.GetValue(maxFailed)!.Value / 100), Threshold.Wrong()];
                if (parse.GetValue(maxP99) is { } slowest)
                    thresholds.Add(Threshold.Latency(99, TimeSpan.FromMilliseconds(slowest)));
                if (length == TimeSpan.Zero || (rate == 0 && parse.GetValue(rampTo) is null or 0))
                    throw new UsageException("With --during 0 or --inject 0, no request would be measured.");
                RequireFolder(parse.GetValue(results)!);
                var output = parse.InvocationConfiguration.Output;
                var provenance = Provenance.Now(CommandOf(parse));
                output.WriteLine($"{chosen.Description} Target: {board.Url}. Ctrl-C ends the test and writes the report.");
                output.WriteLine("Waiting for the board, and preparing topics and accounts. This can take half a minute.");
                var result = await BoardLoad.RunAsync(
                    board,
                    chosen,
                    s => s.WithWarmUp(before).WithLoad(load).WithThresholds([.. thresholds]),
                    output,
                    IsTerminal(output),
                    cancel
                );
                var report = new LoadReport($"{chosen.Name}-{provenance.At:yyyyMMdd-HHmmss}", provenance, result);
                Write(output, report, await report.SaveAsync(parse.GetValue(results)!));
                return report.Passed ? ExitCodes.Done : ExitCodes.Failed;

                TimeSpan Seconds(Option<double?> option) => TimeSpan.FromSeconds(parse.GetValue(option)!.Value);
            }
        );
        return command;
    }

    /// <summary>The command line that repeats this run.</summary>
    public static string CommandOf(ParseResult parse) => "./connect " + string.Join(' ', parse.Tokens.Select(t => t.Value));

    /// <summary>True if a line can be overwritten.</summary>
    public static bool IsTerminal(TextWriter output) => ReferenceEquals(output, Console.Out) && !Console.IsOutputRedirected;

    /// <exception cref="UsageException">It cannot be created.</exception>
    private static void RequireFolder(string folder)
    {
        try
        {
            Directory.CreateDirectory(folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new UsageException($"The folder '{folder}' for the report cannot be created. Name another one with --out.");
        }
    }

    private static Option<double?> Number(string name, string unit, string description, double? usual = null)
    {
        var option = new Option<double?>(name) { Description = description, HelpName = unit };
        if (usual is not null)
            option.DefaultValueFactory = _ => usual;
        option.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<double?>() is < 0 or double.NaN or > 1e6)
                result.AddError($"{name} must be between 0 and 1000000.");
        });
        return option;
    }

    /// <exception cref="UsageException">The address or the file of the token is wrong.</exception>
    /// <exception cref="LocalRingException">No board is named, and there is no local ring.</exception>
    private static LoadTarget Target(string? url, string? data, string? tokenFile)
    {
        if (url is null && RingTargetOptions.Folder(data) is var folder)
            return new(
                RingDescription.Load(folder).BoardUrl,
                SecretFile.Read(tokenFile ?? folder.TokenFile).Trim(),
                RingUnderTest.Open(folder.Path)
            );
        if (!(Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https"))
            throw new UsageException($"--target must be an address like http://127.0.0.1:8080, not '{url}'.");
        return new(url.TrimEnd('/'), tokenFile is null ? null : SecretFile.Read(tokenFile).Trim(), null);
    }

    public static void WriteMissed(TextWriter output, IEnumerable<Verdict> verdicts)
    {
        foreach (var verdict in verdicts.Where(v => !v.Passed))
            output.WriteLine(
                $"Failed: {verdict.Target} is {verdict.Measured?.ToString("0.###") ?? "unknown"}, the limit is {verdict.Limit:0.###}."
            );
    }

    private static void Write(TextWriter output, LoadReport report, string page)
    {
        output.Write(LoadText.Of(report.Result.Load));
        foreach (var reason in report.Result.Void)
            output.WriteLine($"The result is not valid: {reason}.");
        WriteMissed(output, report.Result.Verdicts);
        if (report.Result.Ledger is { } ledger)
            output.WriteLine(
                $"{ledger.Acknowledged} posts acknowledged, {ledger.Lost.Count} missing. Compared: {string.Join(", ", ledger.Nodes)}."
            );
        output.WriteLine($"Report: {page}");
    }
}
