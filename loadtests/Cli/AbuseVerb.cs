using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Connect.LoadTests.Abuse;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Cli;

internal static class AbuseVerb
{
    /// <summary>A request waits 5 s for its turn before it is refused, so shorter attacks might never be.</summary>
    private const int MinSeconds = 6;

    private const int WrongUsage = 2;

    private const string FirstLoopback = "127.0.1.1";

    public static Command Create()
    {
        var (data, port, engine, size) = (Options.Data(), Options.Port(), Options.Engine(), Options.RingSize());
        var results = Options.ResultFolder();
        var target = new Option<string>("--target") { Description = "Address of a running board of your own, instead of a local ring." };
        var tokenFile = new Option<FileInfo>("--token-file") { Description = "For --target: a file with an administrator's token." };
        var from = new Option<string>("--from")
        {
            Description = $"The first of {AbuseTarget.Addresses} consecutive IPv4 addresses of this machine from which clients connect.",
            DefaultValueFactory = _ => FirstLoopback,
        };
        var alone = new Option<int>("--alone") { Description = "Seconds of each single attack.", DefaultValueFactory = _ => 20 };
        var together = new Option<int>("--together")
        {
            Description = "Seconds of each of the two rounds with many attacks at once; 0 for none.",
            DefaultValueFactory = _ => 60,
        };
        var only = new Option<string[]>("--only") { Description = "Run only these attacks.", AllowMultipleArgumentsPerToken = true };
        var verb = new Command("abuse", "Attacks a board from one address, and measures what people at other addresses notice.")
        {
            target,
            tokenFile.AcceptExistingOnly(),
            from,
            alone,
            together,
            only.AcceptOnly([.. Attack.All.Select(a => a.Name)]),
            data,
            port,
            engine,
            size,
            results,
        };
        verb.SetAction(
            async (parse, cancel) =>
            {
                var fault = DurationFault(parse.GetValue(alone), parse.GetValue(together))
                    ?? AddressFault(parse.GetValue(target), parse.GetValue(tokenFile), parse.GetValue(from));
                if (fault is not null)
                {
                    await Console.Error.WriteLineAsync(fault);
                    return WrongUsage;
                }
                var provenance = Provenance.Now(CommandText.Of(parse));
                if (parse.GetValue(target) is { } url)
                {
                    var token = (await File.ReadAllTextAsync(parse.GetValue(tokenFile)!.FullName, cancel)).Trim();
                    return await MeasurementCommand.RunAsync(() => RunAsync(url, token, new Uri(url).Host));
                }
                return await MeasurementCommand.OnRingAsync(
                    parse.GetValue(data)!,
                    parse.GetValue(engine)!,
                    parse.GetValue(size),
                    parse.GetValue(port),
                    async ring =>
                    {
                        using (var daemons = new DaemonApi(ring))
                            await daemons.HealthyAsync(TimeSpan.FromSeconds(60), cancel);
                        var server = ring.Nodes[0].Settings.Database.Engine.ToString().ToLowerInvariant();
                        return await RunAsync(ring.BoardUrl, ring.BoardToken, server);
                    },
                    cancel
                );

                async Task<int> RunAsync(string address, string token, string name)
                {
                    using var board = new AbuseTarget(address, token, IPAddress.Parse(parse.GetValue(from)!));
                    var numbers = await AbuseRun.RunAsync(
                        board,
                        parse.GetValue(only) is { Length: > 0 } names ? [.. Attack.All.Where(a => names.Contains(a.Name))] : Attack.All,
                        TimeSpan.FromSeconds(parse.GetValue(alone)),
                        TimeSpan.FromSeconds(parse.GetValue(together)),
                        Console.Out,
                        cancel
                    );
                    return MeasurementCommand.Store(
                        new($"abuse-{name}", $"Attacks from one address, {name}", provenance, numbers.Verdicts, [], numbers),
                        parse.GetValue(results)!,
                        numbers.Body()
                    );
                }
            }
        );
        return verb;
    }

    /// <summary>The process of <see cref="AttackerProcess"/>.</summary>
    public static Command CreateAttacker()
    {
        var verb = new Command(AttackerProcess.Verb, "Runs the attacks of the verb abuse.") { Hidden = true };
        verb.SetAction((_, _) => AttackerProcess.ServeAsync());
        return verb;
    }

    private static string? DurationFault(int alone, int together) =>
        alone < MinSeconds || together < 0 ? $"--alone must be at least {MinSeconds}, and --together at least 0." : null;

    private static string? AddressFault(string? target, FileInfo? tokenFile, string? from)
    {
        if (!IPAddress.TryParse(from, out var first) || first.AddressFamily != AddressFamily.InterNetwork)
            return $"--from must be an IPv4 address, like {FirstLoopback}.";
        if (target is null)
            return null;
        if (!Uri.TryCreate(target, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            return "--target must be the address of a board, like https://board.example.";
        if (tokenFile is null)
            return "--target needs --token-file, because an administrator creates the accounts and posts for the attacks.";
        return IPAddress.IsLoopback(first) && !url.IsLoopback
            ? $"A board on another machine needs --from: the first of {AbuseTarget.Addresses} consecutive addresses of this machine."
            : null;
    }
}
