using Connect.Node.Mail;
using Connect.Node.Ring;
using Connect.Node.Settings;
using MailKit.Net.Smtp;
using MimeKit;
using MimeKit.Utils;

namespace Connect.RingDaemon.Daemon;

/// <summary>Tries the settings of a mail server from this node.</summary>
public static class MailTrial
{
    /// <param name="board">The board's address.</param>
    /// <param name="to">The recipient of a test email; null to only connect and sign in.</param>
    public static async Task<Trial> RunAsync(MailSettings mail, string board, string? to, CancellationToken cancel)
    {
        var domain = MailDomain.Of(new() { Mail = mail, Web = { PublicUrl = board } });
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(SmtpConnection.Deadline);
        using var client = new SmtpClient();
        try
        {
            using var message = to is null ? null : TestMail(mail.From, to, mail.BoardUrl.Length > 0 ? mail.BoardUrl : board, domain);
            await client.OpenAsync(mail, domain, limit.Token);
            if (MailSignIn.WillLast(mail) is { Fault: not null } ending)
                return ending;
            if (message is not null)
                await client.SendAsync(new SmtpSendRequest(message), limit.Token);
            await client.DisconnectAsync(true, limit.Token);
            return Trial.Passed;
        }
        catch (Exception e) when ((SmtpConnection.IsExpected(e) || e is ParseException) && !cancel.IsCancellationRequested)
        {
            return SmtpFault.Of(e, mail, to, client.IsSecure);
        }
    }

    private static MimeMessage TestMail(string from, string to, string board, string domain) =>
        new()
        {
            From = { new MailboxAddress("", from) },
            To = { new MailboxAddress("", to) },
            Subject = "Test email of your board",
            MessageId = MimeUtils.GenerateMessageId(domain),
            Body = new TextPart("plain") { Text = $"The board at {board} can send email.\n" },
        };
}
