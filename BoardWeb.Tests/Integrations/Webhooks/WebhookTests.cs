using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Tests.Api;
using Connect.BoardWeb.Tests.Integrations.Mail;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Dapper;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Webhooks;

/// <summary>Webhooks, with two boards and a real receiver.</summary>
[Trait("Run", "slow")]
public sealed partial class WebhookTests(WebhookStages stages) : IClassFixture<WebhookStages>
{
    private const string Script = "<script>alert(1)</script>\"'><img src=x onerror=alert(2)>";

    private static readonly string[] All = ["post.created", "topic.created", "post.changed", "report.created"];

    private static readonly string[] Unknown = ["everything"],
        Narrow = ["read", "write", "moderate"];

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_receiver_gets_each_event_once_in_order_and_signed(string engine)
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync(engine);
        using var admin = stage.Admin();
        using var other = stage.Admin(stage.B);
        await stage.TopicAsync("From before", "nobody is told of it");
        var (hook, secret) = await MakeAsync(admin, receiver.Url + "/in?key=of-the-receiver", All);
        var (topic, post) = await stage.TopicAsync(Script, Script);
        var reply = (await JsonAsync(await other.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "a reply" })))
            .GetProperty("id")
            .GetGuid();
        (await admin.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = "edited" })).EnsureSuccessStatusCode();
        (await admin.PostAsJsonAsync($"/api/v1/posts/{reply}/reports", new { reason = Script })).EnsureSuccessStatusCode();
        (await other.DeleteAsync($"/api/v1/posts/{reply}")).EnsureSuccessStatusCode();
        await receiver.WaitAsync(6).WithJobAsync("webhooks", stage.B, stage.A);
        var told = receiver.Deliveries.ToList();
        Assert.Equal(
            ["post.changed", "post.changed", "post.created", "post.created", "report.created", "topic.created"],
            told.Select(t => t.Type).Order()
        );
        Assert.Equal(6, told.Select(t => t.Id).Distinct().Count());
        foreach (var kind in new[] { "post.created", "post.changed" })
            Assert.Equal(
                told.Where(t => t.Type == kind).Select(t => t.Id).Order(StringComparer.Ordinal),
                told.Where(t => t.Type == kind).Select(t => t.Id)
            );
        Assert.All(told, t => Assert.True(t.IsSignedBy(secret)));
        Assert.All(told, t => Assert.Equal("/in", t.Path));
        Assert.All(told, t => Assert.InRange(t.At.ToUnixTimeSeconds() - long.Parse(t.Timestamp, CultureInfo.InvariantCulture), 0, 60));
        var opened = told.Single(t => t.Type == "topic.created");
        Assert.Equal(
            (topic.ToString("N"), Script, "general"),
            (
                opened.Id,
                opened.Data.GetProperty("topic").GetProperty("title").GetString(),
                opened.Data.GetProperty("topic").GetProperty("channel").GetString()
            )
        );
        var reported = told.Single(t => t.Type == "report.created").Data;
        Assert.Equal(
            (Script, reply),
            (reported.GetProperty("report").GetProperty("reason").GetString(), reported.GetProperty("report").GetProperty("post").GetGuid())
        );
        var deleted = told.Last(t => t.Type == "post.changed").Data.GetProperty("post");
        Assert.Equal((true, JsonValueKind.Null), (deleted.GetProperty("deleted").GetBoolean(), deleted.GetProperty("body").ValueKind));

        await stage.RunJobUntilAsync("webhooks", async () => (await DeliveriesAsync(admin, hook)).Count == 6, "all of it is written down");
        Assert.All(await DeliveriesAsync(other, hook), d =>
            Assert.Equal(("delivered", 204), (d.GetProperty("outcome").GetString(), d.GetProperty("status").GetInt32()))
        );
        await stage.TopicAsync("One more");
        await receiver.WaitAsync(8).WithJobAsync("webhooks", stage.B, stage.A);
        Assert.Equal(8, receiver.Deliveries.Count); // no event was sent twice
        await stage.RunJobUntilAsync("webhooks", async () => (await DeliveriesAsync(admin, hook)).Count == 8, "that is written down too");

        // Another node continues where the first one stopped.
        stage.A.Daemon.Writable = false;
        await Wait.UntilAsync(() => Task.FromResult(!stage.A.Service<SenderSelection>().IsThisNode), "the first one is out");
        (await other.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "while nobody sends" })).EnsureSuccessStatusCode();
        stage.B.Daemon.Members = [("n1", NodeState.Unreachable), ("n2", NodeState.Alive)];
        await receiver.WaitAsync(9); // on its own schedule
        (await other.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "the last" })).EnsureSuccessStatusCode();
        await receiver.WaitAsync(10).WithJobAsync("webhooks", stage.B, stage.A);
        Assert.Equal(
            ["while nobody sends", "the last"],
            receiver.Deliveries.Skip(8).Select(t => t.Data.GetProperty("post").GetProperty("body").GetString())
        );
        Assert.Equal(10, receiver.Deliveries.Select(t => t.Id).Distinct().Count());
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Private_places_leave_no_trace_in_deliveries_and_hold_no_event_up(string engine)
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync(engine);
        using HttpClient admin = stage.Admin(),
            ann = await stage.MemberAsync("Ann"),
            ben = await stage.MemberAsync("Ben");
        var (hook, _) = await MakeAsync(admin, receiver.Url, All);
        var message = await JsonAsync(
            await ann.PostAsJsonAsync(
                "/api/v1/conversations",
                new
                {
                    to = (string[])["Ben"],
                    title = "A",
                    body = "B",
                }
            )
        );
        var (conversation, post) = (message.GetProperty("id").GetGuid(), message.GetProperty("postId").GetGuid());
        await JsonAsync(await ann.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = "edited" }));
        await JsonAsync(await ben.PostAsJsonAsync($"/api/v1/posts/{post}/reports", new { reason = "rude" }));
        await JsonAsync(
            await admin.PostAsJsonAsync(
                "/api/v1/channels/general/topics",
                new
                {
                    title = "A",
                    body = "B",
                    audience = "members",
                }
            )
        );
        var (author, writes) = (Guid.CreateVersion7(), stage.A.Service<WriteBatcher>());
        for (var batch = 0; batch < 3; batch++)
            await writes.WriteAsync(
                new(next =>
                    [.. Enumerable.Range(0, 800).Select(_ => new NewRow(next(), CoreTables.Post, [conversation, author, null, "B", null]))]
                )
            );
        var (topic, first) = await stage.TopicAsync("Public");
        await stage.RunJobUntilAsync(
            "webhooks",
            async () => (await DeliveriesAsync(admin, hook)).Count == 2,
            "the public events are written down"
        );
        Assert.Equal(2, await stage.SqlAsync(c => c.ExecuteScalar<int>($"SELECT COUNT(*) FROM hook_delivery WHERE hook_id = 0x{hook:N}")));
        Assert.Equal([$"{topic:N}", $"{first:N}"], receiver.Deliveries.Select(t => t.Id));

        // As earlier releases recorded a private message.
        await writes.WriteAsync(
            new(next => [new NewWebhookDelivery(next(), hook, post, 1, WebhookEvent.PostCreated, 1, WebhookOutcome.Skipped, 0, "Nothing")])
        );
        var page = await JsonAsync(await admin.GetAsync($"/api/v1/hooks/{hook}/deliveries?limit=2"));
        Assert.Equal([first, topic], page.GetProperty("items").EnumerateArray().Select(d => d.GetProperty("eventId").GetGuid()));
        Assert.Equal(JsonValueKind.Null, page.GetProperty("next").ValueKind);
    }

    [Fact]
    public async Task The_job_fails_while_results_cannot_be_saved_and_loses_no_event()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        using var admin = stage.Admin();
        var (hook, _) = await MakeAsync(admin, receiver.Url, ["topic.created"]);
        await stage.SqlAsync(c => c.Execute("CREATE TRIGGER refuses BEFORE INSERT ON hook_delivery FOR EACH ROW SIGNAL SQLSTATE '45000'"));
        try
        {
            await stage.TopicAsync("Sent twice");
            await Wait.UntilAsync(
                async () => await Record.ExceptionAsync(() => stage.A.RunJobAsync("webhooks")) is WriteRefusedException,
                "the runner gets the error"
            );
        }
        finally
        {
            await stage.SqlAsync(c => c.Execute("DROP TRIGGER refuses"));
        }
        await stage.RunJobUntilAsync("webhooks", async () => (await DeliveriesAsync(admin, hook)).Count == 1, "it is written down");
        Assert.Single(receiver.Deliveries.DistinctBy(delivery => delivery.Id));
    }

    [Fact]
    public async Task An_event_that_was_not_accepted_is_sent_again_with_the_same_id()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        using var admin = stage.Admin();
        var (hook, secret) = await MakeAsync(admin, receiver.Url, ["topic.created"]);
        var bad = "";
        receiver.Answer = (context, told) =>
        {
            var title = told.Data.GetProperty("topic").GetProperty("title").GetString();
            // It is refused until the other event has arrived, which must not wait for it.
            var refused =
                title == "Bad" && (receiver.Deliveries.Count(t => t.Id == told.Id) < 4 || receiver.Deliveries.All(t => t.Id == told.Id));
            context.Response.StatusCode = refused ? 500 : 200;
            if (title == "Bad")
                bad = told.Id;
            return context.Response.WriteAsync(new string('x', 100_000)); // more than the board reads
        };
        await stage.TopicAsync("Bad");
        await stage.TopicAsync("Good");
        await stage.RunJobUntilAsync(
            "webhooks",
            async () => (await DeliveriesAsync(admin, hook)).Count(d => d.GetProperty("outcome").GetString() == "delivered") == 2,
            "the bad one was accepted too"
        );
        var deliveries = await DeliveriesAsync(admin, hook);
        var ofBad = deliveries.Where(d => d.GetProperty("eventId").GetGuid().ToString("N") == bad).Reverse().ToList();
        Assert.Equal(
            Enumerable.Range(1, ofBad.Count).Select(n => n < ofBad.Count ? ("failed", 500, n) : ("delivered", 200, n)),
            ofBad.Select(d =>
                (d.GetProperty("outcome").GetString()!, d.GetProperty("status").GetInt32(), d.GetProperty("attempt").GetInt32())
            )
        );
        var tries = receiver.Deliveries.Where(t => t.Id == bad).ToList();
        Assert.Single(tries.Select(t => t.Body).Distinct());
        Assert.All(tries, t => Assert.True(t.IsSignedBy(secret)));
        var pauses = tries.Zip(tries.Skip(1), (a, b) => b.At - a.At).ToList();
        Assert.True(
            pauses[0] >= TimeSpan.FromSeconds(0.1) && pauses[1] >= TimeSpan.FromSeconds(0.3) && pauses[2] >= TimeSpan.FromSeconds(0.9),
            string.Join(", ", pauses)
        );
    }

    [Fact]
    public async Task A_receiver_that_is_down_for_long_keeps_its_webhook_and_all_events_and_the_owner_is_told()
    {
        const string Failed = "The last delivery to the webhook at 127.0.0.1 failed";
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        using var admin = stage.Admin();
        using var browser = await AdministratorAsync(stage);
        var job = stage.A.App.Services.GetServices<IJobSource>().SelectMany(source => source.Jobs).Single(one => one.Name == "webhooks");
        var (hook, _) = await MakeAsync(admin, receiver.Url, ["topic.created"]);
        var accept = receiver.Answer;
        receiver.Answer = (context, _) => Results.StatusCode(502).ExecuteAsync(context);
        await stage.TopicAsync("In the evening");
        await stage.TopicAsync("At night");
        await stage.RunJobUntilAsync("webhooks", async () => (await DeliveriesAsync(admin, hook)).Count > 3, "it goes on after failures");
        Assert.Equal(0, stage.A.Settings.Hooks.MaxFailures); // no number of them disables it
        await stage.TopicAsync("In the morning");
        Assert.Equal("on", await StateAsync(admin, hook));
        await Wait.UntilAsync(() => Task.FromResult(job.PartFault() is WebhookFailedException), "the job reports the failure");
        var overview = (await browser.GoAsync("/admin")).QuerySelector("main")!;
        Assert.Contains(Failed, overview.TextContent, StringComparison.Ordinal);
        Assert.NotNull(overview.QuerySelector($"a[href='/hooks/{hook}']"));

        receiver.Answer = accept;
        await stage.RunJobUntilAsync(
            "webhooks",
            async () => (await DeliveriesAsync(admin, hook)).Count(d => d.GetProperty("outcome").GetString() == "delivered") == 3,
            "all three events have arrived"
        );
        Assert.Null(job.PartFault());
        Assert.DoesNotContain(Failed, (await browser.GoAsync("/admin")).QuerySelector("main")!.TextContent, StringComparison.Ordinal);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_webhook_is_disabled_after_repeated_failures_and_skips_events_until_it_is_enabled()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        stage.A.Settings.Hooks.MaxFailures = 3;
        stage.A.Settings.Hooks.TimeoutSeconds = 0.3;
        using var admin = stage.Admin();
        var (hook, _) = await MakeAsync(admin, receiver.Url, ["post.created"]);
        receiver.Answer = (context, _) =>
            Task.Delay(TimeSpan.FromSeconds(20), context.RequestAborted).ContinueWith(_ => { }, TaskScheduler.Default);
        await stage.TopicAsync("Lost");
        await stage.RunJobUntilAsync("webhooks", async () => await StateAsync(admin, hook) == "failing", "it is switched off");
        var failed = await DeliveriesAsync(admin, hook);
        Assert.Equal(3, failed.Count);
        Assert.All(failed, d =>
            Assert.Equal(
                (0, "The receiver did not answer within 0.3 s."),
                (d.GetProperty("status").GetInt32(), d.GetProperty("note").GetString())
            )
        );
        await stage.TopicAsync("Meanwhile");
        stage.A.Settings.Hooks.TimeoutSeconds = 60;
        receiver.Answer = (_, _) => Task.CompletedTask;
        receiver.Deliveries.Clear();
        using var browser = await AdministratorAsync(stage);
        Assert.Contains(
            "disabled after repeated failures",
            (await browser.GoAsync("/hooks")).QuerySelector("main")!.TextContent,
            StringComparison.Ordinal
        );
        var page = await browser.GoAsync($"/hooks/{hook}");
        Assert.Contains("The receiver did not answer within", page.QuerySelector(".log")!.TextContent, StringComparison.Ordinal);
        Assert.Contains("delivered: test", (await browser.SendAsync("#test")).QuerySelector(".log")!.TextContent, StringComparison.Ordinal);
        (await admin.PatchAsJsonAsync($"/api/v1/hooks/{hook}", new { on = true })).EnsureSuccessStatusCode();
        await stage.TopicAsync("Afterwards");
        await receiver.WaitAsync(2).WithJobAsync("webhooks", stage.B, stage.A);
        Assert.Equal(["test", "post.created"], receiver.Deliveries.Select(t => t.Type));
        Assert.Equal("Afterwards", receiver.Deliveries.Last().Data.GetProperty("topic").GetProperty("title").GetString());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("receiver.example")]
    [InlineData("http://receiver.example/")]
    [InlineData("http://127.0.0.1/")]
    [InlineData("https://127.0.0.1/")]
    [InlineData("https://127.1/")]
    [InlineData("https://2130706433/")]
    [InlineData("https://0x7f000001/")]
    [InlineData("https://0177.0.0.1/")]
    [InlineData("https://[::1]/")]
    [InlineData("https://[::ffff:127.0.0.1]/")]
    [InlineData("https://[::ffff:10.0.0.1]/")]
    [InlineData("https://10.1.2.3/")]
    [InlineData("https://172.16.0.1/")]
    [InlineData("https://192.168.1.1/")]
    [InlineData("https://100.64.0.1/")]
    [InlineData("https://169.254.169.254/latest/meta-data/")]
    [InlineData("https://0.0.0.0/")]
    [InlineData("https://[fd00::1]/")]
    [InlineData("https://[fe80::1]/")]
    [InlineData("https://[64:ff9b::7f00:1]/")]
    [InlineData("https://[2002:7f00:1::]/")]
    [InlineData("https://user:password@receiver.example/")]
    [InlineData("https://receiver.example/#part")]
    [InlineData("https://receiver.example/\r\nHost: evil.example")]
    [InlineData("ftp://receiver.example/")]
    [InlineData("file:///etc/passwd")]
    [InlineData("javascript:alert(1)")]
    [InlineData("gopher://127.0.0.1:3306/")]
    public void Invalid_and_internal_webhook_addresses_are_rejected(string? url) =>
        Assert.NotNull(WebhookRules.UrlFault(url, new HookSettings()));

    [Theory]
    [InlineData("https://receiver.example/hooks?key=1")]
    [InlineData("https://8.8.8.8:8443/")]
    [InlineData("https://[2606:4700::1111]/")]
    public void Public_webhook_addresses_are_accepted(string url) => Assert.Null(WebhookRules.UrlFault(url, new HookSettings()));

    [Fact]
    public void Separate_settings_allow_the_loopback_and_private_networks()
    {
        Assert.Null(WebhookRules.UrlFault("http://127.0.0.1:9/", new() { AllowLoopback = true }));
        Assert.NotNull(WebhookRules.UrlFault("https://10.0.0.1/", new() { AllowLoopback = true }));
        Assert.Null(WebhookRules.UrlFault("https://10.0.0.1/", new() { AllowPrivate = true }));
        Assert.NotNull(WebhookRules.UrlFault("http://10.0.0.1/", new() { AllowPrivate = true }));
        Assert.NotNull(WebhookRules.UrlFault("https://127.0.0.1/", new() { AllowPrivate = true }));
        Assert.NotNull(WebhookRules.UrlFault("https://169.254.169.254/", new() { AllowPrivate = true, AllowLoopback = true }));
    }

    /// <summary>The board checks the address that it connects to, because a name can resolve to another one later.</summary>
    [Fact]
    public async Task A_webhook_does_not_connect_to_this_machine_or_follow_redirects()
    {
        using var inside = new TcpListener(IPAddress.Loopback, 0);
        inside.Start();
        var port = ((IPEndPoint)inside.LocalEndpoint).Port;
        var stage = await stages.BeginAsync();
        stage.A.Settings.Hooks.AllowLoopback = false;
        using var admin = stage.Admin();
        var (hook, _) = await MakeAsync(admin, $"https://localhost:{port}/", ["post.created"]);
        var test = await JsonAsync(await admin.PostAsync($"/api/v1/hooks/{hook}/test", null));
        Assert.Equal(("failed", 0), (test.GetProperty("outcome").GetString(), test.GetProperty("status").GetInt32()));
        Assert.Contains("not allowed", test.GetProperty("note").GetString(), StringComparison.Ordinal);
        Assert.False(inside.Pending());
        await stage.TopicAsync("Told to nobody");
        await stage.RunJobUntilAsync("webhooks", async () => (await DeliveriesAsync(admin, hook)).Count > 1, "it was tried");
        Assert.False(inside.Pending());
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            (await admin.PostAsJsonAsync("/api/v1/hooks", new { url = $"https://127.0.0.1:{port}/", events = All })).StatusCode
        );
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            (await admin.PatchAsJsonAsync($"/api/v1/hooks/{hook}", new { url = $"http://127.0.0.1:{port}/" })).StatusCode
        );
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            (await admin.PostAsJsonAsync("/api/v1/hooks", new { url = $"https://localhost:{port}/", events = Unknown })).StatusCode
        );

        await stages.BeginAsync();
        await using var receiver = await WebhookReceiver.StartAsync();
        receiver.Answer = (context, _) =>
        {
            context.Response.Redirect($"http://127.0.0.1:{port}/");
            return Task.CompletedTask;
        };
        var (redirecting, _) = await MakeAsync(admin, receiver.Url, ["post.created"]);
        var answer = await JsonAsync(await admin.PostAsync($"/api/v1/hooks/{redirecting}/test", null));
        Assert.Equal(("failed", 302), (answer.GetProperty("outcome").GetString(), answer.GetProperty("status").GetInt32()));
        Assert.False(inside.Pending());
    }

    [Fact]
    public async Task A_secret_is_shown_once_and_stored_encrypted_and_signs_together_with_the_next_one()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        var log = new ListedLog();
        foreach (var node in new[] { stage.A, stage.B })
            node.Service<ILoggerFactory>().AddProvider(log);
        using var browser = await AdministratorAsync(stage);
        await browser.GoAsync("/hooks");
        await browser.SendAsync("#make", ("Address", receiver.Url + "/?key=of-the-receiver"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, browser.Status); // no events are selected
        var first = (await browser.SendAsync("#make", ("Address", receiver.Url + "/?key=of-the-receiver"), ("Events", "post.created")))
            .QuerySelector(".secret")!
            .TextContent;
        using var admin = stage.Admin(stage.B);
        var hook = (await admin.GetFromJsonAsync<JsonElement>("/api/v1/hooks")).GetProperty("items")[0].GetProperty("id").GetGuid();
        Assert.Null((await browser.GoAsync($"/hooks/{hook}")).QuerySelector(".secret"));
        (await admin.PostAsync($"/api/v1/hooks/{hook}/test", null)).EnsureSuccessStatusCode();
        Assert.True(Test().IsSignedBy(first));
        var second = (await browser.SendAsync("#rotate")).QuerySelector(".secret")!.TextContent;
        Assert.NotEqual(first, second);
        receiver.Answer = (context, _) =>
        {
            context.Response.StatusCode = 418;
            return Task.CompletedTask;
        };
        (await admin.PostAsync($"/api/v1/hooks/{hook}/test", null)).EnsureSuccessStatusCode();
        await stage.TopicAsync("Not taken");
        await stage.RunJobUntilAsync(
            "webhooks",
            () => Task.FromResult(log.Lines.Any(l => l.Contains("did not accept", StringComparison.Ordinal))),
            "the log says so"
        );
        Assert.True(Test().IsSignedBy(first) && Test().IsSignedBy(second));
        await stage.SqlAsync(c => c.Execute("UPDATE hook SET before_until = 1"));
        (await admin.PostAsync($"/api/v1/hooks/{hook}/test", null)).EnsureSuccessStatusCode();
        Assert.True(!Test().IsSignedBy(first) && Test().IsSignedBy(second));
        var stored = await stage.SqlAsync(c =>
            string.Join(
                '\n',
                c.Query<string>("SELECT CONCAT(secret, ' ', secret_before) FROM hook")
                    .Concat(c.Query<string>("SELECT note FROM hook_delivery"))
            )
        );
        var listed = await admin.GetStringAsync("/api/v1/hooks") + await admin.GetStringAsync($"/api/v1/hooks/{hook}/deliveries");
        foreach (var secret in new[] { first, second, first["whsec_".Length..], second["whsec_".Length..] })
        {
            Assert.DoesNotContain(secret, stored + listed, StringComparison.Ordinal);
            Assert.All(log.Lines, l => Assert.DoesNotContain(secret, l, StringComparison.Ordinal));
        }
        Assert.All(log.Lines.Where(l => l.Contains("Webhook", StringComparison.Ordinal)), l =>
            Assert.DoesNotContain("of-the-receiver", l, StringComparison.Ordinal)
        );
        await browser.GoAsync($"/hooks/{hook}");
        Assert.Contains(
            "Nothing here yet",
            (await browser.SendAsync("#delete")).QuerySelector("main")!.TextContent,
            StringComparison.Ordinal
        );
        await ApiContractTests.AssertProblemAsync(await admin.GetAsync($"/api/v1/hooks/{hook}"), 404);

        Delivery Test() => receiver.Deliveries.Last(t => t.Type == "test");
    }

    [Fact]
    public async Task Only_administrators_can_manage_webhooks()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        using var admin = stage.Admin();
        var (hook, _) = await MakeAsync(admin, receiver.Url, All);
        using var member = await stage.MemberAsync($"Ann {PageTests.Unique()}");
        var scoped = await JsonAsync(await admin.PostAsJsonAsync("/api/v1/tokens", new { label = "narrow", scopes = Narrow }));
        using var narrow = stage.A.Client(scoped.GetProperty("token").GetString());
        foreach (var who in new[] { member, narrow })
        {
            foreach (var path in new[] { "", $"/{hook}", $"/{hook}/deliveries" })
                Assert.Equal(HttpStatusCode.Forbidden, (await who.GetAsync("/api/v1/hooks" + path)).StatusCode);
            Assert.Equal(
                HttpStatusCode.Forbidden,
                (await who.PostAsJsonAsync("/api/v1/hooks", new { url = receiver.Url, events = All })).StatusCode
            );
            Assert.Equal(
                HttpStatusCode.Forbidden,
                (await who.PatchAsJsonAsync($"/api/v1/hooks/{hook}", new { url = receiver.Url })).StatusCode
            );
            Assert.Equal(HttpStatusCode.Forbidden, (await who.PostAsync($"/api/v1/hooks/{hook}/secret", null)).StatusCode);
            Assert.Equal(HttpStatusCode.Forbidden, (await who.PostAsync($"/api/v1/hooks/{hook}/test", null)).StatusCode);
            Assert.Equal(HttpStatusCode.Forbidden, (await who.DeleteAsync($"/api/v1/hooks/{hook}")).StatusCode);
        }
        using var browser = new PlainBrowser(stage.A.Url);
        await browser.SignUpAsync($"Bob {PageTests.Unique()}");
        foreach (var path in new[] { "/hooks", $"/hooks/{hook}" })
        {
            await browser.GoAsync(path);
            Assert.Equal(HttpStatusCode.Forbidden, browser.Status);
        }
        for (var i = 1; i < WebhookRules.MaxHooks; i++)
            await MakeAsync(admin, $"{receiver.Url}/{i}", All);
        await ApiContractTests.AssertProblemAsync(
            await admin.PostAsJsonAsync("/api/v1/hooks", new { url = receiver.Url, events = All }),
            409
        );
        (await admin.DeleteAsync($"/api/v1/hooks/{hook}")).EnsureSuccessStatusCode();
        await MakeAsync(admin, $"{receiver.Url}/last", All);
    }

    /// <summary>The example from the Standard Webhooks specification.</summary>
    [Fact]
    public void Signatures_follow_the_Standard_Webhooks_specification() =>
        Assert.Equal(
            "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=",
            WebhookSecrets.Sign(
                "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw",
                "msg_p5jXN8AQM9LWM0D4loKWxJek",
                1614265330,
                Encoding.UTF8.GetBytes("{\"test\": 2432232314}")
            )
        );

    [Theory]
    [InlineData(0, true)]
    [InlineData(6, false)]
    [InlineData(720, true)]
    public void A_pause_from_a_clock_that_was_ahead_delays_no_event(int hoursLeft, bool isOver) =>
        Assert.Equal(isOver, WebhookRules.IsOver(DateTimeOffset.UnixEpoch.AddHours(hoursLeft), DateTimeOffset.UnixEpoch));

    [Fact]
    public void Delays_between_attempts_grow_until_the_board_gives_up()
    {
        var settings = new HookSettings();
        var pauses = Enumerable.Range(1, 30).Select(n => WebhookRules.PauseAfter(n, settings)).ToList();
        Assert.Equal([10, 30, 90, 270], pauses.Take(4).Select(p => p.TotalSeconds));
        Assert.Equal(TimeSpan.FromHours(6), pauses.Max());
        Assert.All(pauses.Zip(pauses.Skip(1)), p => Assert.True(p.First <= p.Second));
        Assert.InRange(
            Enumerable.Range(1, 30).First(n => pauses.Take(n).Aggregate(TimeSpan.Zero, (sum, p) => sum + p) >= WebhookRules.GiveUpAfter),
            8,
            14
        );
    }

    private static async Task<(Guid Webhook, string Secret)> MakeAsync(HttpClient admin, string url, string[] events)
    {
        var made = await JsonAsync(await admin.PostAsJsonAsync("/api/v1/hooks", new { url, events }));
        return (made.GetProperty("id").GetGuid(), made.GetProperty("secret").GetString()!);
    }

    private static async Task<List<JsonElement>> DeliveriesAsync(HttpClient admin, Guid hook) =>
        [.. (await admin.GetFromJsonAsync<JsonElement>($"/api/v1/hooks/{hook}/deliveries")).GetProperty("items").EnumerateArray()];

    private static async Task<string?> StateAsync(HttpClient admin, Guid hook) =>
        (await admin.GetFromJsonAsync<JsonElement>($"/api/v1/hooks/{hook}")).GetProperty("state").GetString();

    private static async Task<JsonElement> JsonAsync(HttpResponseMessage answer)
    {
        Assert.True(answer.IsSuccessStatusCode, $"{answer.StatusCode}: {await answer.Content.ReadAsStringAsync()}");
        return await answer.Content.ReadFromJsonAsync<JsonElement>();
    }

    private static async Task<PlainBrowser> AdministratorAsync(SendingStage stage)
    {
        var browser = new PlainBrowser(stage.A.Url);
        await browser.SignUpAsync($"Keeper {PageTests.Unique()}");
        var person = (await browser.GoAsync("/")).QuerySelector(".me")!.GetAttribute("href")!;
        using var admin = stage.Admin();
        (
            await admin.PutAsJsonAsync($"/api/v1/accounts/{person["/u/".Length..]}/role", new { role = "administrator" })
        ).EnsureSuccessStatusCode();
        return browser;
    }
}
