using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Settings;
using MailKit.Net.Smtp;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using MimeKit;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Mail;

/// <summary>Connections to the mail server, and what its answers mean.</summary>
public sealed class MailRelayTests
{
    [Fact]
    public async Task An_email_to_a_server_that_requires_an_account_counts_as_not_sent()
    {
        await using var sink = SmtpSink.Start();
        using var relay = new MailRelay(new(), new FakeTimeProvider());
        var answer = await SendAsync(relay, On(sink.Port));
        Assert.Equal((MailOutcome.NotSent, MailResult.NeedsAccount), (answer.Outcome, answer.Result));
    }

    [Fact]
    public async Task Emails_that_follow_each_other_share_a_connection_until_the_settings_change()
    {
        await using var sink = SmtpSink.Start(authentication: false);
        using var relay = new MailRelay(new(), new FakeTimeProvider());
        var mail = On(sink.Port);
        foreach (var settings in new[] { mail, mail, mail, On(sink.Port) })
            Assert.Equal(RelayAnswer.Sent, await SendAsync(relay, settings));
        Assert.Equal((4, 2), (sink.Mails.Count, sink.Connections.Count));
    }

    [Theory]
    [InlineData(550, "5.1.1 <sender@a.example>: Recipient address rejected: User unknown in relay recipient table", MailResult.NoMailbox)]
    [InlineData(550, "mailbox unavailable", MailResult.NoMailbox)]
    [InlineData(554, "5.7.1 <a@b.example>: Relay access denied", MailResult.NoRelaying)]
    [InlineData(550, "5.1.0 <a@b.example>: Sender address rejected: User unknown", MailResult.NoRelaying)]
    [InlineData(550, "5.5.0 Requested action not taken: mailbox unavailable", MailResult.NoMailbox)]
    [InlineData(550, "Sender verify failed: unknown user", MailResult.NoRelaying)]
    [InlineData(550, "Administrative prohibition", MailResult.Refused)]
    [InlineData(550, "5.0.0 Daily limit exceeded", MailResult.SenderLimit)]
    [InlineData(554, "5.7.1 <a@b.example>: Recipient address rejected: Sending quota reached", MailResult.SenderLimit)]
    [InlineData(550, "Quota exceeded", MailResult.Refused)]
    [InlineData(450, "4.2.1 The user is receiving mail at a rate above the limit", MailResult.Later)]
    [InlineData(553, "sorry, that domain isn't in my list of allowed rcpthosts", MailResult.Refused)]
    [InlineData(550, "5.7.1 Blocked by policy", MailResult.Refused)]
    [InlineData(552, "5.2.2 Mailbox full", MailResult.Refused)]
    [InlineData(450, "4.2.0 Greylisted", MailResult.Later)]
    [InlineData(450, "4.7.1 Rate limit exceeded for this recipient", MailResult.Later)]
    [InlineData(550, "5.2.122 Recipient's per hour message receive limit exceeded", MailResult.Refused)]
    public void Only_an_answer_about_the_mailbox_pauses_an_address(int code, string text, string result)
    {
        var answer = RelayAnswer.Of(new SmtpCommandException(SmtpErrorCode.RecipientNotAccepted, (SmtpStatusCode)code, text), true);
        Assert.Equal(result, answer.Result);
        Assert.DoesNotContain("@", answer.Why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(554, "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException", MailResult.SenderLimit)]
    [InlineData(554, "5.2.0", MailResult.SenderLimit)]
    [InlineData(554, "5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException", MailResult.SenderFull)]
    [InlineData(550, "5.2.255 Sender throttled due to continuous invalid recipients errors", MailResult.SenderLimit)]
    [InlineData(432, "4.3.2 Concurrent connections limit exceeded", MailResult.SenderLimit)]
    [InlineData(550, "5.4.5 Daily user sending limit exceeded", MailResult.SenderLimit)]
    [InlineData(454, "Throttling failure: Daily message quota exceeded", MailResult.SenderLimit)]
    [InlineData(550, "Domain example.org has exceeded the max emails per hour", MailResult.SenderLimit)]
    [InlineData(554, "5.2.0 STOREDRV.Submission.Exception:SendAsDeniedException", MailResult.SenderRefused)]
    [InlineData(554, "Access denied: User a is not authorized to perform ses:SendRawEmail on resource b", MailResult.SenderRefused)]
    [InlineData(554, "Message rejected: Sending paused for this account", MailResult.SenderRefused)]
    [InlineData(554, "Message rejected: Email address is not verified", MailResult.NoRelaying)]
    [InlineData(554, "5.2.0 STOREDRV.Submission.Exception:InvalidRecipientsException", MailResult.Refused)]
    [InlineData(554, "Message rejected: Email address is not verified: Board <board@club.example>", MailResult.SenderRefused)]
    [InlineData(554, "5.2.252 SendAsDenied; a not allowed to send as b", MailResult.SenderRefused)]
    [InlineData(550, "Quota exceeded", MailResult.Later)]
    [InlineData(550, "5.2.2 Mailbox full", MailResult.Refused)]
    [InlineData(554, "5.6.0 Invalid delimiter", MailResult.Refused)]
    [InlineData(552, "5.2.2 Over quota", MailResult.Refused)]
    [InlineData(552, "Message size exceeds fixed limit", MailResult.Refused)]
    [InlineData(554, "5.7.1 Spam score above the limit", MailResult.Refused)]
    public void An_email_waits_if_its_refusal_is_about_the_account_of_the_board(int code, string text, string result)
    {
        var refusal = new SmtpCommandException(SmtpErrorCode.MessageNotAccepted, (SmtpStatusCode)code, text);
        var answer = RelayAnswer.Of(refusal, true, "board@club.example");
        Assert.Equal((result, result == MailResult.Refused), (answer.Result, answer.Outcome == MailOutcome.Refused));
    }

    [Fact]
    public async Task Many_emails_at_once_use_at_most_three_connections()
    {
        await using var sink = SmtpSink.Start(authentication: false);
        using var relay = new MailRelay(new(), new FakeTimeProvider());
        var mail = On(sink.Port);
        var answers = await Task.WhenAll(Enumerable.Range(0, 15).Select(_ => SendAsync(relay, mail)));
        Assert.All(answers, answer => Assert.Equal(RelayAnswer.Sent, answer));
        Assert.InRange(sink.Connections.Count, 1, 3);
    }

    [Theory]
    [InlineData("", "client_credentials ", "client_credentials ")]
    [InlineData("first", "refresh_token first", "refresh_token rotated")]
    public async Task A_token_is_kept_until_the_server_refuses_it(string refreshToken, string first, string second)
    {
        var (asked, secret) = (new ConcurrentQueue<string>(), $"{Guid.NewGuid():N}");
        var (app, url) = LocalApp.Make();
        app.Run(async context =>
        {
            var form = await context.Request.ReadFormAsync();
            if (form["client_secret"] != secret)
            {
                context.Response.StatusCode = StatusCodes.Status401Unauthorized;
                await context.Response.WriteAsJsonAsync(new { error = "invalid_client", error_description = $"{form["client_secret"]}?" });
                return;
            }
            asked.Enqueue($"{form["grant_type"]} {form["refresh_token"]}");
            await context.Response.WriteAsync($$"""{"access_token":"t{{asked.Count}}","expires_in":3600,"refresh_token":"rotated"}""");
        });
        await app.StartAsync();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        try
        {
            Assert.Equal(MailResult.Sent, (await AttemptAsync(secret, "t1")).Result);
            Assert.Equal(MailResult.Sent, (await AttemptAsync(secret, "t1")).Result);
            Assert.Equal(MailResult.WrongAccount, (await AttemptAsync(secret, "t2")).Result);
            Assert.Equal(MailResult.Sent, (await AttemptAsync(secret, "t2")).Result);
            Assert.Equal([first, second], asked.ToList());
            var refused = await AttemptAsync("expired-secret", "t2");
            Assert.Equal((MailOutcome.NotSent, MailResult.NoToken), (refused.Outcome, refused.Result));
            Assert.EndsWith("status 401 invalid_client …?", refused.Why, StringComparison.Ordinal);
        }
        finally
        {
            await LocalApp.EndAsync(app);
        }

        async Task<RelayAnswer> AttemptAsync(string clientSecret, string validToken)
        {
            var mail = On(((IPEndPoint)listener.LocalEndpoint).Port);
            (mail.Account, mail.TokenUrl, mail.ClientId) = ("board", url, "client");
            (mail.ClientSecret, mail.RefreshToken) = (clientSecret, refreshToken);
            var serving = ServeAsync(listener, validToken);
            RelayAnswer answer;
            using (var relay = new MailRelay(new(), new FakeTimeProvider()))
                answer = await SendAsync(relay, mail);
            await serving;
            return answer;
        }
    }

    [Theory]
    [InlineData("MAIL", MailOutcome.NotSent)]
    [InlineData("DATA", MailOutcome.NotSent)]
    [InlineData(".", MailOutcome.InDoubt)]
    public async Task A_server_that_hangs_up_before_the_content_has_not_accepted_the_email(string command, MailOutcome outcome)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var relay = new MailRelay(new(), new FakeTimeProvider());
        var sending = SendAsync(relay, On(((IPEndPoint)listener.LocalEndpoint).Port));
        using (var client = await listener.AcceptTcpClientAsync())
        {
            var stream = client.GetStream();
            using var reader = new StreamReader(stream);
            await stream.WriteAsync("220 ready\r\n"u8.ToArray());
            while ((await reader.ReadLineAsync())?.Split(' ')[0] is { } word && word != command)
                if (word is "EHLO" or "MAIL" or "RCPT" or "DATA")
                    await stream.WriteAsync(Encoding.UTF8.GetBytes(word == "DATA" ? "354 go on\r\n" : "250 done\r\n"));
        }
        Assert.Equal(outcome, (await sending).Outcome);
    }

    [Fact]
    public void A_requested_email_is_tried_again_soon_and_for_an_hour()
    {
        var pauses = Enumerable.Range(1, Outbox.MaxAttempts - 1).Select(n => Outbox.PauseAfter(n, 60).TotalSeconds).ToList();
        Assert.Equal([5, 10, 20, 40, 60, 60], pauses[..6]);
        Assert.InRange(pauses.Sum(), 3600, 3700);
    }

    /// <summary>One connection of a server that offers only XOAUTH2, which <see cref="SmtpSink"/> lacks.</summary>
    private static async Task ServeAsync(TcpListener listener, string token)
    {
        using var client = await listener.AcceptTcpClientAsync();
        var stream = client.GetStream();
        using var reader = new StreamReader(stream);
        var valid = Convert.ToBase64String(Encoding.UTF8.GetBytes($"user=board\u0001auth=Bearer {token}\u0001\u0001"));
        await stream.WriteAsync("220 ready\r\n"u8.ToArray());
        while (await reader.ReadLineAsync() is { } line)
        {
            var answer = line.Split(' ') switch
            {
                ["EHLO", ..] => "250-hello\r\n250 AUTH XOAUTH2",
                ["AUTH", "XOAUTH2", var given] => given == valid ? "235 accepted" : "535 5.7.3 refused",
                ["DATA"] => "354 go on",
                ["MAIL" or "RCPT" or ".", ..] => "250 done",
                _ => null,
            };
            if (answer is not null)
                await stream.WriteAsync(Encoding.UTF8.GetBytes($"{answer}\r\n"));
        }
    }

    private static MailSettings On(int port) =>
        new()
        {
            Host = "127.0.0.1",
            Port = port,
            Tls = MailTls.None,
        };

    private static async Task<RelayAnswer> SendAsync(MailRelay relay, MailSettings mail)
    {
        using var message = new MimeMessage { Body = new TextPart("plain") { Text = "Hello" } };
        message.From.Add(new MailboxAddress("", "board@connect.example"));
        message.To.Add(new MailboxAddress("", "ann@reader.example"));
        return await relay.SendAsync(mail, message, default);
    }
}
