using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.Node.Settings;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>The mailbox of a person as a target: for messages, mentions and replies, and for every post of their channels.</summary>
public sealed class NotificationMails(
    LatestRows rows,
    MailChoices choices,
    MailSubscriptions subscriptions,
    AccountLanguages languages,
    PostMailer mailer,
    MailPace pace,
    CallbackDelays delays,
    NodeSettings settings
) : ICallbackRoute
{
    /// <summary>The <see cref="CallbackTarget.Id"/> of a person's mailbox, whichever address it has. The list has the same, so no post
    /// is sent in both ways.</summary>
    public static readonly Guid Target = Guid.Empty;

    public Table? Subscribers => settings.Mail.IsSetUp ? CoreTables.MailChoice : null;

    public async Task<IReadOnlyList<CallbackTarget>> TargetsAsync(AccountView account, CancellationToken cancel)
    {
        if (!settings.Mail.IsSetUp)
            return [];
        var latest = await rows.FindAsync<Mailbox>(RowOrder.MailAddresses, new { account = account.Id }, cancel);
        if (latest is not { Confirmed: true } mailbox || MailRules.Fault(mailbox.Address) is not null)
            return [];
        var choice = await choices.OfAsync(account.Id, cancel);
        var getsPosts = (await subscriptions.ListReadersAsync(cancel)).TryGetValue(account.Id, out var subscribed);
        var language = await languages.OfAsync(account.Id, choice.Language, cancel);
        var targets = new List<CallbackTarget>();
        if (choice.Enabled)
            targets.Add(New(choice.Id, isList: false));
        if (getsPosts)
            targets.Add(New(subscribed, isList: true));
        return targets;

        CallbackTarget New(Guid since, bool isList) =>
            new(
                Target,
                new[] { since, mailbox.Id }.Max(),
                language,
                isList ? TimeSpan.Zero : delays.Mail,
                TimeSpan.FromSeconds(settings.Mail.RetrySeconds),
                (call, end) => mailer.SendAsync(account, mailbox.Address, getsPosts ? call : call with { List = null }, end)
            )
            {
                IsList = isList,
                WaitAsync = pace.WaitAsync,
            };
    }

    private sealed record Mailbox(Guid Id, string Address, bool Confirmed);
}
