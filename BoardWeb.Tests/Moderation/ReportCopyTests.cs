using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Publishing.Erasing;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Tables;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>A report holds what was reported, until it is decided.</summary>
[Trait("Run", "slow")]
public sealed class ReportCopyTests(MariaDbStage ring)
{
    [Fact]
    public async Task The_copy_outlasts_rewording_and_the_closing_of_the_account_and_ends_with_the_decision()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.B, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var (word, tag) = (PageTests.Unique(), $"t{Guid.NewGuid():N}");
        var (topic, post) = await sam.TopicAsync("general", $"Threat {word}");
        await sam.CallAsync($"PUT posts/{post}/poll", new { question = $"Who {word}?", choices = (string[])["You", "Me"] });
        await sam.CallAsync($"PUT topics/{topic}/tags", new { tags = new[] { tag } });
        await ring.StepAsync();
        var report = (await ada.CallAsync($"POST posts/{post}/reports", new { reason = $"Afraid {word}" }))["id"];
        await sam.CallAsync($"PUT posts/{post}/poll", new { question = "Tea?", choices = (string[])["You", "Me"] });
        await ada.CallAsync($"POST accounts/{sam.Id}/close", new { name = sam.Name, posts = "erased" });
        var stored = new StoredWords(ring);
        Assert.All(await stored.EraseAndFindAsync(word), found => Assert.StartsWith("report_copy.", found.Column));

        string[] kept = [sam.Name, $"About Threat {word}", $"Who {word}?", tag, $"Afraid {word}"];
        var (page, list) = (await ada.Browser.GoAsync("/moderation"), await ada.Api.GetStringAsync("/api/v1/reports"));
        Assert.All(kept, text => Assert.Contains(text, page.Body!.TextContent));
        Assert.All(kept, text => Assert.Contains(text, list));
        Assert.DoesNotContain(word, await ada.Api.GetStringAsync("/api/v1/export"));
        Assert.DoesNotContain(word, await ada.Api.GetStringAsync("/api/v1/account/export"));

        await ada.CallAsync($"POST reports/{report}/handled", new { });
        Assert.Empty(await stored.EraseAndFindAsync(word));
    }

    [Theory, Trait("Run", "all")]
    [InlineData("PATCH topics/{0}")]
    [InlineData("DELETE posts/{1}")]
    [InlineData("POST posts/{1}/erase")]
    public async Task A_decision_on_the_post_or_its_topic_closes_the_report_also_after_a_move(string call)
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var (word, from, topic) = (PageTests.Unique(), await ring.TopicAsync(), await ring.TopicAsync());
        var post = await sam.ReplyAsync(from, word);
        await ada.CallAsync($"POST posts/{post}/reports", new { reason = "Spam" });
        await ada.CallAsync($"POST topics/{from}/move", new { posts = new[] { post }, to = topic });
        var moved = $"{(await ada.CallAsync($"GET posts/{post}"))["movedTo"]}";
        Assert.Contains(word, await ada.Api.GetStringAsync("/api/v1/reports"));

        object? body = call.Split(' ')[0] switch
        {
            "PATCH" => new { hidden = true },
            "POST" => new { reason = "Because" },
            _ => null,
        };
        await ada.CallAsync(call.Replace("{0}", $"{topic}").Replace("{1}", moved), body);
        Assert.DoesNotContain(moved, await ada.ListAsync("reports", "post"));
        Assert.DoesNotContain(await new StoredWords(ring).EraseAndFindAsync(word), found => found.Column == "report_copy.body");
    }

    [Fact, Trait("Run", "all")]
    public async Task A_copy_is_not_shown_after_ninety_days_and_is_erased()
    {
        var (copies, word) = (ring.A.Service<ReportCopies>(), PageTests.Unique());
        var report = Guid.CreateVersion7(DateTimeOffset.UtcNow.AddDays(-91));
        await ring
            .A.Service<WriteBatcher>()
            .WriteAsync(new(next => [ReportCopies.Row(next(), report, next(), next(), new("Sam", "Tea", word, "", "Spam"))]));
        Assert.Empty(await copies.OfAsync([report], default));
        await copies.EndLeftAsync(default);
        Assert.Empty(await new StoredWords(ring).EraseAndFindAsync(word));
    }
}
