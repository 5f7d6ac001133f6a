using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Integrations.Callbacks;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Tells a moderator that something new waits in their queue. It has only numbers, because what people read as moderators stays
/// on the board. The <see cref="CallbackLog"/> has what they were told, so any node can continue.</summary>
public sealed class StaffMails(
    BoardDatabase database,
    AccountReader accounts,
    IChannelModerators moderators,
    ModerationBacklog backlog,
    MailChoices choices,
    MailAddresses addresses,
    CallbackLog log,
    MailComposer composer,
    MailTokens tokens,
    MailSender sender,
    TimeProvider time
)
{
    /// <summary>The target of these emails in the log.</summary>
    private static readonly Guid Target = new("00000000-0000-7000-8000-737461666600");

    /// <summary>Between two emails to one person, so that a wave of spam does not fill their mailbox.</summary>
    private static readonly TimeSpan Gap = TimeSpan.FromMinutes(10);

    /// <summary>What still waits after this time counts as new again.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromDays(7);

    /// <returns>True if something is left to tell later.</returns>
    public async Task<bool> TellAsync(Guid id, CancellationToken cancel)
    {
        if (
            await choices.OfAsync(id, cancel) is not { Enabled: true } choice
            || await addresses.InUseAsync(id, cancel) is not { } address
            || MailRules.Fault(address) is not null
            || await accounts.FindAsync(id, cancel) is not { } account
        )
            return false;
        var now = time.GetUtcNow();
        var waiting = await WaitingAsync(account, now, cancel);
        var told = (await log.OfAsync(id, now - Memory, cancel)).FindAll(entry => entry.Target == Target);
        var news = waiting.Select(item => Ids.Of(item.Id)).Except(told.Select(entry => entry.Post)).ToList();
        if (news.Count == 0 || told.Exists(entry => entry.At > now - Gap))
            return news.Count > 0;

        var language = await composer.LanguageOfAsync(id, choice.Language, cancel);
        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (language, language);
        using var message = await composer.MakeAsync(LetterOf(id, address, waiting), account.Name, address);
        var outcome = await sender.SendAsync(message, MailKind.Staff, id, cancel);
        if (outcome is MailOutcome.NotSent or MailOutcome.Deferred)
            return true;
        var logged = outcome == MailOutcome.Refused ? LoggedCallback.Refused : LoggedCallback.Sent;
        await Task.WhenAll(news.Select(item => log.AddAsync(id, new(Target, Guid.Empty, item, Guid.Empty, logged, now))));
        return false;
    }

    private async Task<List<(int Kind, byte[] Id)>> WaitingAsync(AccountView account, DateTimeOffset now, CancellationToken cancel)
    {
        var viewer = Viewer.Of(await moderators.AddToAsync(Identity.Of(account, "staff-mail", now), cancel));
        if (!viewer.MaySomewhere(Right.ReadQueue))
            return [];
        var queue = await backlog.CurrentAsync(viewer, cancel);
        return await database.ReadAsync(c => c.QueryOnce<(int Kind, byte[] Id)>(queue.Waiting, queue.Viewer.Account), cancel);
    }

    private Letter LetterOf(Guid account, string address, List<(int Kind, byte[] Id)> waiting) =>
        new($"[{composer.BoardName}] {T["StaffMail.Subject"]}", T["StaffMail.Lead", composer.BoardName])
        {
            Items =
            [
                .. waiting
                    .CountBy(item => item.Kind)
                    .OrderBy(kind => kind.Key)
                    .Select(kind => new LetterItem(TextOf(kind.Key, kind.Value), null, null, null)),
            ],
            Action = new(T["StaffMail.Open"], "/moderation"),
            Because = T["StaffMail.Because"],
            Unsubscribe = $"/mail/unsubscribe?token={tokens.ForEndingNotifications(account, address)}",
        };

    private static string TextOf(int kind, int count)
    {
        var number = count < Undecided.MaxCounted ? $"{count}" : $"{count}+";
        return kind switch
        {
            0 => T["StaffMail.Reported", number],
            1 => T["StaffMail.Held", number],
            _ => T["StaffMail.Applicants", number],
        };
    }
}
