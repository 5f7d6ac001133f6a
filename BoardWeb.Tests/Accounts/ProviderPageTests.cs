using System.Net;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Ring;
using Connect.BoardWeb.Tests.Integrations;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

/// <summary>Sign-in providers that are set in the browser or by the command, on a further node.</summary>
[Trait("Run", "slow")]
public sealed class ProviderPageTests(MariaDbStage stage)
{
    private const string DeadLink = "no longer signs you in";

    public static TheoryData<string, string> Kinds =>
        new()
        {
            { "github", "incorrect_client_credentials" },
            new TheoryDataRow<string, string>("discord", "invalid_client").WithTrait("Run", "all"),
        };

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_provider_is_added_tested_changed_and_removed_and_its_links_stay_with_its_address(string kind, string error)
    {
        await stage.MemberAsync("second person");
        await using var site = await FakeOAuthSite.StartAsync();
        await using var other = await FakeOAuthSite.StartAsync();
        await using var node = await MailServerPageTests.StartAsync(stage.Server, "n3");
        var name = $"octo-{PageTests.Unique()}";
        site.Person = other.Person = (Random.Shared.NextInt64(), name);
        using var admin = new PlainBrowser(node.Url);
        await admin.SignInAsync("administrator", stage.Token);
        var page = await admin.GoAsync("/admin/sign-in");
        Assert.Equal($"{node.Url}/signin/callback/{kind}", page.QuerySelector($"#add-{kind} .copy-text code")!.TextContent);

        page = await admin.SendAsync($"#add-{kind}", ("Authority", site.Url), ("ClientId", FakeOAuthSite.Client), ("ClientSecret", "no"));
        AssertHas(page, "#refusal", "Enter the operator's code");
        Assert.Empty(site.Secrets);
        AssertHas(await SendAsync("add", ("ClientSecret", "wrong")), "#refusal", "does not accept this client ID");
        page = await SendAsync("add", ("ClientSecret", FakeOAuthSite.Secret));
        Assert.NotNull(page.QuerySelector("#confirmation"));
        Assert.DoesNotContain(FakeOAuthSite.Secret, page.DocumentElement.OuterHtml, StringComparison.Ordinal);
        AssertHas(await SendAsync("test"), "main", "reports no error");
        await SignUpAsync(node, kind, name);
        site.Person = (site.Person.Id, "renamed");
        Assert.Equal(name, await SignedInAsync(node, kind));
        using var member = new PlainBrowser(node.Url) { MapRedirect = to => to };
        await member.GoAsync($"/signin/with/{kind}");
        Assert.DoesNotContain(DeadLink, (await member.GoAsync("/account/sign-in")).Body!.TextContent, StringComparison.Ordinal);

        site.ClientSecret = "replaced at the provider";
        AssertHas(await SendAsync("test"), "#refusal", "does not accept this client ID");
        using var visitor = new PlainBrowser(node.Url) { MapRedirect = to => to };
        AssertHas(await visitor.GoAsync($"/signin/with/{kind}"), "#cause", error);

        AssertHas(await SendAsync("change", ("Authority", other.Url)), "#refusal", "Enter the client secret");
        Assert.Empty(other.Secrets);
        Assert.NotNull((await SendAsync("change", ("ClientSecret", FakeOAuthSite.Secret))).QuerySelector("#confirmation"));
        Assert.Null(await SignedInAsync(node, kind));
        AssertHas(await member.GoAsync("/account/sign-in"), "main", DeadLink);

        // A link at the new address is the only method now, so it stays.
        await member.FollowAsync($".sign-in-with a[href*='/with/{kind}']");
        await member.SendAsync(".card-row:not(:has(.notice)) form[action$='unlink']");
        Assert.Equal(HttpStatusCode.Conflict, member.Status);

        await SendAsync("remove");
        await visitor.GoAsync($"/signin/with/{kind}");
        Assert.Equal(HttpStatusCode.NotFound, visitor.Status);
        AssertHas(await admin.GoAsync("/moderation/log"), "main", $"{kind} ({other.Url})");

        async Task<IHtmlDocument> SendAsync(string form, params (string, string)[] fields) =>
            await admin.SendAsync($"#{form}-{kind}", [.. fields, ("Code", await node.Daemon.OperatorCodeAsync())]);
    }

    [Fact, Trait("Run", "all")]
    public async Task An_authority_that_claims_the_issuer_of_another_gets_none_of_its_accounts()
    {
        await using var first = await FakeIssuer.StartAsync();
        await using var second = await FakeIssuer.StartAsync();
        await using var node = await MailServerPageTests.StartAsync(stage.Server, "n3");
        var name = $"Linked {PageTests.Unique()}";
        first.Person = second.Person = (name, name);
        second.Announced = first.Url;
        second.ChangeClaims = claims => claims["iss"] = first.Url;
        await SetAsync(first);
        await SignUpAsync(node, "work", name);

        await SetAsync(second);
        Assert.Null(await SignedInAsync(node, "work"));
        await node.Daemon.RingSettings.ChangeAsync(new(null, ["signIn:work"]), CancellationToken.None);
        await SetAsync(second);
        Assert.Null(await SignedInAsync(node, "work"));
        await SetAsync(first);
        Assert.Equal(name, await SignedInAsync(node, "work"));

        async Task SetAsync(FakeIssuer issuer)
        {
            var values = new Dictionary<string, string>
            {
                ["signIn:work:authority"] = issuer.Url,
                ["signIn:work:clientId"] = FakeIssuer.Client,
                ["signIn:work:clientSecret"] = FakeIssuer.Secret,
            };
            Assert.Null((await node.Daemon.RingSettings.ChangeAsync(new(values), CancellationToken.None)).Trial.Fault);
            node.Service<RingSettingsWatch>().ReadNow();
        }
    }

    private static void AssertHas(IHtmlDocument page, string selector, string text) =>
        Assert.Contains(text, page.QuerySelector(selector)!.TextContent, StringComparison.Ordinal);

    private static async Task SignUpAsync(BoardNode node, string provider, string name)
    {
        using var browser = new PlainBrowser(node.Url) { MapRedirect = to => to };
        await browser.GoAsync($"/signin/with/{provider}");
        Assert.Equal(name, (await browser.SendAsync("main form")).QuerySelector(".me")!.TextContent);
    }

    /// <returns>The name of the account; null if the board offers a new one.</returns>
    private static async Task<string?> SignedInAsync(BoardNode node, string provider)
    {
        using var browser = new PlainBrowser(node.Url) { MapRedirect = to => to };
        var page = await browser.GoAsync($"/signin/with/{provider}");
        Assert.Equal(HttpStatusCode.OK, browser.Status);
        return page.QuerySelector(".me")?.TextContent;
    }
}
