using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.LoadTests.Evaluation;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.LoadTests.ScenarioFiles;
using Connect.LoadTests.ScenarioFiles.Running;
using Connect.LoadTests.Scenarios;
using Connect.Node;
using Connect.Node.Settings;

namespace Connect.Cli.Verbs;

/// <summary><c>load</c>: simulates many people on a board and writes a report.</summary>
internal static partial class LoadVerb
{
    /// <summary>Of the name of a report. File systems allow 255 bytes.</summary>
    private const int MaxNameLength = 60;

    /// <summary>With one thread for each core, the work on a few answers would delay the next requests.</summary>
    private const int Threads = 32;

    private static readonly string[] Names =
    [
        .. BoardScenario.All.Select(s => s.Name),
        Figure.Everything,
        .. Figure.All.Select(f => f.Name),
    ];

    public static Command Create()
    {
        var scenario = new Argument<string>("SCENARIO")
        {
            HelpName = "SCENARIO",
            Description = string.Join(
                '\n',
                [
                    "FILE: Your own scenario, in YAML or JSON (docs/operate/load-scenarios.md).",
                    .. BoardScenario.All.Select(s => $"{s.Name}: {s.Description} {s.Rate} requests per second."),
                    $"{Figure.Everything}: All figures of the report of 2012, on a new ring, with a longer load and warm-up by default.",
                    .. Figure.All.Select(f => $"{f.Name}: {f.Description}"),
                ]
            ),
        };
        scenario.CompletionSources.Add(Names);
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
        var load = new LoadOptions();
        var check = new Option<bool>("--check") { Description = "Only look for mistakes in a scenario file and its data" };
        var from = new Option<string?>("--from")
        {
            Description = "The people of a scenario file connect from consecutive addresses of this machine, beginning with this one",
            HelpName = "IPV4",
        };
        var port = new Option<int?>("--port")
        {
            Description = $"Port of the new ring for the figures of 2012 (default: {FigureLoad.DefaultPort})",
        };
        var onlyHttp = new Option<bool>("--only-http") { Description = "Measure the figures of 2012 without their loads with SQL" };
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
        };
        foreach (var option in load.All.Concat([check, from, port, onlyHttp, results]))
            command.Add(option);
        Examples.Add(
            command,
            ("./connect load mixed", "people read and post in the local ring for a minute"),
            ("./connect load post --inject 50 --ramp-to 500 --during 120", "find out how many posts per second the ring accepts"),
            ("./connect load read --target https://board.example --max-p99 200", "fail if 1 in 100 pages takes longer than 200 ms"),
            ("./connect load loadtests/examples/forms.yaml", "run a scenario from a file"),
            ("./connect load my-scenario.yaml --check", "only look for mistakes in a file"),
            ($"./connect load {Figure.Everything}", "repeat the evaluation of 2012, in about a quarter of an hour"),
            ($"./connect load {Figure.Everything} --during 1200", "the same with more exact values")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                var (name, folder, output) = (parse.GetValue(scenario)!, parse.GetValue(results)!, parse.InvocationConfiguration.Output);
                if (Figure.Find(name) is { Count: > 0 } figures)
                {
                    FigureLoad.Refuse(parse, except: [load.During, load.WarmUp, port, onlyHttp, results]);
                    var first = parse.GetValue(port) ?? FigureLoad.DefaultPort;
                    var evaluation = load.For(figures, parse) with { SendsSql = !parse.GetValue(onlyHttp) };
                    return await FigureLoad.RunAsync(parse, evaluation, first, folder, cancel);
                }
                if (parse.GetValue(port) is not null)
                    throw new UsageException("--port is only for the figures of 2012. Use --data or --target to name the board.");
                if (parse.GetValue(onlyHttp))
                    throw new UsageException("--only-http is only for the figures of 2012.");
                if (parse.GetValue(target) is not null && parse.GetValue(data) is not null)
                    throw new UsageException("--target and --data cannot be used together. Use one of them to name the board.");
                if (BoardScenario.All.FirstOrDefault(s => s.Name == name) is { } chosen)
                {
                    if (parse.GetValue(check) || parse.GetValue(from) is not null)
                        throw new UsageException("--check and --from are only for scenario files.");
                    var (planned, board) = (load.For(chosen, parse), Board());
                    if (chosen.HasPosts && board.Token is null)
                        throw new UsageException($"'{name}' posts. Name a file with an administrator's token: --token-file FILE.");
                    return await RunAsync(parse, $"{chosen.Description} Target: {board.Url}.", folder, () =>
                        BoardLoad.RunAsync(board, chosen, planned, output, IsTerminal(output), cancel)
                    );
                }
                var file = Path.Exists(name)
                    ? ScenarioFile.Read(name)
                    : throw new UsageException($"'{name}' is neither a file nor one of these scenarios: {string.Join(", ", Names)}.");
                var (plan, address) = (load.For(file, parse), Address(parse.GetValue(from)));
                if (parse.GetValue(check))
                {
                    var seconds = load.LengthOf(file, parse).TotalSeconds;
                    output.WriteLine($"{name} has no mistakes. Its load takes {seconds:0.###} s, and has these steps:");
                    output.WriteLine(string.Join('\n', file.Requests.Select(request => "  " + request)));
                    return ExitCodes.Done;
                }
                var tested = Board();
                file.RequireToken(tested.Token);
                return await RunAsync(parse, $"{file.Description} Target: {tested.Url}.", folder, () =>
                    FileLoad.RunAsync(tested, file, plan, address, output, IsTerminal(output), cancel)
                );

                LoadTarget Board() => Target(parse.GetValue(target), parse.GetValue(data), parse.GetValue(tokenFile));
            }
        );
        return command;
    }

    /// <summary>The command line that repeats this run, without a password in an address.</summary>
    public static string CommandOf(ParseResult parse) =>
        "./connect " + string.Join(' ', parse.Tokens.Select(t => UserInfo().Replace(t.Value, "://")));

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

    /// <summary>Runs a load, and writes its report.</summary>
    /// <returns>The exit code.</returns>
    private static async Task<int> RunAsync(ParseResult parse, string heading, string folder, Func<Task<BoardLoadResult>> run)
    {
        RequireFolder(folder);
        var output = parse.InvocationConfiguration.Output;
        var provenance = Provenance.Now(CommandOf(parse));
        output.WriteLine($"{heading} Ctrl-C ends the test and writes the report.");
        output.WriteLine("Waiting for the board, and preparing topics and accounts. This can take half a minute.");
        ThreadPool.GetMinThreads(out var workers, out var ports);
        ThreadPool.SetMinThreads(Math.Max(workers, Threads), ports);
        var result = await run();
        var name = NotInFileNames().Replace(result.Scenario.Name, "-").Trim('-') is { Length: > 0 } words ? words : "scenario";
        var report = new LoadReport($"{name[..Math.Min(name.Length, MaxNameLength)]}-{provenance.At:yyyyMMdd-HHmmss}", provenance, result);
        Write(output, report, await report.SaveAsync(folder));
        return report.Passed ? ExitCodes.Done : ExitCodes.Failed;
    }

    /// <exception cref="UsageException">The text is no IPv4 address.</exception>
    private static IPAddress? Address(string? text)
    {
        if (text is null)
            return null;
        return IPAddress.TryParse(text, out var address) && address.AddressFamily == AddressFamily.InterNetwork && $"{address}" == text
            ? address
            : throw new UsageException($"--from must be an IPv4 address like 127.0.1.1, not '{text}'.");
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
        return new(UserInfo().Replace(url, "://").TrimEnd('/'), tokenFile is null ? null : SecretFile.Read(tokenFile).Trim(), null);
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
        output.Write(LoadText.WithThresholds(report.Result.Load));
        foreach (var line in report.Conclusion.Lines)
            output.WriteLine(line);
        WriteMissed(output, report.Result.Verdicts);
        if (report.Result.Ledger is { } ledger)
            output.WriteLine(
                $"{ledger.Acknowledged} posts acknowledged, {ledger.Lost.Count} missing. Compared: {string.Join(", ", ledger.Nodes)}."
                    + (report.Result.Load.WarmUpSeconds > 0 ? " This includes the posts of the warm-up." : "")
            );
        output.WriteLine($"Report: {page}");
    }

    [GeneratedRegex("://[^/]*@")]
    private static partial Regex UserInfo();

    [GeneratedRegex(@"[^\w-]+")]
    private static partial Regex NotInFileNames();
}
