using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>A new member with a browser and a token without rate limits. They use the first board.</summary>
internal sealed record Reader(StageOn Stage, AccountView Account, PlainBrowser Browser, HttpClient Api) : IDisposable
{
    public string Name => Account.Name;

    public static async Task<Reader> NewAsync(StageOn stage, string? role = null)
    {
        var (name, browser) = ($"Reader{PageTests.Unique()}", new PlainBrowser(stage.A.Url));
        await browser.SignUpAsync(name);
        var account = (await stage.A.Service<AccountReader>().NamedAsync(name, default))[0];
        var reader = new Reader(stage, account, browser, stage.A.Client(await stage.A.OwnTokenAsync(account, unlimited: true)));
        if (role is not null)
            await reader.BecomeAsync(role);
        return reader;
    }

    public static async Task<JsonNode> AdminAsync(StageOn stage, string call, object? body = null)
    {
        using var http = stage.Admin(stage.A);
        return await CallAsync(http, call, body);
    }

    /// <summary>The slug of a new channel.</summary>
    public static async Task<string> ChannelAsync(StageOn stage, string audience = "everybody")
    {
        var slug = $"c{PageTests.Unique().ToLowerInvariant()}";
        await AdminAsync(
            stage,
            "POST channels",
            new
            {
                slug,
                title = slug,
                audience,
            }
        );
        return slug;
    }

    public Task BecomeAsync(string role) => AdminAsync(Stage, $"PUT accounts/{Account.Id}/role", new { role });

    /// <param name="call">A method, and a path below <c>/api/v1</c>.</param>
    public Task<JsonNode> CallAsync(string call, object? body = null) => CallAsync(Api, call, body);

    public async Task<Guid> OpenAsync(string channel, string body = "A first post") =>
        (Guid)(await CallAsync($"POST channels/{channel}/topics", new { title = "A topic", body }))["id"]!;

    public async Task<Guid> PostAsync(Guid topic, string body = "A reply", Guid? inReplyTo = null) =>
        (Guid)(await CallAsync($"POST topics/{topic}/posts", new { body, inReplyTo }))["id"]!;

    public async Task<Guid> WriteToAsync(params Reader[] people) =>
        (Guid)
            (
                await CallAsync(
                    "POST conversations",
                    new
                    {
                        to = people.Select(p => p.Name),
                        title = "Hello",
                        body = "Hello",
                    }
                )
            )["id"]!;

    public Task<JsonNode> AddAsync(Guid conversation, Reader person) =>
        CallAsync($"POST conversations/{conversation}/people", new { to = new[] { person.Name } });

    public async Task<List<Guid>> ConversationsAsync() => [.. (await ItemsAsync("conversations")).Select(c => (Guid)c["id"]!)];

    public async Task<Guid?> FirstUnreadAsync(Guid topic) => (Guid?)(await CallAsync($"GET topics/{topic}/attention"))["firstUnread"];

    public async Task<List<JsonNode>> ItemsAsync(string path) =>
        [.. (await CallAsync($"GET {path}"))["items"]!.AsArray().OfType<JsonNode>()];

    /// <summary>The kinds and topics of the new notifications, latest first, without those about the account, such as its role. The
    /// number on the bell must agree.</summary>
    public async Task<List<(string Kind, Guid Topic)>> NewsAsync()
    {
        var news = (await ItemsAsync("notifications")).FindAll(n => (bool)n["new"]!);
        await Stage.A.StepAsync();
        var user = Identity.Of((await Stage.A.Service<AccountReader>().FindAsync(Account.Id, default))!, "test", DateTimeOffset.UtcNow);
        await Wait.UntilAsync(
            async () => await Stage.A.Service<NotificationCount>().OfAsync(user, default) is not null,
            "the bell has a number"
        );
        Assert.Equal(news.Count, await Stage.A.Service<NotificationCount>().OfAsync(user, default));
        return news.FindAll(n => (string?)n["kind"] != NotificationKind.Account).ConvertAll(n => ((string)n["kind"]!, (Guid)n["topic"]!));
    }

    public async Task SeeNotificationsAsync() =>
        await CallAsync("PUT notifications/seen", new { upTo = (Guid)(await ItemsAsync("notifications"))[0]["id"]! });

    public async Task<bool> SeesAsync(string page, string selector) => (await Browser.GoAsync(page)).QuerySelector(selector) is not null;

    public Task<LiveTests.Listener> ListenAsync(string path) =>
        LiveTests.Listener.OpenAsync(Stage.B, path, session: Browser.Cookie("connect"));

    public void Dispose()
    {
        Browser.Dispose();
        Api.Dispose();
    }

    private static async Task<JsonNode> CallAsync(HttpClient http, string call, object? body)
    {
        var parts = call.Split(' ');
        using var answer = await http.SendAsync(
            new(new(parts[0]), $"/api/v1/{parts[1]}") { Content = body is null ? null : JsonContent.Create(body) }
        );
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, $"{call}: {(int)answer.StatusCode} {text}");
        return JsonNode.Parse(text)!;
    }
}
