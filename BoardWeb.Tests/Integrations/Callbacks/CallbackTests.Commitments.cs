using System.Net;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Reading.Notifications;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Callbacks;

// What people have committed to, and what goes with a post.
public sealed partial class CallbackTests
{
    private static readonly DateTimeOffset NextMay = new(DateTime.UtcNow.Year + 1, 5, 8, 9, 30, 0, TimeSpan.Zero);

    [Fact]
    public async Task An_event_and_a_poll_go_wherever_their_post_goes()
    {
        const string Place = "Shed *4* <b> [x](/y) @ann";
        var (ann, ben) = (await stage.PersonAsync(), await stage.PersonAsync());
        await stage.CallAsync("PUT mail/notifications", new { enabled = false }, ben);
        var made = await stage.CallAsync(
            "POST channels/general/topics",
            new
            {
                title = "Launch",
                body = $"{ann.Mention} {ben.Mention} Please come\n```",
                @event = new { startsAt = NextMay, place = Place },
                poll = new { question = "Which soup?", choices = (string[])["Pea", "1. Leek"] },
            }
        );
        var (topic, post) = (made.GetProperty("id").GetGuid(), made.GetProperty("postId").GetGuid());
        var mail = await stage.ReceivedAsync(ann, "Please come");
        using var guest = A.Client();
        string[] feeds = ["/feed", "/c/general/feed", $"/t/{topic}/feed"];
        var page = new AngleSharp.Html.Parser.HtmlParser().ParseDocument(await guest.GetStringAsync($"/t/{topic}"));
        List<string> places =
        [
            mail.TextBody!,
            WebUtility.HtmlDecode(mail.HtmlBody!),
            stage.Push.To(ann.Device)[0]["body"],
            page.QuerySelector("meta[property='og:description']")!.GetAttribute("content")!,
            (await A.Service<DigestComposer>().OfAsync(ben.Account, DigestFrequency.Daily, null, default))!.ToLetter("").Items[0].Byline!,
            await ChatTextAsync(),
        ];
        foreach (var feed in feeds)
            places.Add(WebUtility.HtmlDecode(WebUtility.HtmlDecode(await guest.GetStringAsync(feed))));

        Assert.All(places, text => Assert.All(["9:30", Place, "Which soup?", "1. Leek"], part => Assert.Contains(part, text)));
        Assert.DoesNotContain("<b>", mail.HtmlBody);
        await stage.CallAsync($"POST topics/{topic}/posts", new { body = "It stays" });
        await stage.CallAsync($"DELETE posts/{post}");
        foreach (var feed in feeds)
            Assert.DoesNotMatch("Shed|soup", await guest.GetStringAsync(feed));

        async Task<string> ChatTextAsync() =>
            (await A.Service<BoardWeb.Integrations.Webhooks.WebhookPayloads>().OfAsync("topic.created", post, post, default))!
                .Message!
                .Text;
    }

    [Fact]
    public async Task People_who_may_come_hear_of_replies_until_they_withdraw_or_mute_the_topic()
    {
        var (goes, may, left, muted) = (
            await stage.PersonAsync(),
            await stage.PersonAsync(),
            await stage.PersonAsync(),
            await stage.PersonAsync()
        );
        var made = await stage.CallAsync(
            "POST channels/general/topics",
            new
            {
                title = "Walk",
                body = "Come along",
                @event = new { startsAt = NextMay },
            }
        );
        var (topic, answer) = (made.GetProperty("id").GetGuid(), $"posts/{made.GetProperty("postId")}/event/answer");
        await stage.CallAsync($"PUT topics/{topic}/attention", new { level = "normal" }, goes);
        await stage.CallAsync("PUT channels/general/attention", new { level = "mute" }, may);
        await stage.CallAsync($"PUT topics/{topic}/attention", new { level = "mute" }, muted);
        await stage.CallAsync($"POST topics/{topic}/posts", new { body = "Before the answers" });
        foreach (var person in new[] { goes, may, left, muted })
            await stage.CallAsync($"PUT {answer}", new { answer = person == may ? "maybe" : "going" }, person);
        await stage.CallAsync($"DELETE {answer}", null, left);
        Assert.Equal((0, "follow"), await StateAsync(goes, topic));

        await stage.CallAsync($"POST topics/{topic}/posts", new { body = "We meet at the bridge" }, null, stage.Ring.B);

        foreach (var person in new[] { goes, may })
        {
            await stage.ReceivedAsync(person, "We meet at the bridge");
            Assert.Single(stage.Sink.To(person.Address));
            Assert.Equal((1, "follow"), await StateAsync(person, topic));
        }
        Assert.Contains($"{topic}", $"{await stage.CallAsync("GET channels/general/unread", null, may)}", StringComparison.Ordinal);
        var choices = await A.Service<ChannelLevels>().OfAsync(may.Account.Id, default);
        Assert.False(choices.Mutes(topic, choices.Muted.First()));
        Assert.Equal((0, "normal"), await StateAsync(left, topic));
        Assert.Equal((0, "mute"), await StateAsync(muted, topic));
        await stage.CallAsync($"PUT topics/{topic}/attention", new { level = "normal" }, goes);
        await stage.CallAsync($"DELETE {answer}", null, may);
        Assert.Equal((0, "normal"), await StateAsync(goes, topic));
        Assert.Equal((0, "mute"), await StateAsync(may, topic));
    }

    [Fact]
    public async Task Voters_and_the_assignee_hear_of_the_status_and_of_replies_also_after_a_merge()
    {
        var (voter, left, muted, worker) = (
            await stage.PersonAsync(),
            await stage.PersonAsync(),
            await stage.PersonAsync(),
            await stage.PersonAsync()
        );
        await stage.CallAsync(
            "POST channels",
            new
            {
                slug = "wishes",
                title = "Wishes",
                kind = "ideas",
            }
        );
        var (lights, lamps) = (await IdeaAsync("Lights"), await IdeaAsync("Lamps"));
        foreach (var (person, topic) in new[] { (voter, lamps), (left, lights), (muted, lights) })
            await stage.CallAsync($"PUT topics/{topic}/vote", null, person);
        await stage.CallAsync($"DELETE topics/{lights}/vote", null, left);
        await stage.CallAsync($"PUT topics/{lights}/attention", new { level = "mute" }, muted);
        await stage.CallAsync($"POST topics/{lamps}/move", new { to = lights });
        await stage.CallAsync($"PATCH topics/{lights}/idea", new { assignee = worker.Account.Name });
        await stage.ReceivedAsync(worker, "assigned this topic to you");

        await stage.CallAsync($"POST topics/{lights}/posts", new { body = "The cable is here" });
        await stage.ReceivedAsync(worker, "The cable is here");
        await stage.ReceivedAsync(voter, "The cable is here");
        await stage.CallAsync($"PATCH topics/{lights}/idea", new { status = "done" }, worker);

        Assert.EndsWith("Lights", (await stage.ReceivedAsync(voter, "to “Done”")).Subject);
        Assert.Equal(2, stage.Sink.To(voter.Address).Count);
        using var own = A.Client(worker.Token);
        Assert.DoesNotContain($"{voter.Account.Id}", await own.GetStringAsync("/api/v1/account/export"));
        Assert.Equal((0, "normal"), await StateAsync(left, lights));
        Assert.Equal((0, "mute"), await StateAsync(muted, lights));

        async Task<Guid> IdeaAsync(string title) =>
            (await stage.CallAsync("POST channels/wishes/topics", new { title, body = title })).GetProperty("id").GetGuid();
    }

    private async Task<(int Notifications, string? Level)> StateAsync(Called person, Guid topic) =>
        (
            (await stage.CallAsync("GET notifications", null, person)).GetProperty("items").GetArrayLength(),
            (await stage.CallAsync($"GET topics/{topic}/attention", null, person)).GetProperty("level").GetString()
        );
}
