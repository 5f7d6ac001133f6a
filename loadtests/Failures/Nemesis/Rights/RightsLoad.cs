using System.Data.Common;
using System.Net;
using Connect.LoadTests.Ring;
using Connect.Node.Database;

namespace Connect.LoadTests.Failures.Nemesis.Rights;

/// <summary>Grants rights through every node before, during and after one fault. Each is revoked through another node, after it was seen in
/// force there. A change that fails is not repeated, and nothing is expected of its right.</summary>
/// <param name="number">The number of the fault. It decides which node grants and revokes what.</param>
public sealed class RightsLoad(RingUnderTest ring, Boards boards, RevokedRights ledger, int number)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private List<Granted> _granted = [];
    private int _sets;
    private int _revoked;

    /// <summary>The number of revocations that were accepted.</summary>
    public int Revoked => _revoked;

    public async Task BeforeFaultAsync(CancellationToken cancel) => _granted = await GrantAsync(cancel);

    /// <summary>Revokes what has reached its other node, and grants more.</summary>
    public async Task DuringFaultAsync(CancellationToken cancel)
    {
        var granting = GrantAsync(cancel);
        var left = await Task.WhenAll(_granted.Select(TryAsync));
        _granted = [.. left.OfType<Granted>(), .. await granting];

        async Task<Granted?> TryAsync(Granted one)
        {
            if (await AllowsAsync(one, cancel) != true)
                return one;
            await RevokeAsync(one, cancel);
            return null;
        }
    }

    /// <summary>Grants once more in the healthy ring, and revokes everything.</summary>
    /// <param name="timeout">The time in which a grant must reach the other node.</param>
    /// <returns>The violations.</returns>
    public async Task<IReadOnlyList<string>> AfterFaultAsync(bool isDiskLost, TimeSpan timeout, CancellationToken cancel)
    {
        if (isDiskLost)
        {
            _granted.RemoveAll(one => one.Right.IsPending);
            ledger.ForgetPending();
        }
        _granted.AddRange(await GrantAsync(cancel));
        return [.. (await Task.WhenAll(_granted.Select(FinishAsync))).OfType<string>()];

        async Task<string?> FinishAsync(Granted one)
        {
            bool? answer = null;
            if (!await Poll.WithinAsync(timeout, Interval, async () => (answer = await AllowsAsync(one, cancel)) == true, cancel))
                return $"{one.Right.Name} was granted, but {(answer is null ? "cannot be checked" : "is not in force")} on {one.Revoker}";
            return await RevokeAsync(one, cancel) is { StatusCode: < HttpStatusCode.InternalServerError } refusal
                ? $"{one.Right.Name} cannot be revoked: {refusal.Message}"
                : null;
        }
    }

    /// <summary>Grants a right of each kind, writes a post, and waits until all nodes allow them.</summary>
    /// <exception cref="HttpRequestException">The node has failed.</exception>
    /// <exception cref="MeasurementException">They did not arrive.</exception>
    public async Task<Right[]> GrantEverywhereAsync(string node, Guid topic, CancellationToken cancel)
    {
        var grants = new Grants(ring, boards, node);
        var rights = await Task.WhenAll(grants.Kinds.Select(grant => grant(cancel)).Append(grants.SpamAsync(topic, cancel)));
        foreach (var right in rights)
        foreach (var name in ring.Nodes.Select(n => n.Name))
            await Poll.UntilAsync($"{name} allows {right.Name}", async () => await boards.AllowsAsync(name, right, cancel) == true, cancel);
        return rights;
    }

    /// <summary>Adds the results of <see cref="GrantEverywhereAsync"/> to the ledger after their rows were deleted.</summary>
    /// <inheritdoc cref="RevokedRights.CheckAsync" path="/param"/>
    public Task DeletedAsync(Right[] rights, TimeSpan timeout, CancellationToken cancel)
    {
        Interlocked.Add(ref _revoked, rights.Length);
        return ledger.SettleAsync(rights, timeout, cancel);
    }

    private Task<bool?> AllowsAsync(Granted one, CancellationToken cancel) => boards.AllowsAsync(one.Revoker, one.Right, cancel);

    /// <summary>One right through each node.</summary>
    private async Task<List<Granted>> GrantAsync(CancellationToken cancel)
    {
        var (nodes, turn) = (ring.Nodes, number + _sets++);
        var distance = 1 + (number % Math.Max(1, nodes.Count - 1));
        return [.. (await Task.WhenAll(Enumerable.Range(0, nodes.Count).Select(TryAsync))).OfType<Granted>()];

        async Task<Granted?> TryAsync(int at)
        {
            var kinds = new Grants(ring, boards, nodes[at].Name).Kinds;
            try
            {
                return new(await kinds[(at + turn) % kinds.Count](cancel), nodes[(at + distance) % nodes.Count].Name);
            }
            catch (Exception e) when (e is HttpRequestException or DatabaseUnavailableException or DbException)
            {
                return null;
            }
        }
    }

    /// <returns>The failure, or null.</returns>
    private async Task<HttpRequestException?> RevokeAsync(Granted one, CancellationToken cancel)
    {
        var (right, node) = one;
        try
        {
            var (_, isPending) = await boards.ChangeAsync(node, right.Revocation, cancel);
            ledger.Add(right with { Name = $"{right.Name}, revoked on {node},", IsPending = right.IsPending || isPending });
            Interlocked.Increment(ref _revoked);
            return null;
        }
        catch (HttpRequestException e)
        {
            return e;
        }
    }

    private sealed record Granted(Right Right, string Revoker);
}
