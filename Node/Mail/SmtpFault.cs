using System.Net.Sockets;
using Connect.Node.Ring;
using Connect.Node.Settings;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace Connect.Node.Mail;

/// <summary>Describes for an operator why a test of the mail server has failed.</summary>
public static class SmtpFault
{
    /// <summary>In characters. A shorter password would be revealed by the gaps in other words.</summary>
    private const int ShortestHidden = 6;

    /// <param name="to">The recipient of the test email; null if there is none.</param>
    /// <param name="isSecure">The connection was encrypted.</param>
    public static Trial Of(Exception e, MailSettings mail, string? to, bool isSecure)
    {
        var server = $"{mail.Host}:{mail.Port}";
        var words = Without(mail.Password, e.Message).Split('\n')[0].Trim().TrimEnd('.');
        return e switch
        {
            ParseException => new($"mail:from must be an email address, not '{mail.From}'", TrialCause.Sender),
            OperationCanceledException or TimeoutException => new(
                $"{server} did not answer within {SmtpConnection.Deadline.TotalSeconds:0} s. Check the firewall, and that mail:tls "
                    + "fits the port",
                TrialCause.Unreachable
            ),
            SocketException => new($"{server} cannot be reached: {words}", TrialCause.Unreachable),
            TokenRefusedException => new(words, TrialCause.Account),
            AuthenticationException when ClosedSignIn(e) is { } closed => new($"{server} refuses {mail.Account}, because {closed}"),
            AuthenticationException when mail.TokenUrl.Length > 0 => new(
                $"{server} does not accept the access token for {mail.Account}: {words}. Check the permissions of the client",
                TrialCause.Account
            ),
            AuthenticationException => new(
                $"{server} does not accept the account {mail.Account} with this password: {words}",
                TrialCause.Account
            ),
            ServiceNotAuthenticatedException => new($"{server} requires an account: {words}", TrialCause.Account),
            SslHandshakeException => new(
                $"TLS with {server} failed: {words}. Check its certificate, and that mail:tls fits the port",
                TrialCause.Encryption
            ),
            // The server offers no STARTTLS, or no sign-in without it.
            NotSupportedException when !isSecure => new($"{server} cannot be used: {words}", TrialCause.Encryption),
            SmtpCommandException { ErrorCode: SmtpErrorCode.SenderNotAccepted } => new(
                $"{server} refuses the sender {mail.From}: {words}",
                TrialCause.Sender
            ),
            SmtpCommandException { ErrorCode: SmtpErrorCode.RecipientNotAccepted } => new(
                $"{server} refuses the recipient {to}: {words}",
                TrialCause.Recipient
            ),
            _ => new($"{server} cannot be used: {words}"),
        };
    }

    /// <summary>Why Microsoft 365 refuses an account whatever its password or permissions are, and what to do; null for other
    /// failures.</summary>
    public static string? ClosedSignIn(Exception e)
    {
        if (Says("SmtpClientAuthentication is disabled"))
            return "SMTP AUTH is turned off. In Microsoft 365, an administrator must turn on Authenticated SMTP for this mailbox";
        return Says("basic authentication is") ? "the server accepts no passwords. Set up OAuth (docs/use/mail.md#oauth)" : null;

        bool Says(string words) => e.Message.Contains(words, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>A server can repeat the password in its answer.</summary>
    private static string Without(string password, string answer) =>
        password.Length < ShortestHidden ? answer : answer.Replace(password, "…", StringComparison.Ordinal);
}
