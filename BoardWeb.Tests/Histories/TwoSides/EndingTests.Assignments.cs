using Connect.BoardWeb.Features.Ideas;
using Xunit;

namespace Connect.BoardWeb.Tests.Histories.TwoSides;

public sealed partial class EndingTests
{
    [Theory]
    [InlineData("nobody", true)]
    [InlineData("another", true)]
    [InlineData("finished", true)]
    [InlineData("duplicate", true)]
    [InlineData("moved", true)]
    [InlineData("kind", true)]
    [InlineData("hidden", false)]
    [InlineData("deleted", false)]
    public async Task A_muted_assignee_hears_once_that_the_assignment_has_ended(string way, bool hasTitle)
    {
        var channel = await SupportAsync();
        var topic = await RequestAsync(channel);
        await A.CallAsync($"PUT topics/{topic}/attention", new { level = "mute" }, _guest);
        var post = (await A.CallAsync($"GET topics/{topic}/posts"))["items"]![0]!["id"];
        await (
            way switch
            {
                "nobody" => A.CallAsync($"PATCH topics/{topic}/idea", new { assignee = "" }),
                "another" => A.CallAsync($"PATCH topics/{topic}/idea", new { assignee = _host.Reader.Name }),
                "finished" => A.CallAsync($"PATCH topics/{topic}/idea", new { status = "declined" }),
                "duplicate" => A.CallAsync($"PUT topics/{topic}/duplicate", new { original = await OtherAsync() }),
                "moved" => A.CallAsync($"PATCH topics/{topic}", new { channel = "general" }),
                "kind" => A.CallAsync($"PUT channels/{channel}/kind", new { kind = "" }),
                "hidden" => A.CallAsync($"PATCH topics/{topic}", new { hidden = true }),
                _ => A.CallAsync($"DELETE posts/{post}", who: _host),
            }
        );

        Assert.Equal(["assign-off"], KindsOf(await NewsAsync()));
        Assert.Equal([$"{(hasTitle ? Title : "A topic")} | Your assignment to a topic has ended"], await MailsAsync());
        Assert.Equal(hasTitle ? $"/t/{topic}" : "/assigned", await AddressAsync());

        async Task<Guid> OtherAsync() =>
            (Guid)(await A.CallAsync($"POST channels/{channel}/topics", new { title = "Earlier", body = NewName() }))["id"]!;
    }

    [Fact]
    public async Task After_a_merge_a_muted_assignee_is_led_to_the_remaining_topic_while_they_can_read_it()
    {
        var (topic, into) = (await RequestAsync(await SupportAsync()), await A.TopicAsync());
        await A.CallAsync($"PUT topics/{topic}/attention", new { level = "mute" }, _guest);
        await A.CallAsync($"PATCH topics/{into}", new { title = "Races" });
        await A.MoveAsync(topic, into);

        Assert.Equal(["assign-off"], KindsOf(await NewsAsync()));
        Assert.Equal(["Races | Your assignment to a topic has ended"], await MailsAsync());
        Assert.Equal($"/t/{into}", await AddressAsync());

        await A.CallAsync($"PATCH topics/{into}", new { channel = Sides.Staff });

        Assert.Equal(["assign-off"], KindsOf(await NewsAsync()));
        Assert.Equal(["A topic | Your assignment to a topic has ended"], await MailsAsync());
        Assert.Equal("/assigned", await AddressAsync());
    }

    [Fact]
    public async Task An_assignee_hears_of_an_undone_ending_but_not_twice_of_anything()
    {
        var topic = await RequestAsync(await SupportAsync());
        var address = $"PATCH topics/{topic}/idea";
        await A.CallAsync($"PATCH topics/{topic}", new { hidden = true });
        Assert.Equal(["assign-off"], KindsOf(await NewsAsync()));
        await A.CallAsync($"PATCH topics/{topic}", new { hidden = false });
        Assert.Equal(["assign-on", "assign-off"], KindsOf(await NewsAsync()));
        await A.CallAsync(address, new { assignee = "" });
        string[] told = ["assign-off", "assign-on", "assign-off"];
        Assert.Equal(told, KindsOf(await NewsAsync()));

        // These two decisions have notifications of their own.
        await A.CallAsync(address, new { assignee = _guest.Reader.Name });
        Assert.Equal(told, KindsOf(await NewsAsync()));
        await A.CallAsync(address, new { status = "done" });
        Assert.Equal(told, KindsOf(await NewsAsync()));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_assignee_hears_nothing_of_spam_or_of_a_closed_place(bool isSpam)
    {
        var topic = await RequestAsync(await SupportAsync());
        if (isSpam)
            await A.CallAsync("POST decisions", new { action = "remove-authors", ids = (Guid[])[topic] });
        else
            await A.CallAsync($"PATCH topics/{topic}", new { channel = Sides.Staff });

        Assert.Empty(await NewsAsync());
    }

    [Fact]
    public async Task The_job_leaves_out_the_assignments_that_ended_long_ago()
    {
        var channel = await SupportAsync();
        Guid[] topics = [await RequestAsync(channel), await RequestAsync(channel), await RequestAsync(channel)];
        await A.CallAsync($"PATCH topics/{topics[1]}/idea", new { status = "done" });
        await A.CallAsync($"PATCH topics/{topics[2]}/idea", new { assignee = "" });
        await A.Board.StepAsync();
        var (ideas, now) = (A.Board.Node.Service<IdeaDirectory>(), timed.Clock.GetUtcNow());

        Assert.Equal(topics, topics.Intersect(ideas.AssignedSince(now.AddDays(-1))));
        Assert.Equal([topics[0]], topics.Intersect(ideas.AssignedSince(now.AddDays(1))));
    }

    private async Task<string> SupportAsync()
    {
        var slug = NewName();
        await A.CallAsync(
            "POST channels",
            new
            {
                slug,
                title = slug,
                kind = "support",
            }
        );
        return slug;
    }

    /// <summary>A topic of the host that is assigned to the guest.</summary>
    private async Task<Guid> RequestAsync(string channel)
    {
        var topic = (Guid)(await A.CallAsync($"POST channels/{channel}/topics", new { title = Title, body = NewName() }, _host))["id"]!;
        await A.CallAsync($"PATCH topics/{topic}/idea", new { assignee = _guest.Reader.Name });
        return topic;
    }
}
