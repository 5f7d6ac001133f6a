using System.Net;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Closing a topic as a duplicate, and the picker that names the original.</summary>
[Trait("Run", "slow")]
public sealed class DuplicateTests(MariaDbStage ring)
{
    [Fact]
    public async Task A_duplicate_is_picked_by_words_without_scripts_and_leaves_the_queue_until_it_is_reopened()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var (slug, word) = (await RemovalTests.ChannelAsync(ada), $"tls{PageTests.Unique()}");
        await ada.CallAsync($"PUT channels/{slug}/kind", new { kind = "support" });
        var (original, _) = await ada.TopicAsync("general", $"<i>Error: -{word} fails");
        var (topic, _) = await sam.TopicAsync(slug, $"Error {word} fails again");
        Assert.True(await IsQueuedAsync());

        await ada.Browser.GoAsync($"/t/{topic}/settings");
        await ada.Browser.FollowAsync("#duplicate a");
        var form = await ada.Browser.SendAsync("#duplicate", ("To", $"error: -{word} fai"));
        var offered = Assert.Single(form.QuerySelectorAll("[name=Picked]")).GetAttribute("value")!;
        var page = await ada.Browser.SendAsync("#duplicate", ("Picked", offered));
        Assert.Equal($"<i>Error: -{word} fails", page.QuerySelector($"#original a[href^='/t/{original}']")!.TextContent);
        Assert.NotNull((await sam.Browser.GoAsync($"/t/{original}")).QuerySelector($"#duplicates a[href^='/t/{topic}']"));
        Assert.Contains("closed your topic as a duplicate", Text(await sam.Browser.GoAsync("/notifications")));
        Assert.Contains((await sam.Browser.GoAsync($"/c/{slug}")).QuerySelectorAll(".badge"), badge => badge.TextContent == "duplicate");
        await sam.RefusedAsync(403, $"POST topics/{topic}/posts", new { body = "Still broken" });
        Assert.False(await IsQueuedAsync());

        await ada.Browser.GoAsync($"/t/{topic}/settings");
        Assert.Null((await ada.Browser.SendAsync("#duplicate form")).QuerySelector("#original"));
        Assert.Null((await sam.Browser.GoAsync($"/t/{original}")).QuerySelector("#duplicates"));
        Assert.Contains("reopened your topic", Text(await sam.Browser.GoAsync("/notifications")));
        Assert.True(await IsQueuedAsync());

        async Task<bool> IsQueuedAsync() =>
            (await ada.Browser.GoAsync($"/c/{slug}/list")).QuerySelector($"main .topics a[href^='/t/{topic}']") is not null;
    }

    [Theory, InlineData("support"), InlineData("ideas")]
    public async Task A_duplicate_is_finished_until_it_is_unlocked_or_gets_another_status(string kind)
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var slug = await RemovalTests.ChannelAsync(ada);
        await ada.CallAsync($"PUT channels/{slug}/kind", new { kind });
        var ((original, _), (topic, _)) = (await ada.TopicAsync(slug, "First"), await ada.TopicAsync(slug, "Again"));
        await ada.CallAsync($"PATCH topics/{topic}/idea", new { status = "planned", assignee = ada.Name });
        await ada.CallAsync($"PUT topics/{topic}/duplicate", new { original });
        await AssertStatusAsync("Declined", isAssigned: false);

        await ada.CallAsync($"PATCH topics/{topic}", new { locked = false });
        Assert.False((bool)(await ada.CallAsync($"GET topics/{topic}/duplicate"))["isDuplicate"]!);
        await AssertStatusAsync("Planned", isAssigned: true);

        await ada.CallAsync($"PUT topics/{topic}/duplicate", new { original });
        await ada.CallAsync($"PATCH topics/{topic}/idea", new { status = "planned" });
        await AssertStatusAsync("Planned", isAssigned: true);

        async Task AssertStatusAsync(string status, bool isAssigned)
        {
            Assert.Contains(status, (await ada.Browser.GoAsync($"/t/{topic}")).QuerySelector(".idea-bar")!.TextContent);
            Assert.Equal(isAssigned, (await ada.ListAsync("assigned", "title")).Contains("Again"));
        }
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Nobody_learns_the_title_of_a_topic_that_has_become_private(bool isOriginal)
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        using var guest = new PlainBrowser(ring.A.Url);
        var word = $"secret{PageTests.Unique()}";
        var ((open, _), (secret, _)) = (await sam.TopicAsync("general", "Tea"), await mona.TopicAsync("general", word));
        var (topic, original) = isOriginal ? (open, secret) : (secret, open);
        Assert.Null((await guest.GoAsync($"/t/{open}")).QuerySelector("#original, #duplicates"));
        await mona.CallAsync($"PUT topics/{topic}/duplicate", new { original });
        await AssertShownAsync(true, guest, sam.Browser);
        await mona.CallAsync($"PATCH topics/{secret}", new { audience = "moderators" });
        await AssertShownAsync(true, mona.Browser);
        await AssertShownAsync(false, guest, sam.Browser);
        Assert.DoesNotContain($"{secret}", $"{await sam.CallAsync($"GET topics/{open}/duplicate")}");
        Assert.Contains($"{secret}", $"{await mona.CallAsync($"GET topics/{open}/duplicate")}");
        Assert.DoesNotContain(word, $"{await sam.CallAsync("GET notifications")}");

        async Task AssertShownAsync(bool isShown, params PlainBrowser[] readers)
        {
            foreach (var reader in readers)
            {
                var page = await reader.GoAsync($"/t/{open}");
                Assert.Equal(isShown || isOriginal, page.QuerySelector("#original, #duplicates") is not null);
                Assert.Equal(isShown, page.QuerySelector("#original, #duplicates")?.InnerHtml.Contains(word) == true);
                foreach (var typed in new[] { word, $"{ring.A.Url}/t/{secret}" })
                    Assert.Equal(isShown, Text(await reader.GoAsync($"/search/suggestions?pick={typed}")).Contains($"\"/t/{secret}\""));
            }
        }
    }

    [Fact]
    public async Task The_original_is_another_readable_topic_that_is_no_duplicate_and_follows_merges()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var (one, _) = await mona.TopicAsync("general", "One");
        var (two, _) = await mona.TopicAsync("general", "Two");
        var (three, _) = await mona.TopicAsync("general", "Three");
        var address = $"topics/{one}/duplicate";
        Assert.Contains("itself", await mona.RefusedAsync(422, $"PUT {address}", new { original = one }));
        foreach (var original in (Guid?[])[null, Guid.CreateVersion7()])
            await mona.RefusedAsync(422, $"PUT {address}", new { original });
        await mona.Browser.GoAsync($"/duplicate/{one}");
        Assert.Contains("No other topic", Text(await mona.Browser.SendAsync("#duplicate", ("To", $"zq{PageTests.Unique()}"))));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, mona.Browser.Status);

        Assert.Equal(2, (await mona.CallAsync($"PUT {address}", new { original = two }))["decided"]!.AsArray().Count);
        Assert.Empty((await mona.CallAsync($"PUT {address}", new { original = two }))["decided"]!.AsArray());
        Assert.Contains("duplicate too", await mona.RefusedAsync(422, $"PUT topics/{two}/duplicate", new { original = one }));
        await mona.CallAsync($"POST topics/{two}/move", new { to = three });
        Assert.Equal(three, (Guid)(await mona.CallAsync($"GET {address}"))["original"]!);

        var lines = (await mona.Browser.GoAsync("/moderation/log")).QuerySelectorAll($".log li:has(a[href='/t/{one}']) input");
        await mona.CallAsync("POST decisions/undo", new { decisions = lines.Select(line => line.GetAttribute("value")) });
        Assert.False((bool)(await mona.CallAsync($"GET {address}"))["isDuplicate"]!);
        Assert.False((bool)(await mona.CallAsync($"GET topics/{one}"))["locked"]!);
        lines = (await mona.Browser.GoAsync("/moderation/log")).QuerySelectorAll($".log li:has(a[href='/t/{one}'])");
        Assert.Single(lines, line => line.TextContent.Contains("no longer a duplicate", StringComparison.Ordinal));
    }

    private static string Text(IHtmlDocument page) => page.Body!.TextContent;
}
