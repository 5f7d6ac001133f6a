using System.Collections.Concurrent;
using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Tables;
using MimeKit;

namespace Connect.BoardWeb.Integrations.Mailings;

/// <summary>Sends a <see cref="Mailing"/> to one person, and records it afterwards. So a node that dies loses none, and the next sender
/// repeats only what was on its way.</summary>
public sealed class MailingSender(
    MailingRecipients recipients,
    MailSubscriptions subscriptions,
    AccountLanguages languages,
    MailComposer composer,
    MailSender sender,
    MailPace pace,
    MailIds ids,
    WriteBatcher writes
)
{
    /// <summary>Sent while the database accepted no rows.</summary>
    private readonly ConcurrentQueue<(Guid Account, Guid Mailing, string Outcome)> _unrecorded = new();

    /// <param name="continues">Asked after the wait for the mail server's rate. False if nothing may be sent any more.</param>
    /// <returns>Null if nothing was to be sent.</returns>
    public async Task<MailOutcome?> SendAsync(Mailing mailing, Guid account, Func<Task<bool>> continues, CancellationToken cancel)
    {
        var language = await languages.OfAsync(account, null, cancel);
        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (language, language);
        var due = await WriteAsync(mailing, account, cancel);
        if (due is not null && await pace.WaitAsync(isBulk: true, cancel))
            due = await WriteAsync(mailing, account, cancel);
        if (due is not var (to, letter) || !await continues())
            return null;
        using var message = await MakeAsync(mailing, letter, account, to.Account.Name, to.Address);
        // Every node gives it the same id, so that mail programs can drop a repetition.
        message.MessageId = ids.Of($"{mailing.Subscription}-{mailing.Id:N}", to.Address);
        message.Headers["Precedence"] = "bulk";
        // A board that stops still reads the answer and records it, so that a restart tells nobody of a move twice.
        var outcome = await sender.SendAsync(message, mailing.Kind, account, mailing.IsOfMove ? CancellationToken.None : cancel);
        if (LoggedCallback.OutcomeOf(outcome) is { } logged)
            await RecordAsync((account, mailing.Id, logged));
        return outcome;
    }

    /// <summary>The email for one person. That of a move has no link to unsubscribe: no other email follows it, and it must
    /// hold no token.</summary>
    public Task<MimeMessage> MakeAsync(Mailing mailing, Letter letter, Guid account, string name, string address)
    {
        var link = mailing.IsOfMove ? null : subscriptions.LinkToEnd(account, mailing.Subscription, address);
        return composer.MakeAsync(letter with { Unsubscribe = link }, name, address);
    }

    /// <summary>Writes the rows that the database did not accept. Call it before the recipients are read.</summary>
    public async Task CatchUpAsync()
    {
        while (_unrecorded.TryDequeue(out var sent))
            await RecordAsync(sent);
    }

    private async Task<(Recipient To, Letter Letter)?> WriteAsync(Mailing mailing, Guid account, CancellationToken cancel) =>
        await recipients.FindAsync(mailing, account, cancel) is { } to && await mailing.WriteAsync(to.Account, cancel) is { } letter
            ? (to, letter)
            : null;

    private async Task RecordAsync((Guid Account, Guid Mailing, string Outcome) sent)
    {
        try
        {
            await writes.WriteAsync(new(next => [new NewRow(next(), CoreTables.MailingSent, [sent.Account, sent.Mailing, sent.Outcome])]));
        }
        catch
        {
            _unrecorded.Enqueue(sent);
            throw;
        }
    }
}
