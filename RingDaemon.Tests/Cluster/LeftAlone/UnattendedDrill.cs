using System.Net;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Connect.LoadTests.Harness;
using Connect.Node.Ring;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Three years without an operator. The drill gives the ring no command: it only frees the disks that it has filled, and brings
/// the power back. <c>CONNECT_DRILL_FAULTS</c> ends it earlier, and <c>CONNECT_DRILL_SEED</c> repeats its faults.</summary>
[Trait("Run", "all"), Trait("Needs", "idle machine")]
public sealed partial class UnattendedDrill(ITestOutputHelper output)
{
    private const string Owner = "owner@example.org";
    private const int AllFaults = 20;

    private static readonly TimeSpan BetweenFaults = TimeSpan.FromDays(3 * 366) / AllFaults;

    /// <summary>What the loss of any one program can cause, by the pages of the runbook. The drill also makes the clocks jump.</summary>
    private static readonly ProblemKind[] Consequences =
    [
        ProblemKind.NoAnswer,
        ProblemKind.ProgramDown,
        ProblemKind.NotInRing,
        ProblemKind.RingOpen,
        ProblemKind.CannotWrite,
        ProblemKind.TooFarBehind,
        ProblemKind.NoTraffic,
        ProblemKind.BalancerDown,
        ProblemKind.WrongClock,
    ];

    /// <summary>The findings that only one fault justifies, like <c>n2: its board was restarted</c>.</summary>
    private readonly HashSet<string> _happened = [];
    private int _hangs;

    [Theory]
    [InlineData("mariadb")]
    [InlineData("mysql")]
    public async Task A_ring_survives_three_years_of_hangs_kills_full_disks_and_power_cuts_without_an_operator(string engine)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can make a disk of a certain size.");
        var (seed, count) = (Number("CONNECT_DRILL_SEED") ?? Random.Shared.Next(), Number("CONNECT_DRILL_FAULTS") ?? AllFaults);
        output.WriteLine($"CONNECT_DRILL_SEED={seed}");
        var chance = new Random(seed);
        var inbox = new IPEndPoint(IPAddress.Loopback, TemporaryServer.FreePort());
        await using var mail = SmtpSink.Start(inbox, certificate: null, authentication: false);
        using var clocks = await SteppedClocks.CreateAsync([], TestContext.Current.CancellationToken);
        await using var ring = new UnattendedRing(engine, clocks);
        string[] server = ["mail:host=127.0.0.1", $"mail:port={mail.Port}", "mail:tls=none", "mail:from=board@example.org"];
        await ring.UpAsync([.. server, "mail:boardUrl=https://board.example", $"alertAddresses={Owner}", "alertAfterSeconds=6"]);
        await ring.WholeAsync();

        // Each round has every kind once.
        (string Name, Func<ForegroundNode, Task> Run)[] kinds =
        [
            .. Enum.GetValues<NodeProgram>().Select(program => Kind($"hang {program}", node => HangAsync(node, program, mail))),
            Kind("kill", node => KillAsync(node, (NodeProgram)chance.Next(4))),
            Kind("full disk", node => FillDiskAsync(node, mail)),
            Kind("power cut", node => CutPowerAsync(node, ring)),
        ];
        var last = ring.Nodes[0];
        for (var n = 0; n < count; n++)
        {
            if (n % kinds.Length == 0)
                chance.Shuffle(kinds);
            var fault = kinds[n % kinds.Length];
            // The same finding twice within a minute would be one piece of news.
            last = ring.Nodes.Except([last]).ElementAt(chance.Next(ring.Nodes.Count - 1));
            output.WriteLine($"{DateTime.UtcNow:T} {fault.Name} on {UnattendedRing.NameOf(last)}, after {ring.Acknowledged} posts");
            await fault.Run(last);
            await ring.WholeAsync();
            await ring.LetPassAsync(BetweenFaults);
            Assert.True(_hangs == ring.Nodes.Sum(node => node.Restarts().Length), $"A restart had no hang.\n{WatcherLines(ring)}");
        }

        await ring.WholeAsync();
        output.WriteLine(string.Join('\n', mail.To(Owner).Select(message => message.Subject)));
        Assert.All(Findings(mail), finding => Assert.True(IsJustified(finding), $"The owner got this mail:\n{MailAbout(finding)}"));

        string? MailAbout(string finding) =>
            mail.To(Owner).Select(message => message.TextBody).First(text => text?.Contains(finding, StringComparison.Ordinal) == true);

        static (string, Func<ForegroundNode, Task>) Kind(string name, Func<ForegroundNode, Task> run) => (name, run);
    }

    private static string WatcherLines(UnattendedRing ring) =>
        string.Join('\n', ring.Nodes.SelectMany(node => node.Output.Split('\n')).Where(line => line.Contains("watcher  |")));

    private static int? Number(string name) => int.TryParse(Environment.GetEnvironmentVariable(name), out var number) ? number : null;

    /// <summary>The news in all mails, like <c>n2: board down</c>.</summary>
    private static string[] Findings(SmtpSink mail) =>
        [.. mail.To(Owner).SelectMany(message => News().Matches(message.TextBody ?? "")).Select(line => line.Groups[1].Value.Trim())];

    private bool IsJustified(string finding)
    {
        var kind = ProblemKind.Of(NodeName().Replace(finding, ""));
        if (kind == ProblemKind.Restarted || kind?.Page == ProblemKind.DiskFull.Page)
            return _happened.Contains(kind == ProblemKind.Restarted ? finding : $"{NodeName().Match(finding)}{ProblemKind.DiskFull.Name}");
        // The clocks jump into the last days of the certificates.
        return kind == ProblemKind.ExpiresSoon
            || (kind != ProblemKind.RestartsGivenUp && kind != ProblemKind.Unwatched && Consequences.Any(one => one.Page == kind?.Page));
    }

    private async Task HangAsync(ForegroundNode node, NodeProgram program, SmtpSink mail)
    {
        _hangs++;
        var frozen = node.Freeze(program);
        var mailed = MailedAsync(node, ProblemKind.Restarted.With(program.Name()), mail);
        await node.ReplacesAsync(program, frozen);
        await mailed;
    }

    private static Task KillAsync(ForegroundNode node, NodeProgram program)
    {
        var killed = node.ProcessOf(program)!;
        Assert.True(killed.Send(Signal.Kill));
        return node.ReplacesAsync(program, killed);
    }

    private async Task FillDiskAsync(ForegroundNode node, SmtpSink mail)
    {
        var filler = Path.Combine(node.Folder, "filler");
        var mailed = MailedAsync(node, ProblemKind.DiskFull, mail);
        Assert.False(await Shell.TryAsync("dd", "if=/dev/zero", $"of={filler}", "bs=1M"));
        await mailed;
        File.Delete(filler);
    }

    private static async Task CutPowerAsync(ForegroundNode node, UnattendedRing ring)
    {
        await node.StopAsync(Signal.Kill);
        await Eventually.IsTrueAsync(() => node.Processes().Count == 0);
        await ring.Nodes.First(other => other != node).ServesAsync();
        ring.Start(node);
        await node.ReadyAsync();
    }

    /// <summary>Notes that this finding is true now, and waits for a further mail about it.</summary>
    private Task MailedAsync(ForegroundNode node, ProblemKind kind, SmtpSink mail)
    {
        var finding = $"{UnattendedRing.NameOf(node)}: {kind.Name}";
        _happened.Add(finding);
        int Count() => Findings(mail).Count(one => one == finding);
        var before = Count();
        return node.UntilAsync(() => Task.FromResult(Count() > before), $"a mail about {finding}");
    }

    [GeneratedRegex("^(?:Problem|Warning): (.+)$", RegexOptions.Multiline)]
    private static partial Regex News();

    [GeneratedRegex(@"^n\d+: ")]
    private static partial Regex NodeName();
}
