using System.Text.RegularExpressions;
using Connect.Node.Mail;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>How an attempt to send an email has ended.</summary>
/// <param name="Result">One of <see cref="MailResult"/>.</param>
/// <param name="Why">For the operator. It lacks the server's message, which can contain email addresses.</param>
public sealed partial record RelayAnswer(MailOutcome Outcome, string Result, string Why)
{
    public static readonly RelayAnswer Sent = new(MailOutcome.Sent, MailResult.Sent, "");

    /// <param name="hasBegun">The transfer has begun. Before it, the server cannot have accepted the email.</param>
    /// <param name="from">The sender's address, if it is known.</param>
    public static RelayAnswer Of(Exception e, bool hasBegun, string from = "")
    {
        var why = e is OperationCanceledException ? $"it took longer than {SmtpConnection.Deadline.TotalSeconds:0} s" : e.GetType().Name;
        return e switch
        {
            SmtpCommandException refusal => Of(refusal, from),
            ServiceNotAuthenticatedException => NotSent(MailResult.NeedsAccount, "the server requires an account (530). Set mail:account"),
            TokenRefusedException => NotSent(MailResult.NoToken, e.Message),
            AuthenticationException => NotSent(
                MailResult.WrongAccount,
                SmtpFault.ClosedSignIn(e) ?? "the server did not accept the account, its password or its token"
            ),
            ServiceNotConnectedException => NotSent(MailResult.Unreachable, why),
            _ when hasBegun => new(MailOutcome.InDoubt, MailResult.InDoubt, why),
            SslHandshakeException or NotSupportedException => NotSent(MailResult.NoEncryption, why),
            _ => NotSent(MailResult.Unreachable, why),
        };
    }

    private static RelayAnswer NotSent(string result, string why) => new(MailOutcome.NotSent, result, why);

    /// <summary>Only an answer to the recipient or the message is about this email. Others, and 421, concern all emails. Servers also
    /// refuse the board itself when they get the recipient, and that must not pause every address.</summary>
    private static RelayAnswer Of(SmtpCommandException e, string from)
    {
        var (words, code) = (DeliveryStatus.WordsOf(e.Message), (int)e.StatusCode);
        var status = DeliveryStatus.Of(words, code < 500 ? '4' : '5');
        var isGone = DeliveryStatus.MeansNoMailbox(status);
        var isAfterData = e.ErrorCode == SmtpErrorCode.MessageNotAccepted;
        var isUnverified = words.Contains("is not verified", StringComparison.OrdinalIgnoreCase);
        var namesSender = from.Length > 0 && e.Message.Split(' ', ',', '<', '>').Contains(from, StringComparer.OrdinalIgnoreCase);
        var (outcome, result) = (e.ErrorCode, code) switch
        {
            _ when SenderRefusal.In(code, status, words, isAfterData) is { } ofSender => (MailOutcome.NotSent, ofSender),
            (_, 421) => (MailOutcome.NotSent, MailResult.Later),
            (SmtpErrorCode.SenderNotAccepted, _) => (MailOutcome.NotSent, code < 500 ? MailResult.Later : MailResult.SenderRefused),
            (not (SmtpErrorCode.RecipientNotAccepted or SmtpErrorCode.MessageNotAccepted), _) => (MailOutcome.NotSent, MailResult.Later),
            (SmtpErrorCode.RecipientNotAccepted, _) when status != "5.1.1" && AboutBoard().IsMatch(words) => (
                MailOutcome.Deferred,
                MailResult.NoRelaying
            ),
            // Amazon SES says this about the sender, and in its sandbox also about recipients.
            _ when isUnverified && namesSender => (MailOutcome.NotSent, MailResult.SenderRefused),
            _ when isUnverified => (MailOutcome.Deferred, MailResult.NoRelaying),
            _ when isAfterData && status != "5.2.2" && SenderRefusal.MayBeIn(words) => (MailOutcome.Deferred, MailResult.Later),
            _ when code < 500 || status == DeliveryStatus.ReceivesTooFast => (MailOutcome.Deferred, MailResult.Later),
            (SmtpErrorCode.RecipientNotAccepted, _) when isGone => (MailOutcome.Refused, MailResult.NoMailbox),
            _ => (MailOutcome.Refused, MailResult.Refused),
        };
        var cause = words.Contains(status, StringComparison.Ordinal) ? status : result;
        return new(outcome, result, $"the server answered {code} ({e.ErrorCode}, {cause})");
    }

    [GeneratedRegex(@"relay|authenticat|sender|client host|helo", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex AboutBoard();
}
