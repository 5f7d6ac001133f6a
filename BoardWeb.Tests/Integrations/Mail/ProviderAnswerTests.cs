using System.Net;
using System.Net.Sockets;
using System.Text;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Mail;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using MailKit.Net.Smtp;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using MimeKit;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Mail;

/// <summary>Answers of Microsoft and Google that do not mean what their codes say.</summary>
public sealed class ProviderAnswerTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("5.2.1 The user you are trying to contact is receiving mail at a rate that prevents more", MailResult.Later)]
    [InlineData("5.2.1 The email account that you tried to reach is inactive", MailResult.NoMailbox)]
    public void A_mailbox_that_gets_too_many_emails_still_exists(string text, string result)
    {
        var refusal = new SmtpCommandException(SmtpErrorCode.RecipientNotAccepted, SmtpStatusCode.MailboxUnavailable, text);
        Assert.Equal(result, RelayAnswer.Of(refusal, hasBegun: true).Result);
        using var report = new MimeMessage
        {
            From = { new MailboxAddress("", "mailer-daemon@mail.example") },
            Body = new TextPart("plain")
            {
                Text = $"Final-Recipient: rfc822; rate@mail.example\nAction: failed\nStatus: 5.2.1\nDiagnostic-Code: smtp; 550-{text}\n",
            },
        };
        Assert.Equal(result == MailResult.NoMailbox, Assert.Single(Bounce.In(report)).IsPermanent);
    }

    [Theory]
    [InlineData(
        "535 5.7.139 Authentication unsuccessful, SmtpClientAuthentication is disabled for the Tenant.",
        "SMTP AUTH is turned off",
        null
    )]
    [InlineData("535 5.7.139 Authentication unsuccessful, basic authentication is disabled.", "accepts no passwords", null)]
    [InlineData("535 5.7.3 Authentication unsuccessful", "permissions", TrialCause.Account)]
    public async Task A_refused_sign_in_names_what_must_be_changed(string answer, string advice, string? cause)
    {
        var trial = await TryAsync("", answer);
        Assert.Contains(advice, trial.Fault, StringComparison.Ordinal);
        Assert.Equal(cause, trial.Cause);
    }

    [Fact]
    public async Task A_refresh_token_that_ends_in_a_week_fails_the_test()
    {
        Assert.Equal(Trial.Passed, await TryAsync("", "235 accepted"));
        Assert.Equal(Trial.Passed, await TryAsync(""","refresh_token_expires_in":31536000""", "235 accepted"));
        var trial = await TryAsync(""","refresh_token_expires_in":604799""", "235 accepted");
        Assert.Contains("ends within 7 days", trial.Fault, StringComparison.Ordinal);
    }

    /// <param name="fields">Further fields in the provider's answer with the access token.</param>
    /// <param name="signIn">The mail server's answer to it.</param>
    private static async Task<Trial> TryAsync(string fields, string signIn)
    {
        var (app, url) = LocalApp.Make();
        app.Run(context => context.Response.WriteAsync($$"""{"access_token":"t"{{fields}}}"""));
        await app.StartAsync(Cancel);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var mail = new MailSettings
        {
            Host = "127.0.0.1",
            Port = ((IPEndPoint)listener.LocalEndpoint).Port,
            Tls = MailTls.None,
            From = "board@club.example",
            Account = "board",
            TokenUrl = url,
            ClientId = "client",
            ClientSecret = "secret",
            RefreshToken = $"{Guid.NewGuid():N}",
        };
        try
        {
            var serving = ServeAsync(listener, signIn);
            var trial = await MailTrial.RunAsync(mail, "https://club.example", to: null, Cancel);
            await serving;
            return trial;
        }
        finally
        {
            await LocalApp.EndAsync(app);
        }
    }

    private static async Task ServeAsync(TcpListener listener, string signIn)
    {
        using var client = await listener.AcceptTcpClientAsync(Cancel);
        var stream = client.GetStream();
        using var reader = new StreamReader(stream);
        await stream.WriteAsync("220 ready\r\n"u8.ToArray(), Cancel);
        while (await reader.ReadLineAsync(Cancel) is { } line)
        {
            var answer = line.Split(' ')[0] switch
            {
                "EHLO" => "250-hello\r\n250 AUTH XOAUTH2",
                "AUTH" => signIn,
                _ => "221 closing",
            };
            await stream.WriteAsync(Encoding.UTF8.GetBytes($"{answer}\r\n"), Cancel);
        }
    }
}
