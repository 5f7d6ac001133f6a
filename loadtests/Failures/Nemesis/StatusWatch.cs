using System.Collections.Concurrent;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Ring;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>What the ring said about a fault.</summary>
/// <param name="Seconds">The time until the fault was named; null if it was not named.</param>
/// <param name="Text">The finding that names it. If there is none, all other findings.</param>
/// <param name="Fix">The command that <c>status</c> suggested; empty if there is none.</param>
/// <param name="InAuditLog">The daemon had already repaired the fault, and its audit log names it.</param>
public sealed record Diagnosis(double? Seconds, string Text, string Fix = "", bool InAuditLog = false);

/// <summary>Asks all daemons during a fault, until one of them names it.</summary>
public static class StatusWatch
{
    /// <summary>Shorter faults can end before a daemon notices them. 4 s.</summary>
    public static readonly TimeSpan ShortestFault = TimeSpan.FromSeconds(4);

    /// <summary>Some checks run every 10 s, and some faults begin with the start of a program. 30 s.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>A status takes up to 2 s while a node does not answer.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <param name="since">When the fault began.</param>
    public static async Task<Diagnosis> RunAsync(RingUnderTest ring, Symptom symptom, DateTimeOffset since, CancellationToken cancel)
    {
        using var daemons = new DaemonApi(ring);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        stop.CancelAfter(Limit);
        var began = Clock.Now;
        var others = new ConcurrentDictionary<(string, string), string>();
        Diagnosis? first = null;
        // Each daemon is asked separately, because some do not answer.
        await Task.WhenAll(ring.Nodes.Select(WatchAsync)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return first ?? new(null, others.IsEmpty ? "no findings" : string.Join("; ", others.Values.Order()));

        async Task WatchAsync(RingMember node)
        {
            Diagnosis? found;
            while ((found = await AskAsync(node)) is null)
                await Task.Delay(Interval, stop.Token);
            Interlocked.CompareExchange(ref first, found, null);
            await stop.CancelAsync();
        }

        async Task<Diagnosis?> AskAsync(RingMember node)
        {
            if (await daemons.GetAsync<RingReport>(node, "/v1/status", RequestTimeout, stop.Token) is not { } status)
                return null;
            var seconds = Math.Round(Clock.Milliseconds(began, Clock.Now) / 1000, 2);
            if (symptom.FindIn(status.Problems, status.Warnings) is { } problem)
                return new(seconds, Text(problem), problem.Fix);
            foreach (var other in status.Problems.Concat(status.Warnings))
                others[(other.Node, other.Problem)] = Text(other);
            if (!symptom.IsRepairedByDaemon)
                return null;
            var audit = await daemons.GetAsync<AuditReport>(node, "/v1/audit?limit=20", RequestTimeout, stop.Token);
            return symptom.FindIn(audit?.Items ?? [], since) is { } entry
                ? new(seconds, $"{entry.Node} {entry.Action}: {entry.Evidence}", InAuditLog: true)
                : null;
        }
    }

    private static string Text(RingProblem problem) => $"{problem.Node} {problem.Problem}: {problem.Reason}".Trim();
}
