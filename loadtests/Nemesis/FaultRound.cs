using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Database;

namespace Connect.LoadTests.Nemesis;

/// <summary>Breaks a healthy ring once while people post, repairs it, and checks the guarantees.</summary>
public sealed class FaultRound(NemesisOptions options, FaultContext context, NemesisLoad load, PastTopics past, Func<double> now)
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
        var ledger = new Ledger();
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var posting = load.RunAsync(topic.Id, ledger, options.Rate, enough.Token);
        var traffic = fault.Blocks is { } blocked
            ? TrafficWatch.RunAsync(context.Ring, blocked, enough.Token)
            : Task.FromResult<TrafficLoss?>(null);
        try
        {
            await Task.Delay(options.RunIn, cancel);
            result.Began = now();
            await BreakAsync(fault, cancel);
            result.Diagnosis = context.Diagnosis;
            result.RepairStarted = now();
            await fault.RepairAsync(context, cancel);
            await WholeAsync(result, cancel);
            result.Whole = now();
        }
        catch (Exception e)
            when (e is MeasurementException or DatabaseUnavailableException or System.Data.Common.DbException or IOException)
        {
            result.Violation = e.Message;
        }
        await enough.CancelAsync();
        await posting;
        result.Traffic = await traffic;
        onLedger(ledger);
        Count(result, ledger);
        (result.ByOperator, result.Notes) = (context.ByOperator, context.Notes);
        if (result.Violation.Length == 0)
            await CheckAsync(result, fault, topic, ledger, cancel);
        return result;
    }

    /// <summary>Begins the fault and waits until its time is over. Unless it is short, it also lasts until the ring names it.</summary>
    private async Task BreakAsync(Fault fault, CancellationToken cancel)
    {
        var since = DateTimeOffset.UtcNow;
        await fault.BeginAsync(context, cancel);
        var held = fault.HoldAsync(context, cancel);
        if (fault.Symptom is { } symptom && (symptom.IsRepairedByDaemon || fault.Hold >= StatusWatch.ShortestFault))
        {
            var found = context.Diagnosis = await StatusWatch.RunAsync(context.Ring, symptom, since, cancel);
            var place = found.InAuditLog ? "audit" : "status";
            context.Note(found.Seconds is null ? $"NOT NAMED: {found.Text}" : $"{place} after {found.Seconds:0.0} s: {found.Text}");
        }
        await held;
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
            // The operator's procedure deletes a disk too.
            var forgiven = verdict.Lost.Where(l => (fault.LosesDisk || result.ByOperator) && pending.Contains(l.Token)).ToArray();
            result.PendingLost = forgiven.Select(f => f.Token).Distinct().Count();
            (result.Lost, result.Doubled) = ([.. verdict.Lost.Except(forgiven)], verdict.Doubled);
            string[] names = [.. ring.Nodes.Select(n => n.Name)];
            result.Diverged = await EqualAsync(async () => CopyCheck.Differences(await CopyCheck.ReadAsync(ring, cancel), names), cancel);
            var gone = await past.MissingAsync(ring, cancel);
            result.Violation = string.Join(
                "; ",
                new[]
                {
                    result.Lost.Count > 0
                        ? $"{result.Lost.Select(l => l.Token).Distinct().Count()} acknowledged posts are lost on "
                            + $"{string.Join(", ", result.Lost.Select(l => l.Node).Distinct())}"
                        : "",
                    result.Doubled.Count > 0 ? $"{result.Doubled.Count} posts are saved twice" : "",
                    result.Diverged.Count > 0 ? $"copies differ: {string.Join("; ", result.Diverged)}" : "",
                    gone,
                }.Where(part => part.Length > 0)
            );
            past.Add(topic.Id, await PastTopics.CountAsync(ring.Nodes[0], topic.Id, cancel));
            result.Checked = now();
            if (result.Violation.Length > 0)
                return;
            var answers = await EqualAsync(
                async () => AnswerCheck.Differences(await AnswerCheck.ReadAsync(ring, topic.Id, cancel)),
                cancel
            );
            if (answers.Count > 0)
                result.Violation = $"the rows are equal, but answers differ: {string.Join("; ", answers)}";
        }
        catch (DatabaseUnavailableException e)
        {
            result.Violation = $"The copies could not be compared: {e.Message}";
        }
    }

    private async Task<IReadOnlyList<string>> EqualAsync(Func<Task<IReadOnlyList<string>>> compare, CancellationToken cancel)
    {
        var deadline = Clock.After(Clock.Now, options.ToConverge);
        while (true)
        {
            var differences = await compare();
            if (differences.Count == 0 || Clock.Now > deadline)
                return differences;
            await Task.Delay(PollInterval, cancel);
        }
    }
}
