using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Xunit;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>A smoke test: uses all features of a board and reports what does not work.</summary>
public sealed partial class BoardTour(BoardNode node, string token, WebhookReceiver receiver, SmtpSink sink)
{
    private static readonly string[] NewPosts = ["post.created"];

    private static readonly string[] AllEvents = ["post.created", "topic.created", "post.changed", "report.created"];

    private static readonly string[] OnlyRead = ["read"];

    private const int Attempts = 3;

    /// <summary>The pause before a step is repeated. 2 s.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);

    /// <summary>Pages that everybody can open.</summary>
    private static readonly string[] Pages =
    [
        "/",
        "/c/general",
        "/c/general/feed",
        "/search?q=first",
        "/sitemap.xml",
        $"/sitemap/{DateTime.UtcNow:yyyy-MM}.xml",
        "/top",
        "/tags",
        "/tag/trip",
        "/signin",
        "/signup",
        "/health/live",
        "/health/ready",
    ];

    /// <summary>Pages that the test opens as an administrator.</summary>
    private static readonly string[] AdministratorPages =
    [
        "/",
        "/c/general",
        "/c/general/settings",
        "/c/general/new",
        "/moderation",
        "/moderation/log",
        "/moderation/words",
        "/moderation/replies",
        "/groups",
        "/hooks",
        "/ops",
        "/notifications",
        "/files",
        "/account",
        "/account/mail",
        "/account/close",
        "/account/profile",
        "/account/push",
        "/account/calendar",
        "/account/sign-in",
        "/account/sessions",
        "/account/tokens",
        "/account/two-factor",
    ];

    private static readonly string[] Listings =
    [
        "channels",
        "channels/general/topics",
        "channels/general/unread",
        "search?q=first",
        "decisions",
        "reports",
        "waiting",
        "words",
        "groups",
        "tags",
        "hooks",
        "files",
        "tokens",
        "logins",
        "passkeys",
        "notifications",
    ];

    private static readonly string[] Exports = ["export", "account/export", "channels/general/export.mbox"];

    private readonly List<string> _faults = [];

    /// <summary>Creates at least one row of most kinds. The tour does not need the latest row of each kind.</summary>
    /// <returns>The id of a topic.</returns>
    public async Task<Guid> FillAsync()
    {
        using var admin = node.Client(token);
        var topic = await TopicAsync(admin, "general", "The first topic");
        await JsonAsync(admin.PostAsJsonAsync("/api/v1/hooks", new { url = $"{receiver.Url}/real", events = NewPosts }));
        using var browser = new PlainBrowser(node.Url);
        var name = $"Victim {PageTests.Unique()}";
        await browser.SignUpAsync(name);
        var account = (await node.Service<AccountReader>().NamedAsync(name, CancellationToken.None))[0];
        using var victim = node.Client(await node.OwnTokenAsync(account, unlimited: true));
        await JsonAsync(victim.PostAsJsonAsync("/api/v1/tokens", new { label = "narrow", scopes = OnlyRead }));
        await JsonAsync(admin.PostAsJsonAsync("/api/v1/channels", new { slug = "victims", title = "Victims" }));
        var second = await TopicAsync(victim, "victims", "Another topic");
        var post = (await JsonAsync(admin.PostAsJsonAsync($"/api/v1/topics/{second}/posts", new { body = $"Hello @\"{name}\"" })))
            .GetProperty("id")
            .GetGuid();
        var own = (await JsonAsync(victim.PostAsJsonAsync($"/api/v1/topics/{second}/posts", new { body = "An answer", inReplyTo = post })))
            .GetProperty("id")
            .GetGuid();
        await JsonAsync(victim.PutAsJsonAsync($"/api/v1/posts/{own}", new { body = "A better answer" }));
        await JsonAsync(victim.PutAsJsonAsync($"/api/v1/posts/{post}/reactions/like", new { }));
        await JsonAsync(victim.PostAsJsonAsync($"/api/v1/posts/{post}/reports", new { reason = "for a test" }));
        await JsonAsync(victim.PutAsJsonAsync($"/api/v1/topics/{second}/read", new { upTo = post }));
        await JsonAsync(victim.PutAsJsonAsync("/api/v1/account/here", new { shown = false }));
        await JsonAsync(
            victim.PostAsync("/api/v1/files?name=a.txt", new ByteArrayContent(Encoding.UTF8.GetBytes("Some plain text of a file.")))
        );
        await SubscribeAsync(victim, "victim@reader.example");
        await JsonAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{second}", new { pinned = true }));
        await FillForumAsync(admin, victim, name);
        await JsonAsync(admin.PostAsJsonAsync("/api/v1/hooks", new { url = $"{receiver.Url}/other", events = AllEvents }));
        await sink.WaitAsync("victim@reader.example", "you");
        return topic;
    }

    /// <summary>A group, and a topic with a tag, a poll, a vote and an answer.</summary>
    private static async Task FillForumAsync(HttpClient admin, HttpClient member, string name)
    {
        var group = (await JsonAsync(admin.PostAsJsonAsync("/api/v1/groups", new { name = "crew" }))).GetProperty("id").GetGuid();
        await JsonAsync(admin.PatchAsJsonAsync($"/api/v1/groups/{group}/members", new { add = (string[])[name] }));
        var poll = new
        {
            question = "When?",
            choices = (string[])["Friday", "Saturday"],
            closesAt = DateTimeOffset.UtcNow.AddDays(1),
        };
        var question = new
        {
            title = "A question",
            body = "Please vote.",
            tags = (string[])["trip"],
            poll,
        };
        var asked = await JsonAsync(admin.PostAsJsonAsync("/api/v1/channels/general/topics", question));
        var (topic, post) = (asked.GetProperty("id").GetGuid(), asked.GetProperty("postId").GetGuid());
        var choice = (await JsonAsync(member.GetAsync($"/api/v1/posts/{post}/poll")))
            .GetProperty("choices")[0]
            .GetProperty("id")
            .GetString();
        await JsonAsync(member.PutAsJsonAsync($"/api/v1/posts/{post}/poll/vote", new { choices = new[] { choice } }));
        var answer = await JsonAsync(member.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "Friday." }));
        await JsonAsync(admin.PutAsJsonAsync($"/api/v1/topics/{topic}/answer", new { post = answer.GetProperty("id").GetGuid() }));
    }

    /// <summary>Returns what does not work, or an empty list.</summary>
    public async Task<IReadOnlyList<string>> FaultsAsync()
    {
        _faults.Clear();
        using var guest = node.Client();
        using var admin = node.Client(token);
        foreach (var page in Pages)
            await TryAsync(page, async () => await TextAsync(guest, page));
        await TryAsync("/metrics", node.MetricsAsync);
        using var browser = new PlainBrowser(node.Url);
        await TryAsync("an administrator signs in", async () =>
            Assert.NotNull((await browser.SignInAsync("administrator", token)).QuerySelector(".me"))
        );
        foreach (var page in AdministratorPages)
        {
            await TryAsync($"{page} for an administrator", async () =>
            {
                await browser.GoAsync(page);
                Assert.Equal((page, HttpStatusCode.OK), (browser.Path, browser.Status));
            });
        }
        foreach (var listing in Listings)
            await TryAsync($"GET /api/v1/{listing}", () => ReadAllPagesAsync(admin, listing));
        foreach (var export in Exports)
            await TryAsync($"GET /api/v1/{export}", async () => await TextAsync(admin, $"/api/v1/{export}"));
        await TryAsync("every channel", async () =>
        {
            foreach (var page in await EveryTopicAsync(admin))
                await TryAsync(page, async () => await TextAsync(guest, page));
        });
        await TryAsync("somebody signs up, and in again", SignUpAsync);
        await TryAsync("a new post", () => PostAsync(admin, guest, browser));
        await TryAsync("a digest", () => DigestAsync(admin));
        return [.. _faults];
    }

    /// <summary>Repeats a step that fails, because the machine may be busy. A malformed row causes a failure every time.</summary>
    private async Task TryAsync(string what, Func<Task> part)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await part().WaitAsync(Soon * 2);
                return;
            }
            catch (Exception e)
            {
                if (attempt < Attempts)
                {
                    await Task.Delay(Pause);
                    continue;
                }
                _faults.Add($"{what}: {e.Message.ReplaceLineEndings(" ")}");
                return;
            }
        }
    }

    /// <summary>Checks that a new post soon appears in all places, and first in its channel.</summary>
    private async Task PostAsync(HttpClient admin, HttpClient guest, PlainBrowser browser)
    {
        var word = $"word{PageTests.Unique()}";
        var topic = await TopicAsync(admin, "general", $"About {word}");
        using var stream = await LiveTests.Listener.OpenAsync(node, $"/t/{topic}/live");
        await stream.NextAsync("ping");
        // The search shows one post of each topic, so the reply needs a word that the title lacks.
        var post = (await JsonAsync(admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = $"A reply with {word} re{word}" })))
            .GetProperty("id")
            .GetGuid();
        var places = new Dictionary<string, Func<Task<bool>>>
        {
            ["first in its channel"] = async () =>
                (await browser.GoAsync("/c/general"))
                    .QuerySelector("main .list .title")
                    ?.TextContent.Contains(word, StringComparison.Ordinal) == true,
            ["on its page"] = async () => (await TextAsync(guest, $"/t/{topic}")).Contains($"p-{post}", StringComparison.Ordinal),
            ["in the feed"] = async () => (await TextAsync(guest, "/c/general/feed")).Contains(word, StringComparison.Ordinal),
            ["found"] = async () => (await TextAsync(guest, $"/search?q=re{word}")).Contains($"{post}", StringComparison.Ordinal),
            ["told to a webhook"] = () =>
                Task.FromResult(
                    receiver.Deliveries.Any(t => t.Path == "/real" && t.Body.Contains($"A reply with {word}", StringComparison.Ordinal))
                ),
        };
        await TryAsync("a new post is live", async () =>
        {
            while (!(await stream.NextAsync("post")).Data.Contains($"{post}", StringComparison.Ordinal)) { }
        });
        foreach (var (place, isThere) in places)
            await TryAsync($"a new post is {place}", () => Wait.UntilAsync(isThere, place));
    }

    private async Task SignUpAsync()
    {
        var name = $"Newcomer {PageTests.Unique()}";
        using (var first = new PlainBrowser(node.Url))
            await first.SignUpAsync(name);
        using var again = new PlainBrowser(node.Url);
        Assert.Equal(name, (await again.SignInAsync(name, PlainBrowser.Password)).QuerySelector(".me")?.TextContent);
    }

    private async Task DigestAsync(HttpClient admin)
    {
        var (name, address) = ($"Reader {PageTests.Unique()}", $"{PageTests.Unique()}@reader.example");
        var given = await JsonAsync(
            admin.PostAsJsonAsync(
                "/api/v1/tokens",
                new
                {
                    account = name,
                    label = "all",
                    unlimited = true,
                }
            )
        );
        using var reader = node.Client(given.GetProperty("token").GetString());
        await TopicAsync(admin, "general", "Called", $"Hello @\"{name}\"");
        await SubscribeAsync(reader, address);
        await sink.WaitAsync(address, "mentioned you");
    }

    private async Task SubscribeAsync(HttpClient who, string address)
    {
        await JsonAsync(who.PutAsJsonAsync("/api/v1/mail/address", new { address }));
        var mail = await sink.WaitAsync(address, "Confirm your email address");
        await JsonAsync(who.PostAsJsonAsync("/api/v1/mail/confirm", new { token = LinkToken().Match(mail.TextBody!).Groups[1].Value }));
        await JsonAsync(who.PutAsJsonAsync("/api/v1/mail/digest", new { frequency = "daily" }));
    }

    /// <summary>Reads all pages of a listing, and so every row.</summary>
    private static async Task ReadAllPagesAsync(HttpClient admin, string listing)
    {
        var address = $"/api/v1/{listing}";
        for (var after = ""; ; )
        {
            var page = JsonSerializer.Deserialize<JsonElement>(await TextAsync(admin, address + after));
            if (page.GetProperty("next").GetString() is not { } next)
                return;
            after = $"{(address.Contains('?', StringComparison.Ordinal) ? '&' : '?')}after={next}";
        }
    }

    /// <summary>The addresses of all topics of all channels and their feeds.</summary>
    private static async Task<IReadOnlyList<string>> EveryTopicAsync(HttpClient admin)
    {
        var topics = new List<string>();
        foreach (
            var channel in JsonSerializer
                .Deserialize<JsonElement>(await TextAsync(admin, "/api/v1/channels"))
                .GetProperty("items")
                .EnumerateArray()
        )
        {
            var slug = channel.GetProperty("slug").GetString()!;
            if (!PlainSlug().IsMatch(slug))
                continue; // a malformed slug has no page
            topics.Add($"/c/{slug}");
            var items = JsonSerializer
                .Deserialize<JsonElement>(await TextAsync(admin, $"/api/v1/channels/{slug}/topics"))
                .GetProperty("items");
            topics.AddRange(
                items.EnumerateArray().Select(t => t.GetProperty("id").GetGuid()).SelectMany(id => new[] { $"/t/{id}", $"/t/{id}/feed" })
            );
        }
        return topics;
    }

    private static async Task<Guid> TopicAsync(HttpClient by, string channel, string title, string body = "Its first post") =>
        (await JsonAsync(by.PostAsJsonAsync($"/api/v1/channels/{channel}/topics", new { title, body }))).GetProperty("id").GetGuid();

    private static async Task<string> TextAsync(HttpClient http, string address)
    {
        using var answer = await http.GetAsync(address);
        var text = await answer.Content.ReadAsStringAsync();
        return answer.IsSuccessStatusCode ? text : throw new HttpRequestException($"{(int)answer.StatusCode}");
    }

    private static async Task<JsonElement> JsonAsync(Task<HttpResponseMessage> request)
    {
        using var answer = await request;
        var text = await answer.Content.ReadAsStringAsync();
        return answer.IsSuccessStatusCode
            ? JsonSerializer.Deserialize<JsonElement>(text)
            : throw new HttpRequestException($"{answer.RequestMessage!.RequestUri!.AbsolutePath}: {(int)answer.StatusCode} {text}");
    }

    [GeneratedRegex(@"mail/confirm\?token=(\S+)")]
    private static partial Regex LinkToken();

    [GeneratedRegex("^[a-z0-9][a-z0-9-]+$")]
    private static partial Regex PlainSlug();
}
