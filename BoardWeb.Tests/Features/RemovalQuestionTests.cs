using System.Text.Json.Nodes;
using Connect.BoardWeb.Features.Polls;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Removing an event or a poll takes the answers of other people with it.</summary>
[Trait("Run", "slow")]
public sealed class RemovalQuestionTests(MariaDbStage mariaDb)
{
    [Theory, InlineData("event", "its 1 answer"), InlineData("poll", "“Ulm?” is removed with all its votes")]
    public async Task A_removal_asks_says_what_is_lost_and_holds_only_for_what_it_has_described(string part, string loss)
    {
        using var ann = await TestAccount.NewAsync(mariaDb, mariaDb.A);
        var (_, post) = await ann.TopicAsync("general", "Tea");
        var address = $"posts/{post}/{part}";
        await AddAsync("Ulm");
        if (part == "event")
            await ann.CallAsync($"PUT {address}/answer", new { answer = "going" });
        await ann.Browser.GoAsync($"/p/{post}/{part}/edit");

        var question = await ann.Browser.SendAsync(part == "event" ? "#state" : "#remove", ("state", "removed"));
        Assert.Contains(loss, question.QuerySelector("#confirm")!.TextContent, StringComparison.Ordinal);
        await ann.CallAsync($"GET {address}");

        await ann.CallAsync($"DELETE {address}");
        await AddAsync("Bonn");
        await ann.Browser.SendAsync("#confirm", ("Confirmed", "true"));
        await ann.CallAsync($"GET {address}");

        await ann.Browser.SendAsync("#confirm", ("Confirmed", "true"));
        await ann.RefusedAsync(404, $"GET {address}");

        Task<JsonNode> AddAsync(string place) =>
            ann.CallAsync(
                $"PUT {address}",
                part == "event" ? new { startsAt = DateTimeOffset.UtcNow.AddDays(9), place } : new PollBody($"{place}?", ["Yes", "No"])
            );
    }
}
