using System.Collections.Concurrent;
using Connect.LoadTests.Failures.Nemesis.Rights;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class RevokedRightsTests
{
    private static readonly Right Token = new("the token", "tokens", "secret") { Revocation = new(HttpMethod.Delete, ""), Deletion = "" };

    /// <summary>The next answers of each node. After them, it refuses.</summary>
    private readonly Dictionary<string, ConcurrentQueue<bool?>> _answers = new() { ["n1"] = new(), ["n2"] = new() };
    private readonly RevokedRights _ledger;

    public RevokedRightsTests() =>
        _ledger = new(["n1", "n2"], (node, _, _) => Task.FromResult(_answers[node].TryDequeue(out var answer) ? answer : false));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact, Trait("Run", "slow")]
    public async Task A_revocation_may_arrive_late()
    {
        _ledger.Add(Token);
        _answers["n2"].Enqueue(true);
        await _ledger.CheckAsync(TimeSpan.FromMinutes(2), Cancel);
        Assert.Empty(_answers["n2"]);
        Assert.Empty(_ledger.TakeViolations());
    }

    [Theory]
    [InlineData(true, "the token is still in force on n2")]
    [InlineData(null, "the token gets no answer on n2")]
    public async Task A_node_that_does_not_refuse_in_time_is_named(bool? answer, string violation)
    {
        _ledger.Add(Token);
        _answers["n2"].Enqueue(answer);
        Assert.Equal([violation], await CheckAsync());
    }

    [Fact]
    public async Task A_right_that_all_nodes_have_refused_must_not_return_even_once_and_is_reported_once()
    {
        _ledger.Add(Token);
        Assert.Empty(await CheckAsync());
        AllAllowOnce();
        await _ledger.CheckAsync(TimeSpan.FromMinutes(2), Cancel);
        Assert.Equal(["the token has returned on n1, n2"], _ledger.TakeViolations());
        AllAllowOnce();
        Assert.Empty(await CheckAsync());
    }

    [Fact]
    public async Task During_a_fault_only_rights_that_all_nodes_have_refused_are_watched()
    {
        _ledger.Add(Token);
        Assert.Empty(await CheckAsync());
        _ledger.Add(Token with { Name = "a token whose revocation is on its way" });
        _answers["n1"].Enqueue(true);
        _answers["n2"].Enqueue(null);
        using var stop = new CancellationTokenSource();
        var watching = _ledger.WatchAsync(stop.Token);
        await Eventually.IsTrueAsync(() => _answers.Values.All(left => left.IsEmpty));
        await stop.CancelAsync();
        await watching;
        Assert.Equal(["the token was in force again during the fault on n1"], _ledger.TakeViolations());
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task Only_a_revocation_with_status_202_may_be_lost_with_a_disk(bool isPending, int violations)
    {
        _ledger.Add(Token with { IsPending = isPending });
        _ledger.ForgetPending();
        AllAllowOnce();
        Assert.Equal(violations, (await CheckAsync()).Count);
    }

    private void AllAllowOnce()
    {
        foreach (var next in _answers.Values)
            next.Enqueue(true);
    }

    private async Task<IReadOnlyList<string>> CheckAsync()
    {
        await _ledger.CheckAsync(TimeSpan.Zero, Cancel);
        return _ledger.TakeViolations();
    }
}
