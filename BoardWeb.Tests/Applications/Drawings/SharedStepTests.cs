using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Features.Drawings;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Applications.Drawings;

public sealed class SharedStepTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_single_writer_gets_each_step_without_a_pause()
    {
        var (next, reached) = (0L, new List<long>());
        var steps = new SharedSteps(
            () => ++next,
            step =>
            {
                reached.Add(step);
                return Task.CompletedTask;
            },
            _time
        );
        Assert.True(steps.NextAsync().IsCompletedSuccessfully);
        Assert.True(steps.NextAsync().IsCompletedSuccessfully);
        Assert.Equal([1L, 2L], reached);
    }

    [Fact]
    public async Task Writers_who_come_during_a_step_share_a_later_one_also_if_the_first_fails()
    {
        var (next, reached, first) = (0L, new List<long>(), new TaskCompletionSource());
        var steps = new SharedSteps(
            () => ++next,
            step =>
            {
                reached.Add(step);
                return step == 1 ? first.Task : Task.CompletedTask;
            },
            _time
        );
        var early = steps.NextAsync();
        var late = Task.WhenAll(Enumerable.Range(0, 100).Select(_ => steps.NextAsync()));
        first.SetException(new TimeoutException());
        await Assert.ThrowsAsync<TimeoutException>(() => early);
        Assert.False(late.IsCompleted);
        await Wait.UntilAsync(
            () =>
            {
                _time.Advance(FeedPace.Busy);
                return Task.FromResult(late.IsCompletedSuccessfully);
            },
            "the later step"
        );
        Assert.Equal([1L, 2L], reached);
    }
}
