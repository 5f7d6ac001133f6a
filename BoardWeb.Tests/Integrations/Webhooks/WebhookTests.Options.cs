using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Webhooks;

// Limits, chat formats, and the events of features.
public sealed partial class WebhookTests
{
    private static readonly string[] NewTopics = ["topic.created"],
        General = ["general"];

    [Fact, Trait("Run", "slow")]
    public async Task A_limited_webhook_gets_only_its_channels_with_their_subchannels_and_follows_a_renamed_tag()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        var parent = await ChannelAsync(stage);
        var (child, tag) = (await ChannelAsync(stage, parent), $"tag{PageTests.Unique()}");
        await HookAsync(stage, $"{receiver.Url}/channel", NewTopics, channels: [parent]);
        await HookAsync(stage, $"{receiver.Url}/both", NewTopics, channels: [child], tags: ["unused", tag]);
        var hook = await HookAsync(stage, $"{receiver.Url}/tag", NewTopics, tags: [tag.ToUpperInvariant()]);

        await TopicAsync(stage, "general", "Neither");
        await TopicAsync(stage, child, "Below");
        await TopicAsync(stage, "general", "Tagged", tag);
        await CallAsync(stage, $"PATCH tags/{tag}", new { name = $"new{tag}" });
        await TopicAsync(stage, child, "Both", $"new{tag}");
        await receiver.WaitAsync(5).WithJobAsync("webhooks", stage.A);

        Assert.Equal(
            ["/both Both", "/channel Below", "/channel Both", "/tag Both", "/tag Tagged"],
            receiver.Deliveries.Select(d => $"{d.Path} {TitleIn(d)}").Order()
        );
        Assert.Equal($"new{tag}", (await CallAsync(stage, $"GET hooks/{hook}")).GetProperty("tags")[0].GetString());
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_retry_is_not_sent_when_its_topic_has_left_the_channel()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        var channel = await ChannelAsync(stage);
        var hook = await HookAsync(stage, receiver.Url, NewTopics, channels: General);
        receiver.Answer = async (context, delivery) =>
        {
            await CallAsync(stage, $"PATCH topics/{Guid.Parse(delivery.Id)}", new { channel });
            context.Response.StatusCode = 429;
        };
        await stage.TopicAsync("Leaves");
        using var admin = stage.Admin();
        await stage.RunJobUntilAsync("webhooks", async () => (await DeliveriesAsync(admin, hook)).Count >= 2, "the retry is decided");
        Assert.Single(receiver.Deliveries);
    }

    [Fact, Trait("Run", "slow")]
    public async Task No_other_change_ends_a_limit_and_wrong_limits_are_refused_with_their_cause()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        var channel = await ChannelAsync(stage);
        var hook = await HookAsync(stage, receiver.Url, NewTopics, "slack", [channel], ["green tea"]);
        await CallAsync(stage, $"PATCH channels/{channel}", new { audience = "moderators" });
        await CallAsync(stage, $"POST hooks/{hook}/secret");
        await CallAsync(stage, $"PATCH hooks/{hook}", new { on = false, events = All[..1] });
        using var browser = await AdministratorAsync(stage);
        await browser.GoAsync($"/hooks/{hook}");
        var page = await browser.SendAsync("#change", ("On", "true"));
        Assert.Contains($"Slack · post.created · /c/{channel} · #green-tea", page.Body!.TextContent);
        Assert.Contains("!", (await browser.SendAsync("#change", ("Tags", "tea!"))).QuerySelector("[data-valmsg-for=Tags]")!.TextContent);
        page = await browser.SendAsync("#change", ("Tags", ""), ("Format", "discord"), ("Channels", "general"));
        Assert.Contains("Discord · post.created · /c/general", page.Body!.TextContent);
        Assert.DoesNotContain("green-tea", page.Body.TextContent);

        using var admin = stage.Admin();
        (object, string)[] wrong =
        [
            (new { channels = new[] { channel } }, "No public channel"),
            (new { channels = new string?[1] }, "No public channel"),
            (new { tags = Enumerable.Range(0, 51).Select(i => $"t{i}") }, "at most 50"),
            (new { format = "irc" }, "mattermost"),
            (new { url = $"{receiver.Url}/".PadRight(500, 'x') }, "467"),
        ];
        foreach (var (body, cause) in wrong)
        {
            var answer = await admin.PatchAsJsonAsync($"/api/v1/hooks/{hook}", body);
            Assert.Equal(HttpStatusCode.UnprocessableEntity, answer.StatusCode);
            Assert.Contains(cause, await answer.Content.ReadAsStringAsync());
        }
    }

    [Fact]
    public async Task A_board_that_cannot_read_a_limit_sends_nothing()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        var hook = await HookAsync(stage, receiver.Url, NewTopics);

        await CallAsync(stage, $"PATCH hooks/{hook}", new { channels = General });
        await CallAsync(stage, $"PATCH hooks/{hook}", new { channels = Array.Empty<string>() });
        Assert.Equal((receiver.Url, "topic.created"), await StoredAsync());
        await CallAsync(stage, $"PATCH hooks/{hook}", new { channels = General });
        Assert.Equal("", (await StoredAsync()).Events);
        await stage.SqlAsync(c => c.Execute("DELETE FROM hook_option"));
        await CallAsync(stage, $"PATCH hooks/{hook}", new { events = All });
        Assert.Contains("fragment", (await CallAsync(stage, $"POST hooks/{hook}/test")).GetProperty("note").GetString());
        Assert.Empty(receiver.Deliveries);

        Task<(string Url, string Events)> StoredAsync() =>
            stage.SqlAsync(c =>
                c.QueryFirst<(string, string)>($"SELECT url, events FROM hook WHERE hook_id = 0x{hook:N} ORDER BY id DESC")
            );
    }

    [Theory, Trait("Run", "slow")]
    [InlineData("slack", "blocks", "")]
    [InlineData("discord", "embeds", "?wait=true")]
    [InlineData("mattermost", "attachments", "")]
    public async Task A_chat_gets_a_first_post_once_without_mentions_and_spoilers_and_nothing_hidden(
        string format,
        string part,
        string query
    )
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        var (hidden, _) = await stage.TopicAsync("Hidden");
        await CallAsync(stage, $"PATCH topics/{hidden}", new { hidden = true });
        receiver.Answer = (context, _) =>
            Task.FromResult(context.Response.StatusCode = $"{context.Request.QueryString}" == query ? 200 : 400);
        var hook = await HookAsync(stage, receiver.Url, All, format);
        Assert.Equal(200, (await CallAsync(stage, $"POST hooks/{hook}/test")).GetProperty("status").GetInt32());

        await CallAsync(stage, $"POST topics/{hidden}/posts", new { body = "For staff" });
        var (topic, post) = await stage.TopicAsync("Tea for @everyone", "**Hello** &#64;here, it was ||the butler||");
        await CallAsync(stage, $"POST topics/{topic}/posts", new { body = "The reply" });
        await receiver.WaitAsync(3).WithJobAsync("webhooks", stage.A);
        await CallAsync(stage, $"POST posts/{post}/reports", new { reason = "It names the butler" });
        await receiver.WaitAsync(4).WithJobAsync("webhooks", stage.A);

        Assert.Collection(
            receiver.Deliveries.Select(d => d.Json.GetProperty(part).GetRawText()),
            test => Assert.Contains("This is a test.", test),
            first => Assert.Matches($"A topic was started · General.*/t/{topic}.*administrator: Hello", first),
            reply => Assert.Contains("The reply", reply),
            report => Assert.DoesNotContain("administrator", report)
        );
        Assert.All(receiver.Deliveries, d => Assert.DoesNotMatch("@everyone|@here|butler", d.Body));
    }

    [Fact]
    public async Task A_JSON_webhook_gets_no_text_of_a_hidden_topic()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        var (topic, post) = await stage.TopicAsync("Quince title", "Hello");
        await CallAsync(stage, $"PATCH topics/{topic}", new { hidden = true });
        await CallAsync(stage, $"PUT posts/{post}/poll", new { question = "Quince?", choices = (string[])["Yes", "No"] });
        await HookAsync(stage, receiver.Url, All);

        await CallAsync(stage, $"PUT posts/{post}", new { body = "Quince edit" });
        await CallAsync(stage, $"POST topics/{topic}/posts", new { body = "Quince reply" });
        await CallAsync(stage, $"POST posts/{post}/reports", new { reason = "Rude" });
        await receiver.WaitAsync(3).WithJobAsync("webhooks", stage.A);

        Assert.All(receiver.Deliveries, d => Assert.True(d.Data.GetProperty("topic").GetProperty("hidden").GetBoolean()));
        Assert.All(receiver.Deliveries, d => Assert.DoesNotContain("Quince", d.Body));
    }

    [Fact, Trait("Run", "slow")]
    public async Task An_added_event_brings_no_past_and_the_next_sender_repeats_it()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        var (topic, post) = await stage.TopicAsync("Changing");
        string[] events = ["report.created", "topic.changed"];
        var hook = await HookAsync(stage, receiver.Url, events[..1]);
        await CallAsync(stage, $"PATCH topics/{topic}", new { title = "Renamed before" });
        await CallAsync(stage, $"PATCH hooks/{hook}", new { events });
        receiver.Answer = (context, _) => Task.FromResult(context.Response.StatusCode = 500);
        await CallAsync(stage, $"PATCH topics/{topic}", new { locked = true });
        await receiver.WaitAsync(1).WithJobAsync("webhooks", stage.A);
        await CallbackStage.SeeAsync(stage.A, "n2");
        await stage.A.RunJobAsync("webhooks");

        var failed = receiver.Deliveries.Count;
        await CallbackStage.SeeAsync(stage.B, "n2");
        await receiver.WaitAsync(failed + 1).WithJobAsync("webhooks", stage.B);
        Assert.Single(receiver.Deliveries.DistinctBy(d => d.Id));
        var data = receiver.Deliveries.Last().Data;
        Assert.Equal("""{"property":"locked","locked":true,"pinned":false}""", data.GetProperty("decision").GetRawText());
        Assert.Equal(post, data.GetProperty("post").GetProperty("id").GetGuid());
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines)), Trait("Run", "slow")]
    public async Task The_events_of_features_are_in_the_manual_and_arrive_only_for_public_topics(string engine)
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync(engine);
        var names = stage.A.Service<FeatureEvents>().Names;
        var manual = await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "docs", "reference", "webhooks.md"));
        Assert.All(names, name => Assert.True(name.Length <= 20 && manual.Contains($"`{name}`", StringComparison.Ordinal), name));
        // The tests of timers let one fire.
        string[] events = [.. names.Except([.. WebhookEvent.OfAllReleases, WebhookEvent.RingWarning, "timer.fired"])];
        await HookAsync(stage, receiver.Url, events);
        var later = DateTimeOffset.UtcNow.AddDays(30);
        foreach (var audience in (string[])["members", "everybody"])
        {
            var slug = $"c{Guid.NewGuid():N}"[..20];
            await CallAsync(
                stage,
                "POST channels",
                new
                {
                    slug,
                    title = slug,
                    audience,
                    kind = "ideas",
                }
            );
            var made = await TopicAsync(stage, slug, audience);
            var (topic, post) = (made.GetProperty("id"), made.GetProperty("postId"));
            await CallAsync(stage, $"PUT topics/{topic}/vote");
            await CallAsync(stage, $"PATCH topics/{topic}/idea", new { status = "planned", assignee = "administrator" });
            await CallAsync(stage, $"PUT posts/{post}/shared");
            await CallAsync(stage, $"PUT posts/{post}/event", new { startsAt = later });
            await CallAsync(stage, $"PUT posts/{post}/event/answer", new { answer = "going" });
            await CallAsync(stage, $"PUT topics/{topic}/timers", new { lockAt = later });
            await CallAsync(stage, $"PATCH topics/{topic}", new { pinned = true });
        }
        await receiver.WaitAsync(events.Length).WithJobAsync("webhooks", stage.A);

        Assert.Equal(events.Order(), receiver.Deliveries.Select(d => d.Type).Order());
        Assert.All(receiver.Deliveries, d => Assert.Equal("everybody", TitleIn(d)));
        var data = receiver.Deliveries.ToDictionary(d => d.Type, d => d.Data);
        Assert.Equal(1, data["idea.voted"].GetProperty("idea").GetProperty("votes").GetInt32());
        Assert.Equal(1, data["event.answered"].GetProperty("event").GetProperty("going").GetInt32());
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_cancelled_date_of_a_series_does_not_arrive_as_a_cancelled_event()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        var (_, post) = await stage.TopicAsync("Work party");
        var startsAt = DateTimeOffset.UtcNow.AddDays(9);
        var (first, third) = ($"{startsAt:yyyy-MM-dd}", $"{startsAt.AddDays(14):yyyy-MM-dd}");
        await CallAsync(stage, $"PUT posts/{post}/event", new { startsAt, repeats = "weekly" });
        await HookAsync(stage, receiver.Url, ["event.changed", "event.answered"]);

        await CallAsync(stage, $"PUT posts/{post}/event/date", new { date = first, cancelled = true });
        await CallAsync(stage, $"PUT posts/{post}/event/answer", new { answer = "going", date = third });
        await receiver.WaitAsync(2).WithJobAsync("webhooks", stage.A);

        var data = receiver.Deliveries.ToDictionary(d => d.Type, d => d.Data.GetProperty("event"));
        var (changed, answered) = (data["event.changed"], data["event.answered"]);
        Assert.Equal($"False {first}", $"{changed.GetProperty("cancelled")} {changed.GetProperty("cancelledDates")[0]}");
        Assert.Equal($"{third} 1", $"{answered.GetProperty("date")} {answered.GetProperty("going")}");
    }

    [Fact, Trait("Run", "slow")]
    public async Task An_edit_of_a_shared_post_names_its_editor_and_only_programs_get_it_days_later()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        var (_, post) = await stage.TopicAsync("Packing list");
        await CallAsync(stage, $"PUT posts/{post}/shared");
        var program = await HookAsync(stage, $"{receiver.Url}/program", ["post.changed"]);
        var chat = await HookAsync(stage, $"{receiver.Url}/chat", ["post.changed"], "slack");
        using var ben = await stage.MemberAsync("Benedikt");
        await JsonAsync(await ben.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = "Rope" }));
        await receiver.WaitAsync(2).WithJobAsync("webhooks", stage.A);

        var got = receiver.Deliveries.ToDictionary(d => d.Path);
        Assert.Contains("Benedikt: Rope", got["/chat"].Body);
        Assert.Equal("Benedikt", got["/program"].Data.GetProperty("post").GetProperty("editor").GetString());
        var late = new WebhookTask(post, post, 0, "post.changed", 0, null, DateTimeOffset.UtcNow.AddDays(2));
        Assert.NotNull(await SendLateAsync(program));
        Assert.Null(await SendLateAsync(chat));

        await CallAsync(stage, $"PUT posts/{post}", new { body = "Tent" });
        var payload = await stage.A.Service<WebhookPayloads>().OfAsync("post.changed", post, post, default);
        Assert.Contains("\"editor\":null", JsonSerializer.Serialize(payload!.Data));

        async Task<WebhookResponse?> SendLateAsync(Guid hook) =>
            await stage
                .A.Service<WebhookSender>()
                .SendAsync((await stage.A.Service<WebhookReader>().FindAsync(hook, default))!, late, default);
    }

    private static string TitleIn(Delivery delivery) => delivery.Data.GetProperty("topic").GetProperty("title").GetString()!;

    /// <param name="call">A method, and an address below <c>/api/v1/</c>.</param>
    private static async Task<JsonElement> CallAsync(SendingStage stage, string call, object? body = null)
    {
        using var admin = stage.Admin();
        using var request = new HttpRequestMessage(new(call.Split(' ')[0]), $"/api/v1/{call.Split(' ')[1]}");
        request.Content = body is null ? null : JsonContent.Create(body);
        return await JsonAsync(await admin.SendAsync(request));
    }

    private static async Task<Guid> HookAsync(
        SendingStage stage,
        string url,
        string[] events,
        string? format = null,
        string[]? channels = null,
        string[]? tags = null
    ) => (
            await CallAsync(
                stage,
                "POST hooks",
                new
                {
                    url,
                    events,
                    format,
                    channels,
                    tags,
                }
            )
        ).GetProperty("id").GetGuid();

    private static async Task<string> ChannelAsync(SendingStage stage, string? parent = null)
    {
        var slug = $"c{Guid.NewGuid():N}"[..20];
        await CallAsync(
            stage,
            "POST channels",
            new
            {
                slug,
                title = slug,
                parent,
            }
        );
        return slug;
    }

    private static Task<JsonElement> TopicAsync(SendingStage stage, string channel, string title, params string[] tags) =>
        CallAsync(
            stage,
            $"POST channels/{channel}/topics",
            new
            {
                title,
                body = title,
                tags,
            }
        );
}
