using System.Data.Common;
using Connect.BoardWeb.Metrics;
using Connect.Node.Database;
using Connect.Node.Settings;
using MimeKit;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>The result of sending an email.</summary>
public enum MailOutcome
{
    /// <summary>The mail server accepted it.</summary>
    Sent,

    /// <summary>The mail server accepts nothing at the moment, but a retry can succeed.</summary>
    NotSent,

    /// <summary>The mail server wants this message or its recipient later. Other messages need not wait.</summary>
    Deferred,

    /// <summary>The mail server refused it permanently.</summary>
    Refused,

    /// <summary>The connection ended during the transfer, so the result is unknown.</summary>
    InDoubt,
}

/// <summary>Sends emails through the configured mail server, and notes each attempt in the <see cref="MailLog"/>.</summary>
public sealed class MailSender(
    NodeSettings settings,
    MailRelay relay,
    RelayHealth health,
    PausedAddresses paused,
    MailLog mailLog,
    BoardMetrics metrics,
    ILogger<MailSender> log
)
{
    /// <summary>A mail server is configured.</summary>
    public bool IsSetUp => settings.Mail.IsSetUp;

    /// <summary>Tries once. A paused address gets only links, which can be its owner's way back in.</summary>
    /// <param name="kind">One of <see cref="MailKind"/>.</param>
    /// <param name="account">That of the recipient; null if there is none.</param>
    /// <exception cref="OperationCanceledException">The board is stopping. The email may have been sent.</exception>
    public async Task<MailOutcome> SendAsync(MimeMessage message, string kind, Guid? account, CancellationToken cancel)
    {
        var mail = kind == MailKind.Alert ? settings.AlertMail() : settings.Mail;
        if (!mail.IsSetUp)
            return MailOutcome.NotSent; // the settings have just changed
        try
        {
            if (kind != MailKind.Link && account is { } to && await paused.IsPausedAsync(to, cancel))
            {
                await mailLog.SentAsync(kind, account, MailResult.Paused);
                return MailOutcome.Refused;
            }
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return MailOutcome.NotSent;
        }
        var (outcome, result, why) = await relay.SendAsync(mail, message, cancel);
        await health.NoteAsync(outcome, result);
        if (outcome == MailOutcome.Sent)
            metrics.MailsSent.Inc();
        else
        {
            metrics.MailsFailed.Inc();
            log.LogWarning("An email could not be sent through {Host}:{Port} ({Outcome}): {Reason}", mail.Host, mail.Port, outcome, why);
        }
        if (result == MailResult.NoMailbox && account is { } owner)
            await PauseAsync(owner, message.To.Mailboxes.First().GetAddress(idnEncode: true), cancel);
        await mailLog.SentAsync(kind, account, result);
        return outcome;
    }

    private async Task PauseAsync(Guid account, string address, CancellationToken cancel)
    {
        try
        {
            await paused.PauseAsync(account, address, cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            log.LogDebug("An address is paused with the next email: {Reason}", e.Message);
        }
    }
}
