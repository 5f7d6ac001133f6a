using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Setting timers. <c>TimedSidesTests</c> lets them fire.</summary>
[Trait("Run", "slow")]
public sealed class TimerTests(MariaDbStage ring)
{
    [Fact]
    public async Task A_moderator_sets_a_timer_that_readers_see_and_that_a_rewind_removes()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var (topic, _) = await ada.TopicAsync("general", "Tea");
        var year = DateTime.UtcNow.Year + 2;
        await mona.Browser.GoAsync($"/timers/{topic}");
        foreach (var (at, days, fault) in new[] { ("soon", "", "Enter a time"), ("2020-01-01", "", "future"), ("", "many", "0 to 365") })
            Assert.Contains(
                fault,
                (await mona.Browser.SendAsync("#timers", ("lockAt", at), ("Days", days))).QuerySelector("[role=alert]")!.TextContent
            );

        await mona.Browser.SendAsync("#timers", ("lockAt", $"{year}-07-01T18:00"), ("lockOffset", "120"), ("Days", "3"));
        var shown = (await ada.Browser.GoAsync($"/t/{topic}")).QuerySelector("#timers time")!;
        Assert.Equal($"{year}-07-01T16:00:00.000Z", shown.GetAttribute("datetime"));

        await ada.Browser.GoAsync($"/admin/rewind?person={mona.Id}&since=2020-01-01T00:00");
        await ada.Browser.SendAsync("#rewind");
        Assert.All((await ada.CallAsync($"GET topics/{topic}/timers")).AsObject(), timer => Assert.Null(timer.Value));
    }
}
