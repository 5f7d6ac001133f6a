using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Attacks.Abuse;

/// <summary>Runs each attack alone and then all at once, while other people use the board.</summary>
internal sealed class AbuseRun(AbuseTarget target, HostileContent content, Bystanders people, AttackerProcess attacker, TextWriter output)
{
    /// <summary>People use the board for this time before anything is measured, so that its code is compiled. 30 s.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(30);

    /// <summary>Posts that a node lacks after this time count as lost. 60 s.</summary>
    private static readonly TimeSpan CopyTimeout = TimeSpan.FromSeconds(60);

    /// <param name="alone">The duration of each single attack.</param>
    /// <param name="together">The duration of each of the two rounds with many attacks; zero for none.</param>
    /// <param name="output">Gets a line after each round.</param>
    /// <exception cref="MeasurementException">The board could not be prepared or checked.</exception>
    public static async Task<AbuseNumbers> RunAsync(
        AbuseTarget target,
        IReadOnlyList<Attack> attacks,
        TimeSpan alone,
        TimeSpan together,
        TextWriter output,
        CancellationToken cancel
    )
    {
        try
        {
            await output.WriteLineAsync($"Creating accounts, posts and files on {target.Url}");
            var creating = HostileContent.CreateAsync(target, cancel);
            using var people = await Bystanders.CreateAsync(target, cancel);
            var content = await creating;
            var checks = await new SecurityChecks(target, cancel).RunAsync();
            foreach (var check in checks)
                await output.WriteLineAsync($"{(check.Holds ? "pass" : "FAIL")}  {check.Claim}");
            using var attacker = new AttackerProcess();
            var rounds = await new AbuseRun(target, content, people, attacker, output).RoundsAsync(attacks, alone, together, cancel);
            var copies = await LedgerCheck.RunAsync(
                () => TopicReading.ReadAsync(target.Url, target.Token, people.Topic, cancel),
                people.Ledger,
                CopyTimeout,
                cancel
            );
            return new(rounds, checks, copies.Lost.Count);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            throw new MeasurementException($"{target.Url} cannot be tested: {e.Message} Check --target, --token-file and --from.", e);
        }
    }

    private async Task<List<AbuseRound>> RoundsAsync(
        IReadOnlyList<Attack> attacks,
        TimeSpan alone,
        TimeSpan together,
        CancellationToken cancel
    )
    {
        await people.RunAsync(WarmUp, cancel);
        await output.WriteLineAsync(AbuseNumbers.Headings);
        List<AbuseRound> rounds = [await RoundAsync("none", "nothing", [], alone, cancel)];
        foreach (var attack in attacks)
            rounds.Add(await RoundAsync(attack.Name, attack.Description, [attack], alone, cancel));
        if (together == TimeSpan.Zero)
            return rounds;
        // The load balancer soon blocks an address that does everything. So a clever attacker leaves out what it would notice.
        Attack[] quiet = [.. attacks.Where(a => !a.IsBlockedByBalancer)];
        rounds.Add(await RoundAsync("all-quiet", "all attacks that the load balancer does not block", quiet, together, cancel));
        rounds.Add(await RoundAsync("all", "all attacks", attacks, together, cancel));
        return rounds;
    }

    /// <summary>Each round has a new address, because the limits remember the last one.</summary>
    private async Task<AbuseRound> RoundAsync(
        string name,
        string description,
        IReadOnlyList<Attack> attacks,
        TimeSpan during,
        CancellationToken cancel
    )
    {
        var failedBefore = people.Ledger.Failed.Count;
        await attacker.BeginAsync(target.Url, target.NewAddress(), attacks, content, cancel);
        var (reads, posts) = await people.RunAsync(during, cancel);
        var answers = await attacker.EndAsync(cancel);
        var failures = reads.Failures.ToDictionary();
        if (reads.Overflow > 0)
            failures["not sent"] = reads.Overflow;
        var round = new AbuseRound(
            name,
            description,
            during.TotalSeconds,
            reads.Latency,
            reads.Steps,
            failures,
            posts.Latency,
            people.Ledger.Failed.Count - failedBefore,
            answers,
            attacks is [{ Refusal: { } refusal }] && !answers.ContainsKey(refusal) ? refusal : null
        );
        await output.WriteLineAsync(round.Row());
        return round;
    }
}
