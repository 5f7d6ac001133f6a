using System.Net;
using System.Net.Http.Json;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Pages.Administration;
using Connect.BoardWeb.Ring;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Settings;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations;

/// <summary>The mail server is set in the browser. Each story needs a board of its own, which has only its owner at first.</summary>
public sealed class MailServerPageTests
{
    [Fact, Trait("Run", "slow")]
    public async Task The_owner_sets_up_mail_for_all_nodes_and_needs_a_code_once_somebody_has_joined()
    {
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        await using var a = await StartAsync(server, "n1");
        await using var b = await StartAsync(server, "n2");
        a.Daemon.Meet(("n2", b.Daemon.Url));
        b.Daemon.Meet(("n1", a.Daemon.Url));
        await using var relay = SmtpSink.Start();
        await using var other = SmtpSink.Start();
        using var owner = new PlainBrowser(a.Url);
        await owner.SignInAsync("administrator", token);
        await owner.GoAsync("/settings/owner");
        await owner.SendAsync("main form", ("Name", "Olga"), ("Password", PlainBrowser.Password));
        Assert.Null((await owner.GoAsync("/admin/mail")).QuerySelector("#operator-code"));

        // A refused form keeps its values, so each attempt sends only what differs.
        var page = await owner.SendAsync(
            "#relay",
            ("Host", $" 127.0.0.1:{relay.Port} "),
            ("Account", SmtpSink.Account),
            ("Password", "a wrong password"),
            ("From", "Board <board@example.org>"),
            ("BoardUrl", "board.example/admin/mail"),
            ("TestTo", "olga@example.org")
        );
        AssertRefused(page, "does not accept this username and password");
        AssertRefused(await owner.SendAsync("#relay", ("Password", SmtpSink.Password), ("Tls", "starttls")), "could not be encrypted");
        Assert.False(a.Settings.Mail.IsSetUp);
        page = await owner.SendAsync("#relay", ("Password", SmtpSink.Password), ("Tls", ""));
        Assert.NotNull(page.QuerySelector("#confirmation"));
        Assert.Equal("", page.QuerySelector("#password")!.GetAttribute("value") ?? "");
        Assert.Single(relay.To("olga@example.org"));
        Assert.Equal($"{relay.Port}", (await b.Daemon.RingSettings.ShowAsync(CancellationToken.None)).Values["mail:port"]);
        b.Service<RingSettingsWatch>().ReadNow();
        using var api = b.Client(token);
        (await api.PutAsJsonAsync("/api/v1/mail/address", new { address = "ben@example.org" })).EnsureSuccessStatusCode();
        Assert.Contains("https://board.example/", (await relay.WaitAsync("ben@example.org")).TextBody, StringComparison.Ordinal);

        AssertRefused(await owner.SendAsync("#relay", ("Port", $"{other.Port}")), "Enter the password");
        using var member = new PlainBrowser(b.Url);
        await member.SignUpAsync("Ann");
        (string, string)[] move = [("Port", $"{other.Port}"), ("Password", SmtpSink.Password)];
        AssertRefused(await owner.SendAsync("#relay", move), "Enter the operator's code");
        AssertRefused(await owner.SendAsync("#test", ("Code", "2222-2222-2222-2222")), "This code is wrong");
        AssertRefused(await owner.SendAsync("#remove"), "This code is wrong");
        Assert.Empty(other.Mails);
        Assert.Equal(relay.Port, a.Settings.Mail.Port);

        var code = await b.Daemon.OperatorCodeAsync();
        await owner.SendAsync("#test", ("Code", $" {code.ToLowerInvariant()} "), ("TestTo", "again@example.org"));
        Assert.Single(relay.To("again@example.org"));
        Assert.NotNull((await owner.SendAsync("#relay", move)).QuerySelector("#confirmation"));
        owner.MoveTo(b.Url);
        await owner.GoAsync("/admin/mail");
        AssertRefused(await owner.SendAsync("#remove", ("Code", code)), "This code is wrong");
        Assert.Equal(other.Port, b.Settings.Mail.Port);
        await owner.SendAsync("#remove", ("Code", await a.Daemon.OperatorCodeAsync()));
        Assert.False(b.Settings.Mail.IsSetUp);

        var log = (await owner.GoAsync("/moderation/log")).QuerySelector("main")!.TextContent;
        Assert.All<string>(["Olga", $"127.0.0.1:{relay.Port}", $"127.0.0.1:{other.Port}", "removed the mail server"], entry =>
            Assert.Contains(entry, log, StringComparison.Ordinal)
        );
        Assert.DoesNotContain(SmtpSink.Password, log, StringComparison.Ordinal);

        void AssertRefused(IHtmlDocument answer, string cause)
        {
            Assert.Equal(HttpStatusCode.UnprocessableEntity, owner.Status);
            Assert.Contains(cause, answer.QuerySelector("#refusal")!.TextContent, StringComparison.Ordinal);
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task A_second_account_that_is_not_the_owners_needs_a_code_also_if_it_is_an_administrator()
    {
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        await using var node = await StartAsync(server, "n1");
        using var admin = new PlainBrowser(node.Url);
        await admin.SignInAsync("administrator", token);
        Assert.Null((await admin.GoAsync("/admin/mail")).QuerySelector("#operator-code"));
        using var member = new PlainBrowser(node.Url);
        await member.SignUpAsync("Ann");
        var person = (await member.GoAsync("/")).QuerySelector(".me")!.GetAttribute("href")!["/u/".Length..];
        using var api = node.Client(token);
        var role = new { role = "administrator", reason = "their own account" };
        (await api.PutAsJsonAsync($"/api/v1/accounts/{person}/role", role)).EnsureSuccessStatusCode();
        Assert.NotNull((await admin.GoAsync("/admin/mail")).QuerySelector("#operator-code"));
    }

    [Theory]
    [InlineData("smtps://mail.example:465/", "mail.example", "465", "tls")]
    [InlineData(" mail.example ", "mail.example", "587", "starttls")]
    [InlineData("localhost:2525", "localhost", "2525", "none")]
    public void A_host_is_read_as_providers_print_it(string typed, string host, string port, string tls)
    {
        var form = new MailServerForm { Host = typed };
        form.Tidy();
        var values = form.Values("");
        Assert.Equal((host, port, tls), (values["mail:host"], values["mail:port"], values["mail:tls"]));
    }

    [Theory]
    [InlineData("https://login.example/token", "id", null, null)]
    [InlineData(" https://oauth2.googleapis.com/token ", "id", "new", null)]
    [InlineData("https://oauth2.googleapis.com/token", "id", null, "Relay.ClientSecretFault")]
    [InlineData("https://login.example/token", "other", null, "Relay.ClientSecretFault")]
    [InlineData("https://login.example/token", null, null, "Relay.ClientFault")]
    [InlineData("https://intranet.example/token", "id", "new", "Relay.TokenUrlFault")]
    public void The_form_keeps_the_secret_of_OAuth_only_for_the_same_client(string url, string? client, string? secret, string? fault)
    {
        var stored = new Dictionary<string, string>
        {
            ["host"] = "smtp.example",
            ["account"] = "board",
            ["from"] = "board@example.org",
            ["tokenUrl"] = "https://login.example/token",
            ["clientId"] = "id",
            ["clientSecret"] = "stored",
        };
        var form = MailServerForm.Of(stored);
        Assert.Null(form.ClientSecret);
        (form.TokenUrl, form.ClientId, form.ClientSecret) = (url, client, secret);
        form.Tidy();
        Assert.Equal(fault is null ? null : Texts.T[fault], form.Faults(stored).SingleOrDefault());
        var values = form.Values("");
        Assert.Equal((url.Trim(), secret), (values["mail:tokenUrl"], values.GetValueOrDefault("mail:clientSecret")));
    }

    /// <summary>A board that has settings of the ring of its own.</summary>
    internal static async Task<BoardNode> StartAsync(Server server, string name)
    {
        var node = await BoardNode.StartAsync(server, name, s => s.StateFolder = Path.Combine(server.Folder, $"state-{Guid.NewGuid():N}"));
        await node.ReadyAsync();
        return node;
    }
}
