using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Connect.LoadTests.Attacks.Abuse;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Cli;

internal static class AbuseVerb
{
    /// <summary>A request waits 5 s for its turn before it is refused, so shorter attacks might never be.</summary>
    private const int MinSeconds = 6;

    /// <summary>A week.</summary>
    private const int MaxSeconds = 604_800;

    private const string FirstLoopback = "127.0.1.1";

    public static Measurement Create()
    {
        var target = Options.Of<string?>("--target", "Address of a running board of your own, instead of a local ring.");
        var tokenFile = Options.Of<FileInfo>("--token-file", "For --target: a file with an administrator's token.").AcceptExistingOnly();
        var from = Options.Of(
            "--from",
            $"The first of {AbuseTarget.Addresses} consecutive IPv4 addresses of this machine from which clients connect.",
            FirstLoopback
        );
        var alone = Options.Number("--alone", "Seconds of each single attack.", 20, MinSeconds, MaxSeconds);
        var together = Options.Number("--together", "Seconds of each of the two rounds with many attacks; 0 for none.", 60, 0, MaxSeconds);
        var only = Options.Many<string>("--only", "Run only these attacks.").AcceptOnly([.. Attack.All.Select(a => a.Name)]);
        var ring = Site.Ring();
        return new(
            "abuse",
            "Attacks a board from one address, and measures what people at other addresses notice.",
            new(ring.Options, (run, measure, cancel) => run.Get(target) is null ? ring.AroundAsync(run, measure, cancel) : measure(null)),
            [target, tokenFile, from, alone, together, only],
            async (run, cancel) =>
            {
                var (url, token, name) = run.Get(target) is { } own
                    ? (own, (await File.ReadAllTextAsync(run.Get(tokenFile).FullName, cancel)).Trim(), new Uri(own).Host)
                    : (run.Ring.BoardUrl, run.Ring.BoardToken, run.Server);
                if (run.SiteRing is not null)
                {
                    using var daemons = new DaemonApi(run.Ring);
                    await daemons.HealthyAsync(TimeSpan.FromSeconds(60), cancel);
                }
                using var board = new AbuseTarget(url, token, IPAddress.Parse(run.Get(from)));
                var numbers = await AbuseRun.RunAsync(
                    board,
                    run.Get(only) is { Length: > 0 } names ? [.. Attack.All.Where(a => names.Contains(a.Name))] : Attack.All,
                    TimeSpan.FromSeconds(run.Get(alone)),
                    TimeSpan.FromSeconds(run.Get(together)),
                    Console.Out,
                    cancel
                );
                return new($"Attacks from one address, {name}", numbers, numbers.Body(), numbers.Verdicts) { Name = $"abuse-{name}" };
            }
        )
        {
            WrongUsage = run => AddressFault(run.Get(target), run.Get(tokenFile), run.Get(from)),
        };
    }

    /// <summary>The process of <see cref="AttackerProcess"/>.</summary>
    public static Command CreateAttacker()
    {
        var verb = new Command(AttackerProcess.Verb, "Runs the attacks of the verb abuse.") { Hidden = true };
        verb.SetAction((_, _) => AttackerProcess.ServeAsync());
        return verb;
    }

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
