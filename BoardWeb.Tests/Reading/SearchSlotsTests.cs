using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

public sealed class SearchSlotsTests
{
    [Fact]
    public async Task Long_queries_make_room_after_a_second_and_go_on()
    {
        var time = new FakeTimeProvider();
        using var slots = new SearchSlots(time);
        using var finished = new ManualResetEventSlim();
        var slow = new Task<bool>[SearchSlots.Places];
        for (var i = 0; i < slow.Length; i++)
            slow[i] = slots.RunAsync(() => finished.Wait(Wait.Deadline), default);
        var began = time.GetUtcNow();
        var quick = slots.RunAsync(time.GetUtcNow, default);
        time.Advance(SearchSlots.ShortTime);
        Assert.Equal(began + SearchSlots.ShortTime, await quick);
        Assert.DoesNotContain(slow, query => query.IsCompleted);
        finished.Set();
        Assert.DoesNotContain(false, await Task.WhenAll(slow));
    }
}
