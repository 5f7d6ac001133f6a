using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>Somebody who has signed up, with a browser and a token for one board.</summary>
internal sealed record TestAccount(Guid Id, string Name, PlainBrowser Browser, HttpClient Api) : IDisposable
{
    public static async Task<TestAccount> NewAsync(StageOn stage, BoardNode node, string role = "member")
    {
        var (name, browser) = ($"P{PageTests.Unique()}", new PlainBrowser(node.Url));
        await browser.SignUpAsync(name);
        var account = (await node.Service<AccountReader>().NamedAsync(name, default))[0];
        using var admin = stage.Admin(node);
        (await admin.PutAsJsonAsync($"/api/v1/accounts/{account.Id}/role", new { role })).EnsureSuccessStatusCode();
        return new(account.Id, name, browser, node.Client(await node.OwnTokenAsync(account, unlimited: true)));
    }

    /// <summary>Sends a call of the API, such as <c>GET topics</c>, which must succeed.</summary>
    public async Task<JsonNode> CallAsync(string call, object? body = null)
    {
        using var answer = await SendAsync(call, body);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, $"{call}: {(int)answer.StatusCode} {text}");
        return JsonNode.Parse(text)!;
    }

    /// <summary>The explanation of a call that must fail with this status.</summary>
    public async Task<string> RefusedAsync(int status, string call, object? body = null) =>
        (string)(await TestChannel.JsonAsync(SendAsync(call, body), status))["detail"]!;

    public async Task<(Guid Topic, Guid Post)> TopicAsync(string channel, string title)
    {
        var made = await CallAsync($"POST channels/{channel}/topics", new { title, body = $"About {title}" });
        return ((Guid)made["id"]!, (Guid)made["postId"]!);
    }

    public async Task<Guid> ReplyAsync(Guid topic, string body) =>
        (Guid)(await CallAsync($"POST topics/{topic}/posts", new { body }))["id"]!;

    /// <summary>A field of all items of a list.</summary>
    public async Task<List<string>> ListAsync(string path, string field) =>
        [.. (await CallAsync($"GET {path}"))["items"]!.AsArray().Select(item => $"{item![field]}")];

    public void Dispose()
    {
        Browser.Dispose();
        Api.Dispose();
    }

    private Task<HttpResponseMessage> SendAsync(string call, object? body) =>
        Api.SendAsync(
            new(new(call.Split(' ')[0]), $"/api/v1/{call.Split(' ')[1]}") { Content = body is null ? null : JsonContent.Create(body) }
        );
}
