using System.Text.Json.Nodes;
using Connect.BoardWeb.Features.Polls;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>An event or a poll that is added after a removal begins without answers.</summary>
[Trait("Run", "slow")]
public sealed class AddedAnewTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_earlier_wording_shows_its_voters_to_no_further_readers()
    {
        using var mona = await TestAccount.NewAsync(mariaDb, mariaDb.A, "moderator");
        var (topic, post) = await mona.TopicAsync("general", "Tea");
        await mona.CallAsync($"PATCH topics/{topic}", new { audience = "moderators" });
        var choice = (await AskAsync("Ban Ann?"))["poll"]!["choices"]![0]!["id"];
        await mona.CallAsync($"PUT posts/{post}/poll/vote", new { choices = new[] { $"{choice}" } });
        await AskAsync("Tea?");
        await mona.CallAsync($"PATCH topics/{topic}", new { audience = "everybody", allowMoreReaders = true });

        await AskAsync("Ban Ann?");

        Assert.Empty(await mona.ListAsync($"posts/{post}/poll/votes", "name"));

        Task<JsonNode> AskAsync(string question) =>
            mona.CallAsync($"PUT posts/{post}/poll", new PollBody(question, ["Yes", "No"], DiscardVotes: true));
    }

    [Fact]
    public async Task A_rewind_removes_a_poll_that_was_added_after_a_move()
    {
        using var ada = await TestAccount.NewAsync(mariaDb, mariaDb.A, "administrator");
        using var mona = await TestAccount.NewAsync(mariaDb, mariaDb.A, "moderator");
        using var ann = await TestAccount.NewAsync(mariaDb, mariaDb.A);
        var (topic, post) = await ann.TopicAsync("general", "Tea");
        await ada.CallAsync($"POST topics/{topic}/move", new { title = "Moved", channel = "general" });
        var address = $"posts/{(await ada.CallAsync($"GET posts/{post}"))["movedTo"]}/poll";
        await mona.CallAsync($"PUT {address}", new PollBody("Mud?", ["Yes", "No"]));

        await IdeaTests.RewindAsync(ada, mona);

        await ada.RefusedAsync(404, $"GET {address}");
    }

    [Theory]
    [InlineData("MariaDB", "event")]
    [InlineData("MariaDB", "poll")]
    [InlineData("MySQL", "event")]
    [InlineData("MySQL", "poll", Traits = ["Run", "all"])]
    public async Task Only_a_rewind_brings_the_answers_back(string engine, string part)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var ada = await TestAccount.NewAsync(stage, stage.A, "administrator");
        using var mona = await TestAccount.NewAsync(stage, stage.A, "moderator");
        using var ann = await TestAccount.NewAsync(stage, stage.A);
        using var ben = await TestAccount.NewAsync(stage, stage.A);
        var (topic, post) = await ann.TopicAsync("general", "Tea");
        var (answer, first) = (part == "event" ? "answer" : "vote", Plan("Ulm"));
        await ann.CallAsync($"PUT posts/{post}/{part}", first);
        await AnswerAsync(ben);

        await AddAnewAsync(mona, Plan("Bonn"));
        await IdeaTests.RewindAsync(ada, mona);
        Assert.Equal([ben.Name], await NamesAsync());

        await AddAnewAsync(ann, first);
        Assert.Empty((await ben.Browser.GoAsync($"/t/{topic}")).QuerySelectorAll(".poll .own"));
        Assert.Empty(await ben.ListAsync("events?mine=true", "title"));
        await AnswerAsync(ann);
        await ada.CallAsync($"POST topics/{topic}/move", new { title = "Moved", channel = "general" });
        post = (Guid)(await ada.CallAsync($"GET posts/{post}"))["movedTo"]!;
        Assert.Equal([ann.Name], await NamesAsync());
        await AnswerAsync(ben);
        Assert.Equal([ben.Name, ann.Name], await NamesAsync());

        object Plan(string place) =>
            part == "event"
                ? new { startsAt = DateTimeOffset.UtcNow.AddDays(9), place }
                : new { question = "Where?", choices = new[] { place, "Home" } };

        Task<List<string>> NamesAsync() => ada.ListAsync($"posts/{post}/{part}/{answer}s", "name");

        async Task AnswerAsync(TestAccount who)
        {
            var shown = await who.CallAsync($"GET posts/{post}/{part}");
            object body = part == "event" ? new { answer = "going" } : new { choices = new[] { $"{shown["choices"]![1]!["id"]}" } };
            await who.CallAsync($"PUT posts/{post}/{part}/{answer}", body);
        }

        async Task AddAnewAsync(TestAccount who, object plan)
        {
            await who.CallAsync($"DELETE posts/{post}/{part}");
            await who.CallAsync($"PUT posts/{post}/{part}", plan);
            Assert.Empty(await NamesAsync());
        }
    }
}
