using System.Net;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

/// <summary>OpenID Connect issuers that differ from the usual one. A board keeps the configuration of an issuer, so each test starts its
/// own board.</summary>
[Trait("Run", "slow")]
public sealed class IssuerTests(MariaDbStage stage)
{
    private const string Tenant = "0a1b2c3d-0000-4000-8000-000000000001",
        OtherTenant = "0a1b2c3d-0000-4000-8000-000000000002";

    [Fact]
    public async Task An_issuer_that_takes_only_HTTP_Basic_works_whatever_it_announces()
    {
        await using var honest = await FakeIssuer.StartAsync();
        await using var silent = await FakeIssuer.StartAsync();
        await using var pushed = await FakeIssuer.StartAsync();
        honest.AnnouncedMethods = ["client_secret_basic"];
        (pushed.AnnouncedMethods, pushed.TakesPushedRequests) = (["client_secret_basic", "client_secret_post"], true);
        FakeIssuer[] issuers = [honest, silent, pushed];
        foreach (var issuer in issuers)
            (issuer.TakesOnlyBasic, issuer.ClientSecret) = (true, "a+secret: with/signs & ü=%41");
        await using var node = await StartAsync(issuers);
        for (var round = 0; round < 2; round++)
        for (var site = 0; site < issuers.Length; site++)
            Assert.NotNull((await SignInAsync(node, site)).Page.QuerySelector("#name"));
        Assert.Equal([0, 1, 1], issuers.Select(issuer => issuer.RefusedClients));
        Assert.Empty(issuers.SelectMany(issuer => issuer.Complaints));
    }

    [Fact]
    public async Task An_authority_for_all_tenants_signs_in_only_with_the_issuer_of_the_tokens_tenant()
    {
        await using var common = await FakeIssuer.StartAsync();
        await using var bound = await FakeIssuer.StartAsync();
        (common.Announced, common.IssuerOfKey) = (common.Url + "/{tenantid}/v2.0", common.Url + "/{tenantid}/v2.0");
        (bound.Announced, bound.IssuerOfKey) = (bound.Url + "/{tenantid}/v2.0", $"{bound.Url}/{Tenant}/v2.0");
        await using var node = await StartAsync(common, bound);
        (int Site, string Issuer, string? Tenant, bool IsValid)[] tokens =
        [
            (0, $"{common.Url}/{Tenant}/v2.0", Tenant, true),
            (0, $"{common.Url}/{OtherTenant}/v2.0", OtherTenant, true),
            (0, $"{common.Url}/{OtherTenant}/v2.0", Tenant, false),
            (0, $"{common.Url}/{Tenant}/v2.0", null, false),
            (0, $"https://another.example/{Tenant}/v2.0", Tenant, false),
            (0, common.Announced, "{tenantid}", false),
            (1, $"{bound.Url}/{Tenant}/v2.0", Tenant, true),
            (1, $"{bound.Url}/{OtherTenant}/v2.0", OtherTenant, false),
        ];
        foreach (var token in tokens)
        {
            common.ChangeClaims = bound.ChangeClaims = claims =>
            {
                claims["iss"] = token.Issuer;
                if (token.Tenant is not null)
                    claims["tid"] = token.Tenant;
            };
            var (status, _) = await SignInAsync(node, token.Site);
            Assert.Equal((token, token.IsValid ? HttpStatusCode.OK : HttpStatusCode.BadRequest), (token, status));
        }
    }

    [Fact]
    public async Task A_refused_request_gets_a_page_with_the_cause()
    {
        await using var pushed = await FakeIssuer.StartAsync();
        await using var plain = await FakeIssuer.StartAsync();
        pushed.TakesPushedRequests = true;
        await using var node = await StartAsync(pushed, plain);
        (string Type, string Body, string Shown)[] refusals =
        [
            (
                "application/json",
                """{"error":"invalid_request","error_description":"Unknown <b>URI</b>\r\n"}""",
                "request: Unknown <b>URI</b>"
            ),
            ("application/json", """{"error":"invalid_scope"}""", "gave: invalid_scope\n"),
            ("application/json", "{}", "response is not valid"),
            ("application/json", "{", "response is not valid"),
            ("text/html", "<h1>Bad gateway</h1>", "response is not valid"),
        ];
        foreach (var (type, body, shown) in refusals)
        {
            pushed.RefusalOfPush = (type, body);
            var (status, page) = await SignInAsync(node, 0);
            Assert.Equal(HttpStatusCode.BadGateway, status);
            Assert.Contains(shown, page.QuerySelector("main")!.TextContent);
            Assert.Equal("/signin?returnUrl=%2Fpeople", page.QuerySelector("main .other a")!.GetAttribute("href"));
        }
        plain.ClientSecret = "a new secret that the board does not have";
        Assert.EndsWith("invalid_client", (await SignInAsync(node, 1)).Page.QuerySelector("#cause")!.TextContent);
    }

    [Fact]
    public async Task A_provider_of_a_node_keeps_its_own_links_and_gets_none_of_another_one()
    {
        await using var old = await FakeIssuer.StartAsync();
        await using var added = await FakeIssuer.StartAsync();
        var (issuer, name) = ("https://login.example/tenant", $"Linked {PageTests.Unique()}");
        foreach (var site in new[] { old, added })
            (site.Announced, site.Person, site.ChangeClaims) = (issuer, (name, name), claims => claims["iss"] = issuer);
        await using var node = await StartAsync(old, added);
        var link = ExternalIdentity.Of("site0", issuer, name);
        await node.Service<ExternalLogins>().SignUpAsync(name, null, link, (_, _) => []);

        Assert.Equal(name, (await SignInAsync(node, 0)).Page.QuerySelector(".me")?.TextContent);
        var other = (await SignInAsync(node, 1)).Page;
        Assert.Equal((false, true), (other.QuerySelector(".me") is not null, other.QuerySelector("#name") is not null));
    }

    [Fact]
    public async Task A_provider_from_before_the_upgrade_keeps_the_links_of_other_names_and_a_later_one_gets_none()
    {
        await using var old = await FakeIssuer.StartAsync();
        await using var added = await FakeIssuer.StartAsync();
        var (issuer, name) = ("https://login.example/tenant", $"Linked {PageTests.Unique()}");
        foreach (var site in new[] { old, added })
            (site.Announced, site.Person, site.ChangeClaims) = (issuer, (name, name), claims => claims["iss"] = issuer);
        await using var node = await StartAsync(old, added);
        var before = DateTimeOffset.UtcNow.AddMinutes(-1);
        await node.Service<ExternalLogins>().SignUpAsync(name, null, ExternalIdentity.Of("former-name", issuer, name), (_, _) => []);
        node.Settings.StateFolder = Path.Combine(stage.Server.Folder, $"state-{PageTests.Unique()}");
        var file = new StateFile<EarlierProviders>(node.Settings.StateFolder, EarlierProviders.FileName);
        var noted = EarlierProviders.Of(node.Settings);

        file.Write(new(noted.Until.AddMinutes(1), noted.Sites[..1]));
        Assert.Equal((name, null), (await NameAsync(0), await NameAsync(1)));
        file.Write(noted with { Until = before });
        Assert.Null(await NameAsync(0));

        async Task<string?> NameAsync(int site) => (await SignInAsync(node, site)).Page.QuerySelector(".me")?.TextContent;
    }

    private static async Task<(HttpStatusCode Status, IHtmlDocument Page)> SignInAsync(BoardNode node, int site)
    {
        using var browser = new PlainBrowser(node.Url) { MapRedirect = to => to };
        var page = await browser.GoAsync($"/signin/with/site{site}?returnUrl=%2Fpeople");
        return (browser.Status, page);
    }

    private async Task<BoardNode> StartAsync(params FakeIssuer[] issuers)
    {
        SignInSettings[] sites =
        [
            .. issuers.Select(
                (issuer, number) =>
                    new SignInSettings
                    {
                        Name = $"site{number}",
                        Authority = issuer.Url,
                        ClientId = FakeIssuer.Client,
                        ClientSecret = issuer.ClientSecret,
                    }
            ),
        ];
        var node = await BoardNode.StartAsync(stage.Server, "n3", s => s.Web.SignIn = sites);
        await node.ReadyAsync();
        return node;
    }
}
