using Connect.LoadTests.Load;

namespace Connect.LoadTests.Failures.Nemesis.Rights;

/// <summary>The ledger of revoked rights. A revocation does not apply before it arrives, so a right is <i>settled</i> only when all nodes
/// of a healthy ring have refused it. From then on, no node may allow it at any time. Thread-safe.</summary>
/// <param name="allows">As <see cref="Boards.AllowsAsync"/>.</param>
public sealed class RevokedRights(IReadOnlyList<string> nodes, Func<string, Right, CancellationToken, Task<bool?>> allows)
{
    /// <summary>So many of the latest rights are tried during a fault. All are tried after it.</summary>
    private const int Watched = 8;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly List<Right> _open = [];
    private readonly List<Right> _settled = [];
    private readonly List<(Right Right, string What, string Node)> _found = [];

    /// <summary>Must be called when a board has accepted the revocation.</summary>
    public void Add(Right right)
    {
        lock (_gate)
            _open.Add(right);
    }

    /// <summary>A disk was lost, and changes with status 202 may have been on it.</summary>
    public void ForgetPending()
    {
        lock (_gate)
            _open.RemoveAll(right => right.IsPending);
    }

    /// <summary>Tries all rights on all nodes. Their rows must be equal: a node that lacks a grant refuses it too.</summary>
    /// <param name="timeout">The time in which the boards must follow their rows.</param>
    public Task CheckAsync(TimeSpan timeout, CancellationToken cancel)
    {
        Right[] open,
            settled;
        lock (_gate)
        {
            (open, settled) = ([.. _open], [.. _settled]);
            _open.Clear();
        }
        return Task.WhenAll(SettleAsync(open, timeout, cancel), TryAllAsync(settled, areSettled: true, timeout, cancel));
    }

    /// <summary>Adds revoked rights whose grants all nodes have, and waits until these refuse them.</summary>
    public async Task SettleAsync(IReadOnlyList<Right> rights, TimeSpan timeout, CancellationToken cancel)
    {
        await TryAllAsync(rights, areSettled: false, timeout, cancel);
        lock (_gate)
            _settled.AddRange(rights.Where(right => !_found.Exists(found => found.Right == right)));
    }

    /// <summary>Tries the latest settled rights on each node, until it is stopped.</summary>
    public async Task WatchAsync(CancellationToken stop)
    {
        try
        {
            await Task.WhenAll(nodes.Select(WatchOneAsync));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The fault is over.
        }

        async Task WatchOneAsync(string node)
        {
            for (var turn = 0; ; turn++)
            {
                Right? right;
                lock (_gate)
                    right = _settled.Count == 0 ? null : _settled[^(1 + (turn % Math.Min(Watched, _settled.Count)))];
                if (right is not null && await allows(node, right, stop) == true)
                    Report(right, "was in force again during the fault", node);
                await Task.Delay(Interval, stop);
            }
        }
    }

    /// <summary>What was found since the last call. These rights leave the ledger, so that no later fault is blamed for them.</summary>
    public IReadOnlyList<string> TakeViolations()
    {
        lock (_gate)
        {
            string[] texts =
            [
                .. _found
                    .GroupBy(found => $"{found.Right.Name} {found.What}", found => found.Node)
                    .Select(where => $"{where.Key} on {string.Join(", ", where.Distinct().Order())}"),
            ];
            _settled.RemoveAll(right => _found.Exists(found => found.Right == right));
            _found.Clear();
            return texts;
        }
    }

    private Task TryAllAsync(IReadOnlyList<Right> rights, bool areSettled, TimeSpan timeout, CancellationToken cancel)
    {
        return Task.WhenAll(nodes.Select(TryAsync));

        async Task TryAsync(string node)
        {
            // The time begins after the first pass, because a long run has thousands of rights.
            var left = await NotRefusedAsync(node, rights);
            var deadline = Clock.After(Clock.Now, timeout);
            while (left.Count > 0 && Clock.Now < deadline)
            {
                await Task.Delay(Interval, cancel);
                left = await NotRefusedAsync(node, left.Keys);
            }
            foreach (var (right, answer) in left)
                Report(right, answer is null ? "gets no answer" : "is still in force", node);
        }

        async Task<Dictionary<Right, bool?>> NotRefusedAsync(string node, IEnumerable<Right> tried)
        {
            var left = new Dictionary<Right, bool?>();
            foreach (var right in tried)
            {
                var answer = await allows(node, right, cancel);
                if (answer == true && areSettled)
                    Report(right, "has returned", node);
                else if (answer != false)
                    left[right] = answer;
            }
            return left;
        }
    }

    private void Report(Right right, string what, string node)
    {
        lock (_gate)
            _found.Add((right, what, node));
    }
}
