using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Somebody who has signed up, with their browser and a token of their own.</summary>
internal sealed record SignedUp(Guid Id, string Name, PlainBrowser Browser, HttpClient Api) : IDisposable
{
    public static async Task<SignedUp> OnAsync(BoardNode node)
    {
        var (name, browser) = ($"Person{PageTests.Unique()}", new PlainBrowser(node.Url));
        await browser.SignUpAsync(name);
        var account = (await node.Service<AccountReader>().NamedAsync(name, default))[0];
        return new(account.Id, name, browser, node.Client(await node.OwnTokenAsync(account, unlimited: true)));
    }

    public Task<JsonNode> PostAsync(string path, object body, int status = 201) =>
        TestChannel.JsonAsync(Api.PostAsJsonAsync($"/api/v1/{path}", body), status);

    public Task<JsonNode> ChangeAsync(object profile, int status = 200) =>
        TestChannel.JsonAsync(Api.PatchAsJsonAsync($"/api/v1/accounts/{Id}", profile), status);

    public void Dispose()
    {
        Browser.Dispose();
        Api.Dispose();
    }
}
