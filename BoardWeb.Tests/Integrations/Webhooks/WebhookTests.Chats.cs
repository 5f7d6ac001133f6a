using System.Text.RegularExpressions;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Webhooks;

// Receivers that are busy, or refuse a message.
public sealed partial class WebhookTests
{
    [Theory, Trait("Run", "slow")]
    [InlineData("slack", 429, "1")]
    [InlineData("mattermost", 429, null)]
    [InlineData("json", 503, "1")]
    public async Task A_busy_receiver_gets_nothing_while_it_wants_to_wait_and_then_all_in_order(string format, int status, string? wait)
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        await HookAsync(stage, receiver.Url, NewTopics, format);
        var written = new TaskCompletionSource();
        receiver.Answer = async (context, _) =>
        {
            await written.Task;
            if (receiver.Deliveries.Count > 3)
                return;
            context.Response.StatusCode = status;
            if (wait is not null)
                context.Response.Headers.RetryAfter = wait;
        };
        await stage.TopicAsync("Number 1");
        await stage.TopicAsync("Number 2");
        written.SetResult();
        await receiver.WaitAsync(5).WithJobAsync("webhooks", stage.A);

        Assert.Equal("11112", string.Concat(receiver.Deliveries.Select(NumberIn)));
        var gaps = receiver.Deliveries.Zip(receiver.Deliveries.Skip(1), (a, b) => (b.At - a.At).TotalSeconds).ToList();
        Assert.True(wait is null || gaps[..3].Min() >= 1, string.Join(", ", gaps));
        Assert.True(format != "slack" || gaps[3] >= 1, string.Join(", ", gaps));
    }

    [Fact, Trait("Run", "slow")]
    public async Task The_next_sender_keeps_the_order_for_a_busy_chat()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        await HookAsync(stage, receiver.Url, NewTopics, "mattermost");
        receiver.Answer = (context, _) =>
        {
            context.Response.Headers.RetryAfter = "3600";
            return Task.FromResult(context.Response.StatusCode = receiver.Deliveries.Count == 1 ? 429 : 200);
        };
        await stage.TopicAsync("Number 1");
        await stage.TopicAsync("Number 2");
        await receiver.WaitAsync(1).WithJobAsync("webhooks", stage.A);
        await CallbackStage.SeeAsync(stage.A, "n2");
        await stage.A.RunJobAsync("webhooks");

        stage.B.Settings.Hooks.RetrySeconds = 2;
        await CallbackStage.SeeAsync(stage.B, "n2");
        await receiver.WaitAsync(3).WithJobAsync("webhooks", stage.B);
        Assert.Equal("112", string.Concat(receiver.Deliveries.Select(NumberIn)));
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_new_URL_ends_the_pause_that_the_old_receiver_has_asked_for()
    {
        await using var busy = await WebhookReceiver.StartAsync();
        await using var other = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        var hook = await HookAsync(stage, busy.Url, NewTopics, "json");
        busy.Answer = (context, _) =>
        {
            context.Response.Headers.RetryAfter = "3600";
            return Task.FromResult(context.Response.StatusCode = 503);
        };
        await stage.TopicAsync("Number 1");
        await busy.WaitAsync(1).WithJobAsync("webhooks", stage.A);

        await CallAsync(stage, $"PATCH hooks/{hook}", new { url = other.Url });
        await other.WaitAsync(1).WithJobAsync("webhooks", stage.A);
        Assert.Equal("1", NumberIn(Assert.Single(other.Deliveries)));
    }

    [Theory, Trait("Run", "slow")]
    [InlineData("slack", @"\AThe receiver answered with HTTP status 404: no_service x+…\z")]
    [InlineData("json", @"\AThe receiver answered with HTTP status 404\.\z")]
    public async Task A_failed_delivery_shows_the_reason_of_a_chat(string format, string note)
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        receiver.Answer = (context, _) =>
        {
            context.Response.StatusCode = 404;
            return context.Response.WriteAsync("no_service ".PadRight(100_000, 'x'), context.RequestAborted);
        };
        var hook = await HookAsync(stage, receiver.Url, NewTopics, format);
        await CallAsync(stage, $"POST hooks/{hook}/test");
        using var admin = stage.Admin();
        Assert.Matches(note, Assert.Single(await DeliveriesAsync(admin, hook)).GetProperty("note").GetString());
    }

    [Theory]
    [InlineData("30", 30.0)]
    [InlineData("1.5", 1.5)]
    [InlineData("Thu, 01 Jan 1970 00:02:00 GMT", 120.0)]
    [InlineData("-1", 0.0)]
    [InlineData("99999999999", 21_600.0)]
    [InlineData("NaN", null)]
    public void A_receiver_can_ask_for_a_pause_of_at_most_six_hours(string header, double? seconds)
    {
        using var answer = new HttpResponseMessage();
        answer.Headers.TryAddWithoutValidation("Retry-After", header);
        Assert.Equal(seconds, WebhookRules.WaitIn(answer.Headers, DateTimeOffset.UnixEpoch)?.TotalSeconds);
    }

    private static string NumberIn(Delivery delivery) => Number().Match(delivery.Body).Value;

    [GeneratedRegex(@"(?<=Number )\d")]
    private static partial Regex Number();
}
