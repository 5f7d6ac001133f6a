using Connect.BoardWeb.Data.Writes;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

public sealed class BatchPaceTests
{
    private static readonly TimeSpan Least = TimeSpan.FromMilliseconds(2),
        Commit = TimeSpan.FromMilliseconds(40);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_write_waits_for_nothing_while_no_batch_is_under_way()
    {
        var pace = new BatchPace(Least, _time);
        Assert.True(pace.CollectAsync().IsCompletedSuccessfully);
        pace.Committed(1, Task.CompletedTask, Commit);
        Assert.True(pace.CollectAsync().IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Behind_another_batch_it_waits_at_least_for_the_setting()
    {
        var (pace, answered) = (new BatchPace(Least, _time), new TaskCompletionSource());
        pace.Committed(1, answered.Task, Commit);
        var collecting = pace.CollectAsync();
        answered.SetResult();
        await EndsAfterAsync(collecting, Least);
    }

    [Fact]
    public async Task A_batch_waits_until_as_many_writers_are_back_as_were_answered()
    {
        var pace = new BatchPace(Least, _time);
        pace.Committed(3, Task.CompletedTask, Commit);
        pace.Arrived();
        var collecting = pace.CollectAsync();
        pace.Arrived();
        _time.Advance(Least);
        Assert.False(collecting.IsCompleted);
        pace.Arrived();
        await collecting.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Writers_who_do_not_come_back_delay_it_by_half_of_the_time_of_their_batch()
    {
        var pace = new BatchPace(Least, _time);
        pace.Committed(3, Task.FromException(new TimeoutException()), Commit);
        await EndsAfterAsync(pace.CollectAsync(), Commit / 2);
    }

    [Fact]
    public async Task A_batch_that_gets_no_copy_delays_the_next_one_only_briefly()
    {
        var pace = new BatchPace(Least, _time);
        pace.Committed(1, new TaskCompletionSource().Task, Commit);
        await EndsAfterAsync(pace.CollectAsync(), BatchPace.MaxWait);
    }

    [Fact]
    public void With_a_setting_of_zero_nothing_waits()
    {
        var pace = new BatchPace(TimeSpan.Zero, _time);
        pace.Committed(3, new TaskCompletionSource().Task, Commit);
        Assert.True(pace.CollectAsync().IsCompletedSuccessfully);
    }

    private async Task EndsAfterAsync(Task collecting, TimeSpan wait)
    {
        _time.Advance(wait - TimeSpan.FromMilliseconds(1));
        Assert.False(collecting.IsCompleted);
        _time.Advance(TimeSpan.FromMilliseconds(1));
        await collecting.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
    }
}
