using Connect.BoardWeb.Data;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

/// <summary>Many requests need the same result at the same time.</summary>
public sealed class SharedWorkTests
{
    private readonly SharedWork<SequenceKey<int>, string> _work = new();
    private readonly TaskCompletionSource<string> _result = new();
    private int _runs;

    [Fact]
    public async Task Callers_share_work_only_with_the_same_key_and_only_while_it_runs()
    {
        var callers = Enumerable.Range(0, 20).Select(_ => RunAsync([1, 2])).ToList();
        Assert.Equal("other", await _work.RunAsync(new([2, 1]), () => Task.FromResult("other"), default));
        _result.SetResult("shared");
        Assert.All(await Task.WhenAll(callers), text => Assert.Equal("shared", text));
        Assert.Equal(1, _runs);
        await RunAsync([1, 2]);
        Assert.Equal(2, _runs);
    }

    [Fact]
    public async Task The_others_get_the_result_if_the_first_caller_is_cancelled()
    {
        using var leaves = new CancellationTokenSource();
        var (first, second, third) = (RunAsync([1], leaves.Token), RunAsync([1], leaves.Token), RunAsync([1]));
        await leaves.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        _result.SetResult("shared");
        Assert.Equal(("shared", "shared"), (await first, await third));
    }

    [Fact]
    public async Task A_failure_reaches_all_callers_and_is_not_kept()
    {
        var callers = new[] { RunAsync([1]), RunAsync([1]) };
        _result.SetException(new TimeoutException());
        foreach (var caller in callers)
            await Assert.ThrowsAsync<TimeoutException>(() => caller);
        Assert.Equal("again", await _work.RunAsync(new([1]), () => Task.FromResult("again"), default));
    }

    private Task<string> RunAsync(int[] key, CancellationToken cancel = default) =>
        _work.RunAsync(
            new(key),
            () =>
            {
                _runs++;
                return _result.Task;
            },
            cancel
        );
}
