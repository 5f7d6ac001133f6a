using Connect.LoadTests.Failures.Nemesis.Rights;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Database;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>Breaks a healthy ring once while people post, repairs it, and checks the guarantees.</summary>
public sealed class FaultRound(
    NemesisOptions options,
    FaultContext context,
    NemesisLoad load,
    PastTopics past,
    Boards boards,
    RevokedRights revoked,
    Func<double> now
)
{
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <param name="onLedger">Gets the round's ledger after posting has ended.</param>
    public async Task<FaultResult> RunAsync(int number, FaultKind kind, Fault fault, Action<Ledger> onLedger, CancellationToken cancel)
    {
        var topic = await BoardTopic.CreateAsync(load.Balancer, $"Fault {number}: {kind.Name}", cancel);
        await load.KnownEverywhereAsync(topic.Id, cancel);
        await AnswerCheck.ReadAsync(context.Ring, topic.Id, cancel); // fills caches, which the fault could leave outdated
        var result = new FaultResult
        {
            Number = number,
            Kind = kind.Name,
            Story = fault.Story,
            LoadFrom = now(),
        };
        var (ledger, rights) = (new Ledger(), new RightsLoad(context.Ring, boards, revoked, number));
        context.Round = new(context.Ring, topic.Id, ledger, rights, options.ToConverge);
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var posting = load.RunAsync(topic.Id, ledger, options.Rate, enough.Token);
        var traffic = fault.Blocks is { } blocked
            ? TrafficWatch.RunAsync(context.Ring, blocked, enough.Token)
            : Task.FromResult<TrafficLoss?>(null);
        var watching = revoked.WatchAsync(enough.Token);
        var changing = Task.CompletedTask;
        try
        {
            await Task.WhenAll(Task.Delay(options.RunIn, cancel), rights.BeforeFaultAsync(cancel));
            result.Began = now();
            var since = DateTimeOffset.UtcNow;
            await fault.BeginAsync(context, cancel);
            var held = fault.HoldAsync(context, cancel);
            await DiagnoseAsync(fault, since, cancel);
            changing = rights.DuringFaultAsync(cancel);
            await (fault.AwaitsRights ? Task.WhenAll(held, changing) : held);
            result.Diagnosis = context.Diagnosis;
            result.RepairStarted = now();
            await fault.RepairAsync(context, cancel);
            await WholeAsync(result, cancel);
            result.Whole = now();
            await changing;
            foreach (var violation in await rights.AfterFaultAsync(IsDiskLost(fault), options.ToConverge, cancel))
                context.Violate(violation);
        }
        catch (Exception e)
            when (e
                    is MeasurementException
                        or DatabaseUnavailableException
                        or System.Data.Common.DbException
                        or IOException
                        or HttpRequestException
            )
        {
            context.Violate(e.Message);
        }
        await enough.CancelAsync();
        await Task.WhenAll(posting, watching, changing);
        result.Traffic = await traffic;
        onLedger(ledger);
        Count(result, ledger);
        (result.ByOperator, result.Notes) = (context.ByOperator, context.Notes);
        if (result.Whole is not null)
            await CheckAsync(result, fault, topic, ledger, cancel);
        (result.Revoked, result.Returned) = (rights.Revoked, revoked.TakeViolations());
        result.Violation = string.Join("; ", context.Violations.Concat(result.Returned));
        return result;
    }

    /// <summary>The operator's procedure deletes a disk too.</summary>
    private bool IsDiskLost(Fault fault) => fault.LosesDisk || context.ByOperator;

    /// <summary>Unless a fault is short, it lasts until the ring names it.</summary>
    private async Task DiagnoseAsync(Fault fault, DateTimeOffset since, CancellationToken cancel)
    {
        if (fault.Symptom is { } symptom && (symptom.IsRepairedByDaemon || fault.Hold >= StatusWatch.ShortestFault))
        {
            var found = context.Diagnosis = await StatusWatch.RunAsync(context.Ring, symptom, since, cancel);
            var place = found.InAuditLog ? "audit" : "status";
            context.Note(found.Seconds is null ? $"NOT NAMED: {found.Text}" : $"{place} after {found.Seconds:0.0} s: {found.Text}");
        }
    }

    /// <summary>Waits until the ring is healthy. Processes that ended without being killed are recorded and started again, as a supervisor
    /// does.</summary>
    private async Task WholeAsync(FaultResult result, CancellationToken cancel)
    {
        var deadline = Clock.After(Clock.Now, options.ToHeal);
        while (true)
        {
            foreach (var node in context.Ring.Nodes)
            {
                var dead = FaultContext.Parts.Where(part => node.Process(part) is null).ToArray();
                if (dead.Length == 0)
                    continue;
                // A server can end because of a full disk or a clone.
                result.Died.AddRange(dead.Where(part => part != "mysql").Select(part => $"{part} of {node.Name}"));
                context.Note($"{string.Join(", ", dead)} of {node.Name} ended; started again");
                await context.StartAsync(node.Name, cancel);
            }
            using var daemons = new DaemonApi(context.Ring);
            try
            {
                await daemons.HealthyAsync(CheckTimeout, cancel);
                return;
            }
            catch (MeasurementException e)
            {
                if (Clock.Now > deadline)
                    throw new MeasurementException(
                        $"{options.ToHeal.TotalSeconds:0} s after the repair the ring is not healthy. {e.Message}",
                        e
                    );
            }
        }
    }

    private static void Count(FaultResult result, Ledger ledger)
    {
        result.Acknowledged = ledger.Acknowledged.Count(a => a.Status == 201);
        result.AcknowledgedAlone = ledger.Acknowledged.Count(a => a.Status == 201 && a.Copies == 0);
        result.Pending = ledger.Acknowledged.Count(a => a.Status == 202);
        result.Unknown = ledger.GivenUp.Count;
        result.FailedRequests = ledger.Failed.Count;
        result.Failures = ledger.Failed.GroupBy(f => f.Detail).OrderByDescending(g => g.Count()).ToDictionary(g => g.Key, g => g.Count());
    }

    private async Task CheckAsync(FaultResult result, Fault fault, BoardTopic topic, Ledger ledger, CancellationToken cancel)
    {
        var ring = context.Ring;
        try
        {
            var verdict = await LedgerCheck.RunAsync(ring, topic.Id, ledger, options.ToConverge, cancel);
            var pending = ledger.Acknowledged.Where(a => a.Status == 202).Select(a => a.Token).ToHashSet();
            var forgiven = verdict.Lost.Where(l => IsDiskLost(fault) && pending.Contains(l.Token)).ToArray();
            result.PendingLost = forgiven.Select(f => f.Token).Distinct().Count();
            (result.Lost, result.Doubled) = ([.. verdict.Lost.Except(forgiven)], verdict.Doubled);
            string[] names = [.. ring.Nodes.Select(n => n.Name)];
            result.Diverged = await EqualAsync(async () => CopyCheck.Differences(await CopyCheck.ReadAsync(ring, cancel), names), cancel);
            string[] wrongRows =
            [
                .. new[]
                {
                    result.Lost.Count > 0
                        ? $"{result.Lost.Select(l => l.Token).Distinct().Count()} acknowledged posts are lost on "
                            + $"{string.Join(", ", result.Lost.Select(l => l.Node).Distinct())}"
                        : "",
                    result.Doubled.Count > 0 ? $"{result.Doubled.Count} posts are saved twice" : "",
                    result.Diverged.Count > 0 ? $"copies differ: {string.Join("; ", result.Diverged)}" : "",
                    await past.MissingAsync(ring, cancel),
                }.Where(part => part.Length > 0),
            ];
            Array.ForEach(wrongRows, context.Violate);
            past.Add(topic.Id, await ring.Nodes[0].CountAsync($"post WHERE topic_id = x'{topic.Id:N}'", cancel));
            result.Checked = now();
            if (wrongRows.Length == 0)
                await CheckBoardsAsync(topic, [.. ledger.Acknowledged.Select(a => a.Token).Except(forgiven.Select(f => f.Token))], cancel);
        }
        catch (DatabaseUnavailableException e)
        {
            context.Violate($"The copies could not be compared: {e.Message}");
        }
    }

    /// <param name="tokens">Those of the posts that all servers have.</param>
    private async Task CheckBoardsAsync(BoardTopic topic, string[] tokens, CancellationToken cancel)
    {
        var ring = context.Ring;
        var hidden = EqualAsync(() => ShownPosts.HiddenAsync(ring, topic.Id, tokens, cancel), cancel);
        var answers = EqualAsync(async () => AnswerCheck.Differences(await AnswerCheck.ReadAsync(ring, topic.Id, cancel)), cancel);
        await Task.WhenAll(hidden, answers, revoked.CheckAsync(options.ToConverge, cancel));
        foreach (var violation in await hidden)
            context.Violate(violation);
        if (await answers is [_, ..] differences)
            context.Violate($"the rows are equal, but answers differ: {string.Join("; ", differences)}");
    }

    private async Task<IReadOnlyList<string>> EqualAsync(Func<Task<IReadOnlyList<string>>> compare, CancellationToken cancel)
    {
        IReadOnlyList<string> differences = [];
        await Poll.WithinAsync(options.ToConverge, PollInterval, async () => (differences = await compare()).Count == 0, cancel);
        return differences;
    }
}
