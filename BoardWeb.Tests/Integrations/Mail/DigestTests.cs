using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.RegularExpressions;
using AngleSharp.Html.Parser;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Api;
using Connect.BoardWeb.Tests.Data;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Dapper;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using MimeKit;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Mail;

/// <summary>Mail addresses, digests and reset codes, with two boards and a real mail server.</summary>
public sealed partial class DigestTests(MariaDbStage withoutMail)
{
    private const string Script = "<script>alert(1)</script>\"'><img src=x onerror=alert(2)>",
        Board = "https://board.example";

    private static readonly string[] Narrow = ["read", "write"];

    [Theory, Trait("Run", "slow")]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task One_node_sends_one_digest_of_unread_posts_to_a_confirmed_address(string engine)
    {
        await using var sink = SmtpSink.Start();
        await using var stage = await SendingStage.StartAsync(engine, With(sink));
        using var ann = new PlainBrowser(stage.B.Url);
        var name = $"Ann {PageTests.Unique()}";
        await ann.SignUpAsync(name);
        await ann.GoAsync("/account/mail");
        await ann.SendAsync("#choose", ("Digest", "daily"));
        await ann.SendAsync("#address", ("Address", "ann@reader.example"), ("Password", "not her password"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, ann.Status);
        Assert.Contains(
            "not confirmed yet",
            (await ann.SendAsync("#address", ("Address", "ann@reader.example"), ("Password", PlainBrowser.Password)))
                .QuerySelector("main")!
                .TextContent,
            StringComparison.Ordinal
        );
        var asked = await sink.WaitAsync("ann@reader.example", "Confirm your email address");

        // Unread posts whose titles try to inject HTML and mail headers.
        var (harmful, _) = await stage.TopicAsync(Script);
        var (broken, _) = await stage.TopicAsync("Broken", $"Hello @\"{name}\"");
        await stage.SqlAsync(c =>
            c.Execute(
                "UPDATE topic SET title = @title WHERE id = @id",
                new { title = "Hello\r\nBcc: victim@evil.example\r\n\r\n<b>", id = Uuid7.ToBytes(broken) }
            )
        );
        await RepairedRowsTests.ReportAsync(stage.A); // it may have the first title in memory
        using (var admin = stage.Admin())
        {
            await FollowAsync(ann, stage, harmful);
            (await admin.PostAsJsonAsync($"/api/v1/topics/{harmful}/posts", new { body = "news" })).EnsureSuccessStatusCode();
        }
        // Bob's digest shows that the board has sent all digests that are due.
        using var bob = await stage.MemberAsync($"Bob {PageTests.Unique()}");
        (await bob.PutAsJsonAsync($"/api/v1/topics/{harmful}/attention", new { level = "follow" })).EnsureSuccessStatusCode();
        using (var admin = stage.Admin())
            (await admin.PostAsJsonAsync($"/api/v1/topics/{harmful}/posts", new { body = "more news" })).EnsureSuccessStatusCode();
        await SubscribeAsync(bob, sink, "bob@reader.example");
        await sink.WaitAsync("bob@reader.example", "new post").WithJobAsync("digests", stage.B, stage.A);
        Assert.Single(sink.To("ann@reader.example")); // she has not confirmed her address

        // Opening the link does not confirm the address, because mail programs open links too.
        var link = Path(asked.TextBody);
        Assert.Contains("ann@reader.example", (await ann.GoAsync(link)).QuerySelector("main")!.TextContent, StringComparison.Ordinal);
        Assert.Equal((false, "daily"), await ChoiceAsync(stage, name));
        ann.MoveTo(stage.A.Url);
        await ann.GoAsync(link);
        await ann.SendAsync("main form");
        Assert.Equal((true, "daily"), await ChoiceAsync(stage, name));

        var digest = await sink.WaitAsync("ann@reader.example", "(and 1 more)").WithJobAsync("digests", stage.B, stage.A);
        Assert.Equal(["ann@reader.example"], digest.To.Mailboxes.Select(m => m.Address));
        Assert.Equal("board@connect.example", digest.From.Mailboxes.Single().Address);
        Assert.Empty(digest.Cc.Concat(digest.Bcc));
        Assert.DoesNotContain(digest.Headers, h => h.Value.Contains('\n', StringComparison.Ordinal) || (h.Field is "Bcc" or "Cc"));
        Assert.Equal(
            ("List-Unsubscribe=One-Click", "auto-generated"),
            (digest.Headers["List-Unsubscribe-Post"], digest.Headers["Auto-Submitted"])
        );
        Assert.StartsWith($"<{Board}/mail/unsubscribe?token=", digest.Headers["List-Unsubscribe"], StringComparison.Ordinal);
        var html = new HtmlParser().ParseDocument(digest.HtmlBody!);
        Assert.Empty(html.QuerySelectorAll("script, img, b, [onerror], style"));
        Assert.Equal(2, html.QuerySelectorAll("li").Length);
        Assert.All(html.QuerySelectorAll("a"), a => Assert.StartsWith(Board, a.GetAttribute("href"), StringComparison.Ordinal));
        Assert.Contains(html.QuerySelectorAll("li a"), a => a.TextContent == Script);
        Assert.Contains("mentioned you", digest.TextBody, StringComparison.Ordinal);
        Assert.Contains($"{Board}/t/{broken}?at=", digest.TextBody, StringComparison.Ordinal);
        Assert.Contains("* Hello  Bcc: victim@evil.example    <b>\n", digest.TextBody!.ReplaceLineEndings("\n"), StringComparison.Ordinal);

        // Neither node sends her another digest in this period.
        using (var admin = stage.Admin())
            (await admin.PostAsJsonAsync($"/api/v1/topics/{harmful}/posts", new { body = "late news" })).EnsureSuccessStatusCode();
        using var eve = await stage.MemberAsync($"Eve {PageTests.Unique()}", stage.B);
        (await eve.PutAsJsonAsync($"/api/v1/topics/{harmful}/attention", new { level = "follow" })).EnsureSuccessStatusCode();
        using (var admin = stage.Admin())
            (await admin.PostAsJsonAsync($"/api/v1/topics/{harmful}/posts", new { body = "latest news" })).EnsureSuccessStatusCode();
        await SubscribeAsync(eve, sink, "eve@reader.example");
        await sink.WaitAsync("eve@reader.example", "new post").WithJobAsync("digests", stage.B, stage.A);
        Assert.Equal(2, sink.To("ann@reader.example").Count);
        Assert.DoesNotContain(sink.Mails, m => m.To.Any(t => t.Contains("evil", StringComparison.Ordinal)));
        Assert.Equal(
            ["begun", "sent"],
            await stage.SqlAsync(c =>
                c.Query<string>(
                        "SELECT d.outcome FROM digest_sent d JOIN account a ON a.id = d.account_id WHERE a.name = @name ORDER BY d.id",
                        new { name }
                    )
                    .ToList()
            )
        );

        await OneClickAsync(stage, digest, name);
    }

    /// <summary>Unsubscribes as a mail program does: without a cookie or an antiforgery token, on any node.</summary>
    private static async Task OneClickAsync(SendingStage stage, MimeMessage digest, string name)
    {
        using var program = stage.B.Client();
        var address = Path(digest.Headers["List-Unsubscribe"]!.Trim('<', '>'));
        Assert.Equal(HttpStatusCode.OK, (await program.GetAsync(address)).StatusCode);
        Assert.Equal((true, "daily"), await ChoiceAsync(stage, name));
        foreach (
            var wrong in new[]
            {
                "/mail/unsubscribe",
                "/mail/unsubscribe?token=x",
                address[..^9] + "AAAAAAAAA",
                address.Replace("CfDJ", "CfDK", StringComparison.Ordinal),
            }
        )
            Assert.Equal(HttpStatusCode.BadRequest, (await program.PostAsync(wrong, OneClick())).StatusCode);
        Assert.Equal((true, "daily"), await ChoiceAsync(stage, name));
        Assert.Equal(HttpStatusCode.OK, (await program.PostAsync(address, OneClick())).StatusCode);
        Assert.Equal((true, "never"), await ChoiceAsync(stage, name));

        static FormUrlEncodedContent OneClick() => new([KeyValuePair.Create("List-Unsubscribe", "One-Click")]);
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_digest_is_retried_when_the_mail_server_is_down_and_the_log_has_no_secrets()
    {
        var sink = SmtpSink.Start();
        await using var stage = await SendingStage.StartAsync("MariaDB", With(sink));
        var log = new ListedLog();
        foreach (var node in new[] { stage.A, stage.B })
            node.Service<ILoggerFactory>().AddProvider(log);
        var name = $"Ann {PageTests.Unique()}";
        using var ann = await stage.MemberAsync(name);
        await ConfirmAsync(ann, sink, "ann@reader.example");
        var token = Path(sink.To("ann@reader.example")[0].TextBody).Split("token=")[1];
        await sink.DisposeAsync();
        await stage.TopicAsync("Called", $"@\"{name}\"");
        await DailyAsync(ann);
        await Wait.UntilAsync(async () => (await OutcomesAsync(stage)).Count >= 2, "an attempt failed");
        Assert.Equal(["begun", "failed"], (await OutcomesAsync(stage)).Take(2));
        await using var back = SmtpSink.Start(sink.Port);
        await back.WaitAsync("ann@reader.example", "mentioned you");
        await Wait.UntilAsync(async () => (await OutcomesAsync(stage))[^1] == "sent", "it is noted");
        Assert.Single(back.Mails);
        Assert.Contains(log.Lines, l => l.Contains("NotSent", StringComparison.Ordinal));
        Assert.All(log.Lines, l => Assert.DoesNotMatch($"reader\\.example|{Regex.Escape(SmtpSink.Password)}|{Regex.Escape(token)}", l));
        Assert.Matches("connect_board_mails_sent_total [2-9]", await stage.A.MetricsAsync());
    }

    [Fact, Trait("Run", "all")]
    public async Task A_digest_that_was_refused_or_possibly_sent_is_not_sent_again()
    {
        await using var sink = SmtpSink.Start();
        await using var stage = await SendingStage.StartAsync("MariaDB", With(sink));
        var (ann, bob) = ($"Ann {PageTests.Unique()}", $"Bob {PageTests.Unique()}");
        using var annsClient = await stage.MemberAsync(ann);
        using var bobsClient = await stage.MemberAsync(bob);
        await ConfirmAsync(annsClient, sink, "ann@reader.example");
        sink.Unknown.Add("ann@reader.example");
        await stage.TopicAsync("Called", $"@\"{ann}\"");
        await DailyAsync(annsClient);
        await stage.RunJobUntilAsync("digests", async () => (await OutcomesAsync(stage)).Count >= 2, "it was refused");
        await ConfirmAsync(bobsClient, sink, "bob@reader.example");
        sink.BreaksOff = true;
        await stage.TopicAsync("Called", $"@\"{bob}\"");
        await DailyAsync(bobsClient);
        await sink.WaitAsync("bob@reader.example", "mentioned you").WithJobAsync("digests", stage.B, stage.A);
        sink.BreaksOff = false;
        var before = sink.Attempts;
        using var eve = await stage.MemberAsync($"Eve {PageTests.Unique()}");
        var eves = (await eve.GetFromJsonAsync<JsonElement>("/api/v1/mail")).GetProperty("digest").GetString();
        Assert.Equal("never", eves);
        var name = await stage.SqlAsync(c => c.QueryFirst<string>("SELECT name FROM account WHERE name LIKE 'Eve %'"));
        await stage.TopicAsync("Called", $"@\"{name}\"");
        await SubscribeAsync(eve, sink, "eve@reader.example");
        await sink.WaitAsync("eve@reader.example", "mentioned you").WithJobAsync("digests", stage.B, stage.A);
        await Wait.UntilAsync(async () => (await OutcomesAsync(stage)).Contains("sent"), "it is noted");
        Assert.Equal(before + 2, sink.Attempts); // only the two mails to Eve
        Assert.Equal(["begun", "refused", "begun", "begun", "sent"], (await OutcomesAsync(stage)).Take(5));
    }

    [Fact, Trait("Run", "all")]
    public async Task Another_node_sends_mail_only_when_the_first_one_is_unreachable()
    {
        await using var sink = SmtpSink.Start();
        await using var stage = await SendingStage.StartAsync("MariaDB", With(sink));
        using var ann = await stage.MemberAsync($"Ann {PageTests.Unique()}", stage.B);
        await Wait.UntilAsync(() => Task.FromResult(stage.A.Service<SenderSelection>().IsThisNode), "it is the first one's turn");
        Assert.False(stage.B.Service<SenderSelection>().IsThisNode);
        stage.A.Daemon.Writable = false;
        await Wait.UntilAsync(() => Task.FromResult(!stage.A.Service<SenderSelection>().IsThisNode), "the first one is out");
        Assert.False(stage.B.Service<SenderSelection>().IsThisNode);
        stage.B.Daemon.Members = [("n1", NodeState.Suspect), ("n2", NodeState.Alive)];
        await ConfirmAsync(ann, sink, "ann@reader.example");
        Assert.False(stage.B.Service<SenderSelection>().IsThisNode);
        stage.B.Daemon.Members = [("n1", NodeState.Unreachable), ("n2", NodeState.Alive)];
        await Wait.UntilAsync(() => Task.FromResult(stage.B.Service<SenderSelection>().IsThisNode), "it is the other's turn");
        using var admin = stage.Admin(stage.B);
        var name = await stage.SqlAsync(c => c.QueryFirst<string>("SELECT name FROM account WHERE name LIKE 'Ann %'"));
        (
            await admin.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "Called", body = $"@\"{name}\"" })
        ).EnsureSuccessStatusCode();
        await DailyAsync(ann);
        await sink.WaitAsync("ann@reader.example", "mentioned you").WithJobAsync("digests", stage.B, stage.A);
        // The first node is back, and now both send mail. It must not repeat what the other one has sent.
        stage.A.Daemon.Writable = true;
        await Wait.UntilAsync(() => Task.FromResult(stage.A.Service<SenderSelection>().IsThisNode), "the first one is back");
        var bobsName = $"Bob {PageTests.Unique()}";
        using var bob = await stage.MemberAsync(bobsName);
        await stage.TopicAsync("Called", $"@\"{bobsName}\"");
        await SubscribeAsync(bob, sink, "bob@reader.example");
        await sink.WaitAsync("bob@reader.example", "mentioned you").WithJobAsync("digests", stage.B, stage.A);
        Assert.Single(sink.To("ann@reader.example"), m => m.Subject!.Contains("mentioned", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_whose_board_is_down_is_not_the_sender() =>
        Assert.Equal("n2", SenderSelection.FindSender([new("n1", NodeState.Alive, 1, WebUp: false), new("n2", NodeState.Alive, 2)]));

    [Fact]
    public void A_node_sends_mail_only_with_a_stable_member_list_and_a_responding_daemon()
    {
        var time = new FakeTimeProvider();
        var sender = new SenderSelection(new() { Name = "n1", SenderSettleSeconds = 60 }, time);
        Assert.False(sender.IsThisNode);
        Report("n1", "n2");
        Assert.False(sender.IsThisNode);
        for (var i = 0; i < 61; i++)
            Report("n1", "n2");
        Assert.True(sender.IsThisNode);
        time.Advance(TimeSpan.FromSeconds(6)); // the daemon is silent
        Assert.False(sender.IsThisNode);
        Report("n1", "n2");
        Assert.False(sender.IsThisNode); // the member list must be stable again first
        for (var i = 0; i < 61; i++)
            Report("n1", "n2");
        Assert.True(sender.IsThisNode);
        Report("n0", "n1");
        Assert.False(sender.IsThisNode);
        sender.Update(new() { Name = "n1", Writable = true });
        Assert.False(sender.IsThisNode);

        void Report(params string[] names)
        {
            sender.Update(
                new()
                {
                    Name = "n1",
                    Writable = true,
                    Members = [.. names.Select(n => new MemberState(n, NodeState.Alive, 1))],
                }
            );
            time.Advance(TimeSpan.FromSeconds(1));
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("ann")]
    [InlineData("ann@reader")]
    [InlineData("a@b.example\r\nBcc: victim@evil.example")]
    [InlineData("a@b.example, victim@evil.example")]
    [InlineData("a@b.example;victim@evil.example")]
    [InlineData("Ann <a@b.example>")]
    [InlineData("\"a b\"@b.example")]
    [InlineData("a@[127.0.0.1]")]
    [InlineData("a@127.0.0.1")]
    [InlineData("a@b..example")]
    [InlineData(".a@b.example")]
    [InlineData("ä@b.example")]
    [InlineData("<script>@b.example")]
    [InlineData("a@b.example ")]
    public void Invalid_mail_addresses_are_rejected(string? address) => Assert.NotNull(MailRules.Fault(address));

    [Theory]
    [InlineData("a@b.example")]
    [InlineData("first.last+tag@mail.reader.example")]
    public void Valid_mail_addresses_are_accepted(string address) => Assert.Null(MailRules.Fault(address));

    [Fact, Trait("Run", "slow")]
    public async Task Address_changes_are_limited_and_a_link_confirms_only_its_own_address()
    {
        await using var sink = SmtpSink.Start();
        await using var stage = await SendingStage.StartAsync("MariaDB", With(sink));
        using var ann = await stage.MemberAsync($"Ann {PageTests.Unique()}");
        using var bob = await stage.MemberAsync($"Bob {PageTests.Unique()}");
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            (await ann.PutAsJsonAsync("/api/v1/mail/address", new { address = "a@b.example\r\nBcc: victim@evil.example" })).StatusCode
        );
        (await ann.PutAsJsonAsync("/api/v1/mail/address", new { address = "one@reader.example" })).EnsureSuccessStatusCode();
        var first = Token(await sink.WaitAsync("one@reader.example"));
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            (await bob.PostAsJsonAsync("/api/v1/mail/confirm", new { token = first })).StatusCode
        ); // the link of another member
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            (await ann.PostAsJsonAsync("/api/v1/mail/confirm", new { token = first[..^5] + "AAAAA" })).StatusCode
        );
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            (
                await ann.PostAsJsonAsync(
                    "/api/v1/mail/confirm",
                    new { token = stage.A.Service<MailTokens>().ForUnsubscribing(Guid.NewGuid(), "one@reader.example") }
                )
            ).StatusCode
        ); // a token for another purpose
        (await ann.PutAsJsonAsync("/api/v1/mail/address", new { address = "two@reader.example" })).EnsureSuccessStatusCode();
        // She has entered another address since.
        Assert.Equal(HttpStatusCode.Conflict, (await ann.PostAsJsonAsync("/api/v1/mail/confirm", new { token = first })).StatusCode);
        var second = Token(await sink.WaitAsync("two@reader.example"));
        (await ann.PostAsJsonAsync("/api/v1/mail/confirm", new { token = second })).EnsureSuccessStatusCode();
        (await ann.DeleteAsync("/api/v1/mail/address")).EnsureSuccessStatusCode();
        // She has removed the address.
        Assert.Equal(HttpStatusCode.Conflict, (await ann.PostAsJsonAsync("/api/v1/mail/confirm", new { token = second })).StatusCode);
        (await ann.PutAsJsonAsync("/api/v1/mail/address", new { address = "three@reader.example" })).EnsureSuccessStatusCode();
        var fourth = await ann.PutAsJsonAsync("/api/v1/mail/address", new { address = "four@reader.example" });
        await ApiContractTests.AssertProblemAsync(fourth, 409);
        // Other members can enter the same address, but the limit counts the requests of all members.
        (await bob.PutAsJsonAsync("/api/v1/mail/address", new { address = "one@reader.example" })).EnsureSuccessStatusCode();
        (await bob.PutAsJsonAsync("/api/v1/mail/address", new { address = "one@reader.example" })).EnsureSuccessStatusCode();
        using var eve = await stage.MemberAsync($"Eve {PageTests.Unique()}", stage.B);
        await ApiContractTests.AssertProblemAsync(
            await eve.PutAsJsonAsync("/api/v1/mail/address", new { address = "one@reader.example" }),
            409
        );
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            (await eve.PutAsJsonAsync("/api/v1/mail/digest", new { frequency = "hourly" })).StatusCode
        );
        // A token for reading and writing cannot change the address, because reset codes are sent there.
        var me = await (
            await ann.PostAsJsonAsync("/api/v1/tokens", new { label = "narrow", scopes = Narrow })
        ).Content.ReadFromJsonAsync<JsonElement>();
        using var narrow = stage.A.Client(me.GetProperty("token").GetString());
        Assert.Equal(
            HttpStatusCode.Forbidden,
            (await narrow.PutAsJsonAsync("/api/v1/mail/address", new { address = "thief@evil.example" })).StatusCode
        );
        Assert.Equal(HttpStatusCode.Forbidden, (await narrow.PostAsJsonAsync("/api/v1/mail/confirm", new { token = second })).StatusCode);
    }

    [Fact]
    public async Task Without_a_mail_server_the_pages_offer_no_mail()
    {
        using var ann = new PlainBrowser(withoutMail.A.Url);
        await ann.SignUpAsync($"Ann {PageTests.Unique()}");
        var page = await ann.GoAsync("/account/mail");
        Assert.Null(page.QuerySelector("#address"));
        Assert.Contains("does not send email", page.QuerySelector("main")!.TextContent, StringComparison.Ordinal);
        Assert.Null((await ann.GoAsync("/reset")).QuerySelector("#ask"));
        Assert.Null((await ann.GoAsync("/signup")).QuerySelector("#address"));
        using var bob = withoutMail.A.Client(await withoutMail.MemberAsync($"Bob {PageTests.Unique()}"));
        await ApiContractTests.AssertProblemAsync(
            await bob.PutAsJsonAsync("/api/v1/mail/address", new { address = "bob@reader.example" }),
            409
        );
    }

    [Fact, Trait("Run", "slow")]
    public async Task No_mail_is_sent_without_TLS_or_to_a_server_with_an_untrusted_certificate()
    {
        using var key = RSA.Create(2048);
        using var certificate = new CertificateRequest(
            "CN=127.0.0.1",
            key,
            HashAlgorithmName.SHA256,
            RSASignaturePadding.Pkcs1
        ).CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        using var usable = X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pfx), null);
        await using var withoutTls = SmtpSink.Start();
        await using var untrusted = SmtpSink.Start(certificate: usable);
        foreach (var sink in new[] { withoutTls, untrusted })
        {
            var settings = new NodeSettings
            {
                Mail =
                {
                    Host = "127.0.0.1",
                    Port = sink.Port,
                    Tls = MailTls.StartTls,
                    From = "board@connect.example",
                    Account = SmtpSink.Account,
                    Password = SmtpSink.Password,
                },
            };
            using var message = new MimeMessage
            {
                Subject = "secret",
                Body = new TextPart("plain") { Text = "secret" },
            };
            message.From.Add(new MailboxAddress("", "board@connect.example"));
            message.To.Add(new MailboxAddress("", "ann@reader.example"));
            using var relay = new MailRelay(settings, TimeProvider.System);
            var answer = await relay.SendAsync(settings.Mail, message, default);
            Assert.Equal((MailOutcome.NotSent, MailResult.NoEncryption), (answer.Outcome, answer.Result));
            Assert.Empty(sink.Mails);
        }
    }

    [Theory]
    [InlineData("2026-11-23T06:00:00Z", "daily", 20780)] // a Monday
    [InlineData("2026-11-23T11:59:59Z", "daily", 20780)]
    [InlineData("2026-11-23T12:00:00Z", "daily", null)]
    [InlineData("2026-11-23T05:59:59Z", "daily", null)]
    [InlineData("2026-11-23T06:00:00Z", "weekly", 20780)]
    [InlineData("2026-11-24T06:00:00Z", "weekly", null)]
    [InlineData("2026-11-24T06:00:00Z", "daily", 20781)]
    [InlineData("2026-11-23T06:00:00Z", "never", null)]
    public void A_digest_is_due_for_six_hours(string now, string frequency, int? period) =>
        Assert.Equal(period, DigestPeriod.At(DateTimeOffset.Parse(now, System.Globalization.CultureInfo.InvariantCulture), 6, frequency));

    [Theory]
    [InlineData("", 0, true)]
    [InlineData("begun", 9999, false)]
    [InlineData("begun sent", 9999, false)]
    [InlineData("begun refused", 9999, false)]
    [InlineData("begun failed", 59, false)]
    [InlineData("begun failed", 60, true)]
    [InlineData("begun failed begun failed", 239, false)]
    [InlineData("begun failed begun failed", 240, true)]
    [InlineData("begun begun failed", 9999, false)] // both sides of a partition began, and one may have sent it
    [InlineData("begun failed begun failed begun failed begun failed begun failed", 99999, false)]
    public void A_digest_is_retried_only_if_it_was_certainly_not_sent(string outcomes, int secondsAgo, bool due)
    {
        var now = DateTimeOffset.UtcNow;
        Assert.Equal(
            due,
            DigestPeriod.IsDue(
                [.. outcomes.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(o => (o, now.AddSeconds(-secondsAgo)))],
                now,
                TimeSpan.FromMinutes(1)
            )
        );
    }

    [Theory]
    [InlineData("""{ "mail": { "host": "mail.example", "from": "b@c.example", "tls": "none" } }""", "mail:tls can be none only")]
    [InlineData("""{ "mail": { "host": "mail.example", "from": "b@c.example", "account": "x" } }""", "mail:account has no password")]
    [InlineData(
        """{ "mail": { "host": "mail.example", "from": "b@c.example", "account": "x", "password": "y" } }""",
        "mail:password must not be in this file"
    )]
    [InlineData("""{ "mail": { "host": "mail.example", "from": "x" } }""", "mail:from")]
    [InlineData("""{ "mail": { "host": "mail.example", "from": "b@c.example", "digestHour": 24 } }""", "mail:digestHour")]
    [InlineData("""{ "hooks": { "retrySeconds": 0 } }""", "hooks:retrySeconds")]
    public void Unsafe_and_invalid_settings_are_not_used(string text, string fault)
    {
        var file = System.IO.Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, "{ \"name\": \"n1\", " + text.TrimStart()[1..]);
            Assert.Contains(fault, Assert.Single(NodeSettings.Load(file).Ignored).Reason, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(file);
        }
    }

    internal static Action<NodeSettings> With(SmtpSink sink) =>
        settings =>
        {
            settings.Web.PublicUrl = Board;
            settings.Mail = new()
            {
                Host = "127.0.0.1",
                Port = sink.Port,
                Tls = MailTls.None,
                From = "board@connect.example",
                Account = SmtpSink.Account,
                Password = SmtpSink.Password,
                RetrySeconds = 1,
                DigestHour = DateTime.UtcNow.AddMinutes(-1).Hour, // due for less than an hour
            };
        };

    /// <summary>Enters an address and confirms it with the link in the mail.</summary>
    internal static async Task ConfirmAsync(HttpClient who, SmtpSink sink, string address)
    {
        (await who.PutAsJsonAsync("/api/v1/mail/address", new { address })).EnsureSuccessStatusCode();
        (await who.PostAsJsonAsync("/api/v1/mail/confirm", new { token = Token(await sink.WaitAsync(address)) })).EnsureSuccessStatusCode();
    }

    /// <summary>Chooses a daily digest. Create unread posts first: the board checks a member without any only once a day.</summary>
    private static async Task DailyAsync(HttpClient who) =>
        (await who.PutAsJsonAsync("/api/v1/mail/digest", new { frequency = "daily" })).EnsureSuccessStatusCode();

    private static async Task SubscribeAsync(HttpClient who, SmtpSink sink, string address)
    {
        await ConfirmAsync(who, sink, address);
        await DailyAsync(who);
    }

    private static async Task FollowAsync(PlainBrowser who, SendingStage stage, Guid topic)
    {
        await who.GoAsync($"/t/{topic}");
        await who.SendAsync("#attention", ("Level", "follow"));
        Assert.True(
            await stage.SqlAsync(c =>
                c.ExecuteScalar<int>(
                    "SELECT COUNT(*) FROM attention WHERE topic_id = @id AND level = 'follow'",
                    new { id = Uuid7.ToBytes(topic) }
                )
            ) > 0
        );
    }

    private static Task<List<string>> OutcomesAsync(SendingStage stage) =>
        stage.SqlAsync(c => c.Query<string>("SELECT outcome FROM digest_sent ORDER BY id").ToList());

    private static async Task<(bool Confirmed, string Digest)> ChoiceAsync(SendingStage stage, string name)
    {
        var account = await stage.SqlAsync(c =>
            Uuid7.FromBytes(c.QueryFirst<byte[]>("SELECT id FROM account WHERE name = @name", new { name }))
        );
        var choice = await stage.A.Service<MailAddresses>().OfAsync(account, default);
        return (choice.Confirmed, choice.Digest);
    }

    /// <summary>The first link of a text, without the board's public address.</summary>
    private static string Path(string? text) => LinkPattern().Match(text!).Value[Board.Length..];

    private static string Token(MimeMessage mail) => Path(mail.TextBody).Split("token=")[1];

    [GeneratedRegex(@"https://board\.example/mail/\S+")]
    private static partial Regex LinkPattern();
}

/// <summary>Collects the lines of a log.</summary>
internal sealed class ListedLog : ILoggerProvider, ILogger
{
    public ConcurrentQueue<string> Lines { get; } = new();

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    ) => Lines.Enqueue($"{formatter(state, exception)} {exception}");

    public void Dispose()
    {
        // Tests read the lines afterwards.
    }
}
