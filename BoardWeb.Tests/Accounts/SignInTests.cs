using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Tests.Api;
using Connect.BoardWeb.Tests.Groups;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

/// <summary>Sign-in with other sites: a fake OpenID Connect issuer and a fake Facebook, on two nodes.</summary>
[Trait("Run", "slow")]
public sealed class SignInTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    public static TheoryData<string, string> Sites =>
        new()
        {
            { "MariaDB", "example" },
            { "MariaDB", "facebook" },
            new TheoryDataRow<string, string>("MySQL", "example").WithTrait("Run", "all"),
            new TheoryDataRow<string, string>("MySQL", "facebook").WithTrait("Run", "all"),
        };

    [Theory]
    [MemberData(nameof(Sites))]
    public async Task A_person_from_another_site_chooses_a_name_once_and_can_sign_in_on_every_node(string engine, string site)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        var (subject, name) = Person(stage, site);
        using var browser = Browser(stage, stage.A);
        await browser.GoAsync("/signin?returnUrl=%2Fc%2Fgeneral");
        var page = await browser.FollowAsync($".sign-in-with a[href*='/with/{site}']");
        // The sign-in starts on one node and returns to the other.
        Assert.Contains(browser.Visited, p => p.StartsWith($"{stage.B.Url}/signin/callback/", StringComparison.Ordinal));
        Assert.Equal(name, page.QuerySelector("#name")!.GetAttribute("value"));
        Assert.Null(page.QuerySelector(".me"));
        page = await browser.SendAsync("main form");
        Assert.Equal((name, "/c/general"), (page.QuerySelector(".me")!.TextContent, browser.Path));

        // The account exists now, so another browser on the other node does not ask for a name.
        using var other = Browser(stage, stage.B);
        await other.GoAsync("/signup");
        page = await other.FollowAsync($".sign-in-with a[href*='/with/{site}']");
        Assert.Equal((name, "/"), (page.QuerySelector(".me")!.TextContent, other.Path));
        Assert.Empty(stage.Issuer.Complaints);

        var kept = await stage.SqlAsync(c =>
            c.Query(
                    """
                    SELECT l.provider, l.subject_hash, l.linked
                    FROM external_login l JOIN account a ON a.id = l.account_id
                    WHERE a.name = @name
                    """,
                    new { name }
                )
                .Single()
        );
        // The fake is at another address than Facebook, so it does not get Facebook's links.
        var issuer = site == "example" ? stage.Issuer.Url : $"{stage.Facebook.Url.TrimEnd('/')}\nhttps://www.facebook.com";
        Assert.Equal(
            (site, Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{issuer}\n{subject}")))),
            ((string)kept.provider, Convert.ToHexString((byte[])kept.subject_hash))
        );
        Assert.All<string>(["connect", "connect-external", "connect-form"], cookie =>
            Assert.DoesNotContain("mail.example", other.Cookie(cookie) ?? "", StringComparison.Ordinal)
        );
        Assert.Null(other.Cookie("connect-external"));
    }

    public static TheoryData<string> InvalidTokens =>
        new(
            "nonce",
            "no nonce",
            "audience",
            "issuer",
            "no subject",
            "old",
            "alg none",
            "alg none with a signature",
            "no signature",
            "shared secret",
            "another key",
            "changed after it was signed"
        );

    [Theory]
    [MemberData(nameof(InvalidTokens))]
    public async Task An_invalid_ID_token_does_not_sign_in(string what)
    {
        var (_, name) = Person(mariaDb, "example");
        using var anotherKey = what == "another key" ? FakeIssuer.NewKey() : null;
        try
        {
            mariaDb.Issuer.ChangeClaims = what switch
            {
                "nonce" => c => c["nonce"] = "another",
                "no nonce" => c => c.Remove("nonce"),
                "audience" => c => c["aud"] = "another-client",
                "issuer" => c => c["iss"] = "https://another.example",
                "no subject" => c => c.Remove("sub"),
                "old" => c =>
                    (c["iat"], c["exp"]) = (
                        DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 900,
                        DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 600
                    ),
                _ => null,
            };
            mariaDb.Issuer.Sign = what switch
            {
                "alg none" => (_, c) => FakeIssuer.Jwt("""{"alg":"none","typ":"JWT"}""", c, _ => []),
                "alg none with a signature" => (i, c) => FakeIssuer.Jwt("""{"alg":"none","typ":"JWT"}""", c, i.SignRs256),
                "no signature" => (_, c) => FakeIssuer.Jwt("""{"alg":"RS256","kid":"one","typ":"JWT"}""", c, _ => []),
                "shared secret" => (_, c) =>
                    FakeIssuer.Jwt("""{"alg":"HS256","typ":"JWT"}""", c, b =>
                        HMACSHA256.HashData(Encoding.ASCII.GetBytes(FakeIssuer.Secret), b)
                    ),
                "another key" => (_, c) =>
                    FakeIssuer.Jwt("""{"alg":"RS256","kid":"one","typ":"JWT"}""", c, b =>
                        anotherKey!.SignData(b, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
                    ),
                "changed after it was signed" => Changed,
                _ => null,
            };
            var redeemed = mariaDb.Issuer.Redeemed;
            using var browser = Browser(mariaDb, mariaDb.A);
            var page = await browser.GoAsync("/signin/with/example?returnUrl=%2F");
            Assert.Equal(HttpStatusCode.BadRequest, browser.Status);
            Assert.Equal(redeemed + 1, mariaDb.Issuer.Redeemed); // the board did request the token
            Assert.Contains("is not valid", page.QuerySelector("[role=alert]")!.TextContent, StringComparison.Ordinal);
            Assert.Null(page.QuerySelector(".me"));
            Assert.Null(browser.Cookie("connect"));
            Assert.Null(browser.Cookie("connect-external"));
        }
        finally
        {
            (mariaDb.Issuer.ChangeClaims, mariaDb.Issuer.Sign) = (null, null);
        }
        Assert.Equal(0, await mariaDb.SqlAsync(c => c.ExecuteScalar<int>("SELECT COUNT(*) FROM account WHERE name = @name", new { name })));
    }

    /// <summary>The signature of one token on the claims of another.</summary>
    private static string Changed(FakeIssuer issuer, Dictionary<string, object> claims)
    {
        var parts = FakeIssuer.Jwt("""{"alg":"RS256","kid":"one","typ":"JWT"}""", claims, issuer.SignRs256).Split('.');
        claims["sub"] = "somebody-else";
        return $"{parts[0]}.{FakeIssuer.Jwt("{}", claims, _ => []).Split('.')[1]}.{parts[2]}";
    }

    [Theory]
    [InlineData("example")]
    [InlineData("facebook")]
    public async Task A_callback_works_once_and_only_in_the_browser_that_started_the_sign_in(string site)
    {
        Person(mariaDb, site);
        // The attacker signs in at the other site and saves the callback address for the victim.
        Uri? answer = null;
        using var attacker = new PlainBrowser(mariaDb.A.Url)
        {
            MapRedirect = to => to.AbsolutePath.StartsWith("/signin/callback/", StringComparison.Ordinal) ? Keep(to) : to,
        };
        await attacker.GoAsync($"/signin/with/{site}");
        Assert.NotNull(answer);
        using var victim = Browser(mariaDb, mariaDb.A);
        var page = await victim.GoAsync(answer.PathAndQuery);
        Assert.Equal(HttpStatusCode.BadRequest, victim.Status);
        Assert.Contains("another browser", page.QuerySelector("[role=alert]")!.TextContent, StringComparison.Ordinal);
        Assert.Null(victim.Cookie("connect-external"));

        using var browser = Browser(mariaDb, mariaDb.A);
        page = await browser.GoAsync($"/signin/with/{site}");
        Assert.NotNull(page.QuerySelector("#name"));
        var once = browser.Visited.Last(p => p.Contains("/signin/callback/", StringComparison.Ordinal));
        page = await browser.GoAsync(once);
        Assert.Equal(HttpStatusCode.BadRequest, browser.Status);
        foreach (var forged in new[] { "state=forged&code=x", "code=x", "state=&code=", "error=server_error", "" })
        {
            await browser.GoAsync($"/signin/callback/{site}?{forged}");
            Assert.InRange((int)browser.Status, 400, 499);
        }

        Uri Keep(Uri to)
        {
            answer = to;
            return new(mariaDb.A.Url + "/reset");
        }
    }

    [Theory]
    [InlineData("example")]
    [InlineData("facebook")]
    public async Task A_cancelled_sign_in_shows_a_clear_message(string site)
    {
        Person(mariaDb, site);
        mariaDb.Issuer.Refuses = mariaDb.Facebook.Refuses = true;
        try
        {
            using var browser = Browser(mariaDb, mariaDb.A);
            var page = await browser.GoAsync($"/signin/with/{site}");
            Assert.Contains("cancelled the sign-in", page.QuerySelector("[role=alert]")!.TextContent, StringComparison.Ordinal);
            Assert.Null(browser.Cookie("connect"));
        }
        finally
        {
            mariaDb.Issuer.Refuses = mariaDb.Facebook.Refuses = false;
        }
    }

    [Theory, Trait("Run", "all")]
    [InlineData("asleep")]
    [InlineData("example")]
    [InlineData("facebook")]
    public async Task A_site_that_does_not_respond_times_out_without_delaying_other_readers(string site)
    {
        Person(mariaDb, site);
        mariaDb.Issuer.TokensSleep = mariaDb.Facebook.ProfilesSleep = true;
        try
        {
            var people = Enumerable
                .Range(0, 4)
                .Select(async _ =>
                {
                    using var browser = Browser(mariaDb, mariaDb.A);
                    var page = await browser.GoAsync($"/signin/with/{site}");
                    Assert.Equal(HttpStatusCode.BadGateway, browser.Status);
                    Assert.Contains("does not respond", page.QuerySelector("[role=alert]")!.TextContent, StringComparison.Ordinal);
                })
                .ToList();
            using var reader = new PlainBrowser(mariaDb.A.Url);
            await reader.GoAsync("/signin");
            Assert.Equal(HttpStatusCode.OK, reader.Status);
            await Task.WhenAll(people);
        }
        finally
        {
            mariaDb.Issuer.TokensSleep = mariaDb.Facebook.ProfilesSleep = false;
        }
    }

    [Theory]
    [InlineData("//evil.example/")]
    [InlineData("/\\evil.example")]
    [InlineData("https://evil.example/")]
    [InlineData("javascript:alert(1)")]
    [InlineData("/\t/evil.example")]
    [InlineData("/\r\nSet-Cookie: connect=mine")]
    public async Task A_sign_in_with_another_site_returns_only_to_this_board(string returnUrl)
    {
        var (_, name) = Person(mariaDb, "example");
        using var browser = Browser(mariaDb, mariaDb.A);
        await browser.GoAsync($"/signin/with/example?returnUrl={Uri.EscapeDataString(returnUrl)}");
        var page = await browser.SendAsync("main form", ("ReturnUrl", returnUrl));
        Assert.Equal((name, "/"), (page.QuerySelector(".me")!.TextContent, browser.Path));
    }

    [Fact]
    public async Task A_new_account_needs_a_valid_and_unused_name()
    {
        var taken = $"Taken {PageTests.Unique()}";
        using (var first = new PlainBrowser(mariaDb.A.Url))
            await first.SignUpAsync(taken);
        var group = await mariaDb.GroupAsync();
        Person(mariaDb, "example", "<script>alert(1)</script> 🎈 x@mail.example");
        using var browser = Browser(mariaDb, mariaDb.A);
        var page = await browser.GoAsync("/signin/with/example");
        Assert.Equal("", page.QuerySelector("#name")!.GetAttribute("value")); // the board does not suggest an email address
        foreach (
            var (name, status) in new[]
            {
                ("", HttpStatusCode.UnprocessableEntity),
                ("x\u202Ey", HttpStatusCode.UnprocessableEntity),
                ("<b>", HttpStatusCode.UnprocessableEntity),
                (taken, HttpStatusCode.Conflict),
                (group.Name, HttpStatusCode.Conflict),
                (taken.ToUpperInvariant().Replace(' ', '_'), HttpStatusCode.Conflict),
            }
        )
        {
            page = await browser.SendAsync("main form", ("Name", name));
            Assert.Equal(status, browser.Status);
            Assert.NotEmpty(page.QuerySelector(".fault")!.TextContent);
            Assert.Null(page.QuerySelector(".me"));
        }
        var form = (IHtmlFormElement)page.QuerySelector("main form")!;
        var free = $"Free {PageTests.Unique()}";
        page = await browser.SendFormAsync(form, ("Name", free));
        Assert.Equal(free, page.QuerySelector(".me")!.TextContent);
        // Sending the form again creates no second account, because the cookie is gone.
        await browser.SendFormAsync(form, ("Name", $"Second {PageTests.Unique()}"));
        Assert.Equal(HttpStatusCode.BadRequest, browser.Status);
        Person(mariaDb, "example", "  Ann   O'Neill 🎈 ");
        using var other = Browser(mariaDb, mariaDb.A);
        Assert.Equal("Ann ONeill", (await other.GoAsync("/signin/with/example")).QuerySelector("#name")!.GetAttribute("value"));
    }

    [Fact]
    public async Task Bans_and_signing_out_everywhere_apply_to_sign_ins_with_other_sites()
    {
        Person(mariaDb, "example");
        using var browser = Browser(mariaDb, mariaDb.A);
        await browser.GoAsync("/signin/with/example");
        var page = await browser.SendAsync("main form");
        var person = page.QuerySelector(".me")!.GetAttribute("href")!["/u/".Length..];
        using var admin = mariaDb.Admin(mariaDb.A);
        (
            await admin.PutAsJsonAsync($"/api/v1/accounts/{person}/ban", new { until = DateTimeOffset.UtcNow.AddDays(1), reason = "spam" })
        ).EnsureSuccessStatusCode();
        using var again = Browser(mariaDb, mariaDb.A);
        page = await again.GoAsync("/signin/with/example");
        Assert.NotNull(page.QuerySelector(".me")); // a banned member can still read
        await again.GoAsync("/new-topic");
        page = await again.SendAsync("main form", ("Title", "banned"), ("Body", "banned"));
        Assert.Equal(HttpStatusCode.Forbidden, again.Status);
        Assert.Contains("spam", page.Body!.TextContent, StringComparison.Ordinal);
        await again.GoAsync("/account");
        await again.SendAsync("#everywhere");
        Assert.Null((await browser.GoAsync("/")).QuerySelector(".me"));
    }

    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL", Traits = ["Run", "all"])]
    public async Task An_account_can_unlink_other_sites_but_not_its_only_sign_in_method(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        Person(stage, "example");
        var name = $"Linked {PageTests.Unique()}";
        using var owner = Browser(stage, stage.A);
        await owner.SignUpAsync(name);
        await owner.GoAsync("/account/sign-in");
        var page = await owner.FollowAsync("a[href*='/with/example']");
        Assert.Equal("/account/sign-in", owner.Path);
        Assert.Contains("Example", page.QuerySelector("#links b")!.TextContent, StringComparison.Ordinal);
        using var other = Browser(stage, stage.B);
        Assert.Equal(name, (await other.GoAsync("/signin/with/example")).QuerySelector(".me")!.TextContent);

        // Another account cannot link the same person.
        using var thief = Browser(stage, stage.A);
        await thief.SignUpAsync($"Thief {PageTests.Unique()}");
        await thief.GoAsync("/account/sign-in");
        page = await thief.FollowAsync("a[href*='/with/example']");
        Assert.Equal(HttpStatusCode.Conflict, thief.Status);
        Assert.Contains(name, page.QuerySelector("[role=alert]")!.TextContent, StringComparison.Ordinal);

        await owner.GoAsync("/account/sign-in");
        page = await owner.SendAsync("#links form");
        Assert.Null(page.QuerySelector("#links form"));
        Assert.Equal(name, page.QuerySelector(".me")!.TextContent); // this browser stays signed in
        await Wait.UntilAsync(
            async () => (await other.GoAsync("/")).QuerySelector(".me") is null,
            "sessions of this sign-in method have ended"
        );
        page = await other.GoAsync("/signin/with/example");
        Assert.NotNull(page.QuerySelector("#name")); // no account has this link now

        // This new account has no password, so its link is its only sign-in method.
        page = await other.SendAsync("main form", ("Name", $"Only {PageTests.Unique()}"));
        await other.GoAsync("/account/sign-in");
        page = await other.SendAsync("#links form");
        Assert.Equal(HttpStatusCode.Conflict, other.Status);
        Assert.Contains("only sign-in method", page.QuerySelector("[role=alert]")!.TextContent, StringComparison.Ordinal);
        Person(stage, "facebook");
        await other.GoAsync("/account/sign-in");
        await other.FollowAsync("a[href*='/with/facebook']");
        page = await other.SendAsync("#links form");
        Assert.Equal(HttpStatusCode.OK, other.Status);
        Assert.Equal(["Facebook"], page.QuerySelectorAll("#links b").Select(b => b.TextContent));
    }

    [Fact]
    public async Task An_account_can_remove_its_password_if_another_sign_in_method_remains()
    {
        Person(mariaDb, "example");
        var name = $"Without {PageTests.Unique()}";
        using var owner = Browser(mariaDb, mariaDb.A);
        await owner.SignUpAsync(name);
        Assert.Null((await owner.GoAsync("/account/sign-in")).QuerySelector("#remove-password"));
        await owner.FollowAsync("a[href*='/with/example']");
        var page = await owner.SendAsync("#remove-password");
        Assert.Null(page.QuerySelector("#remove-password"));
        Assert.Equal(name, page.QuerySelector(".me")!.TextContent); // this browser stays signed in

        using var other = Browser(mariaDb, mariaDb.B);
        Assert.Null((await other.SignInAsync(name, PlainBrowser.Password)).QuerySelector(".me"));
        Assert.Equal(name, (await other.GoAsync("/signin/with/example")).QuerySelector(".me")!.TextContent);
        await owner.SendAsync("#links form");
        Assert.Equal(HttpStatusCode.Conflict, owner.Status);
    }

    [Fact]
    public async Task The_API_lists_and_removes_sign_in_methods()
    {
        Person(mariaDb, "example");
        using var owner = Browser(mariaDb, mariaDb.A);
        await owner.GoAsync("/signin/with/example");
        await owner.SendAsync("main form");
        await owner.GoAsync("/account/tokens");
        var token = (await owner.SendAsync("#make", ("Label", "x"), ("Scopes", "administer"))).QuerySelector(".secret")!.TextContent;
        using var program = mariaDb.B.Client(token);
        Assert.Equal(HttpStatusCode.Forbidden, (await program.GetAsync("/api/v1/logins")).StatusCode);
        await owner.GoAsync("/account/tokens");
        using var reader = mariaDb.B.Client(
            (await owner.SendAsync("#make", ("Label", "y"), ("Scopes", "read"))).QuerySelector(".secret")!.TextContent
        );
        var login = (await reader.GetFromJsonAsync<JsonElement>("/api/v1/logins")).GetProperty("items")[0];
        Assert.True(login.GetProperty("leadsHere").GetBoolean());
        await ApiContractTests.AssertProblemAsync(await program.DeleteAsync($"/api/v1/logins/{login.GetProperty("id").GetGuid()}"), 409);
        await ApiContractTests.AssertProblemAsync(await program.DeleteAsync($"/api/v1/logins/{Guid.NewGuid()}"), 404);
    }

    /// <summary>An attacker tries to link their own sign-in to the account of a victim who is signed in.</summary>
    [Fact]
    public async Task A_link_needs_a_ticket_of_the_same_account()
    {
        Person(mariaDb, "example");
        using var victim = Browser(mariaDb, mariaDb.A);
        await victim.SignUpAsync($"Victim {PageTests.Unique()}");
        using var attacker = Browser(mariaDb, mariaDb.A);
        await attacker.SignUpAsync($"Attacker {PageTests.Unique()}");
        var stolen = (await attacker.GoAsync("/account/sign-in")).QuerySelector("a[href*='/with/example']")!.GetAttribute("href")!;
        foreach (var path in new[] { stolen, "/signin/with/example?ticket=", "/signin/with/example?ticket=forged" })
        {
            var page = await victim.GoAsync(path);
            Assert.Equal(HttpStatusCode.BadRequest, victim.Status);
            Assert.Contains("not linked", page.QuerySelector("[role=alert]")!.TextContent, StringComparison.Ordinal);
        }
        Assert.Null((await victim.GoAsync("/account/sign-in")).QuerySelector("#links form"));
        Assert.Equal(HttpStatusCode.NotFound, (await StatusAsync("/signin/with/nobody")));

        async Task<HttpStatusCode> StatusAsync(string path)
        {
            await victim.GoAsync(path);
            return victim.Status;
        }
    }

    /// <summary>One person signs up on both sides of a partition.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Of_two_accounts_linked_to_one_person_the_earlier_link_wins_on_every_node(bool laterFirst)
    {
        var (subject, _) = Person(mariaDb, "example");
        var ids = new Uuid7(TimeProvider.System);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{mariaDb.Issuer.Url}\n{subject}"));
        (string Name, byte[] Account, byte[] Link)[] both =
        [
            .. Enumerable.Range(0, 2).Select(n => ($"Side {n} {PageTests.Unique()}", Uuid7.ToBytes(ids.Next()), Uuid7.ToBytes(ids.Next()))),
        ];
        foreach (var (name, account, link) in laterFirst ? both.Reverse() : both)
        {
            await mariaDb.SqlAsync(c =>
                c.Execute(
                    "INSERT INTO account (id,node,name,name_key) VALUES (@account,4714,@name,@key)",
                    new
                    {
                        account,
                        name,
                        key = AccountName.KeyOf(name),
                    }
                )
            );
            await mariaDb.SqlAsync(c =>
                c.Execute(
                    """
                    INSERT INTO external_login (id,node,account_id,provider,subject_hash,linked)
                    VALUES (@link,4714,@account,'example',@hash,1)
                    """,
                    new
                    {
                        link,
                        account,
                        hash,
                    }
                )
            );
        }
        using var browser = Browser(mariaDb, mariaDb.B);
        Assert.Equal(both[0].Name, (await browser.GoAsync("/signin/with/example")).QuerySelector(".me")!.TextContent);
        Assert.Contains(
            both[1].Name,
            (await browser.GoAsync("/account/sign-in")).QuerySelector("#links .notice")!.TextContent,
            StringComparison.Ordinal
        );
        // After the earlier account is unlinked on another node, the later one is used.
        await browser.SendAsync("#links form");
        Assert.Equal(HttpStatusCode.Conflict, browser.Status); // its only sign-in method
        await mariaDb.SqlAsync(c =>
            c.Execute(
                "INSERT INTO external_login (id,node,account_id,provider,subject_hash,linked) VALUES (@id,4714,@account,'example',@hash,0)",
                new
                {
                    id = Uuid7.ToBytes(ids.Next()),
                    account = both[0].Account,
                    hash,
                }
            )
        );
        using var other = Browser(mariaDb, mariaDb.A);
        Assert.Equal(both[1].Name, (await other.GoAsync("/signin/with/example")).QuerySelector(".me")!.TextContent);
    }

    [Theory]
    [InlineData("""{ "name": "x", "authority": "https://a.example", "clientId": "c", "clientSecretFile": "s" }""", null)]
    [InlineData("""{ "name": "x", "kind": "facebook", "clientId": "c", "clientSecretFile": "s" }""", null)]
    [InlineData("""{ "name": "x", "authority": "http://127.0.0.1:5000", "clientId": "c", "clientSecretFile": "s" }""", null)]
    [InlineData("""{ "name": "x", "authority": "http://a.example", "clientId": "c", "clientSecretFile": "s" }""", "https address")]
    [InlineData("""{ "name": "x", "clientId": "c", "clientSecretFile": "s" }""", "https address")]
    [InlineData("""{ "name": "X/..", "authority": "https://a.example", "clientId": "c", "clientSecretFile": "s" }""", "a-z, 0-9")]
    [InlineData("""{ "name": "x", "authority": "https://a.example", "clientId": "c" }""", "no secret")]
    [InlineData("""{ "name": "x", "authority": "https://a.example", "clientSecretFile": "s" }""", "clientId")]
    [InlineData(
        """{ "name": "x", "kind": "saml", "authority": "https://a.example", "clientId": "c", "clientSecretFile": "s" }""",
        "kind must be"
    )]
    [InlineData(
        """{ "name": "x", "authority": "https://a.example", "clientId": "c", "clientSecret": "in clear" }""",
        "contains a clientSecret"
    )]
    public void Invalid_settings_are_rejected_with_the_reason(string entry, string? fault)
    {
        var folder = Directory.CreateTempSubdirectory("connect-signin-");
        try
        {
            var file = Path.Combine(folder.FullName, "node.json");
            File.WriteAllText(file, $$"""{ "name": "n1", "web": { "signIn": [ {{entry}} ] } }""");
            SecretFile.Write(Path.Combine(folder.FullName, "s"), "secret");
            if (fault is null)
                Assert.Equal("x", NodeSettings.Load(file).Web.SignIn.Single().ShownAs);
            else
                Assert.Contains(fault, Assert.Single(NodeSettings.Load(file).Ignored).Reason, StringComparison.Ordinal);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Sets the person who signs in at the other site.</summary>
    private static (string Subject, string Name) Person(StageOn stage, string site, string? name = null)
    {
        var (subject, called) = (Guid.NewGuid().ToString("N"), name ?? $"Newcomer {PageTests.Unique()}");
        if (site == "facebook")
            stage.Facebook.Person = (subject, called);
        else
            stage.Issuer.Person = (subject, called);
        return (subject, called);
    }

    /// <summary>A browser on one node. The other site redirects it to the other node, as can happen behind a load balancer.</summary>
    private static PlainBrowser Browser(StageOn stage, BoardNode at)
    {
        var other = at == stage.A ? stage.B : stage.A;
        string[] known =
        [
            new Uri(stage.Issuer.Url).Authority,
            new Uri(stage.Asleep.Url).Authority,
            new Uri(stage.Facebook.Url).Authority,
            new Uri(at.Url).Authority,
            new Uri(other.Url).Authority,
        ];
        return new(at.Url)
        {
            MapRedirect = to =>
            {
                Assert.Contains(to.Authority, known);
                return to.AbsolutePath.StartsWith("/signin/callback/", StringComparison.Ordinal) ? new(other.Url + to.PathAndQuery) : to;
            },
        };
    }
}
