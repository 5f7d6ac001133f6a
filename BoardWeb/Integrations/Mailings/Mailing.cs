using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations.Mail;

namespace Connect.BoardWeb.Integrations.Mailings;

/// <summary>An email that each of many people gets once: an announcement, or the summary of one week.</summary>
/// <param name="Id">The same on all nodes.</param>
/// <param name="Kind">One of <see cref="MailKind"/>.</param>
/// <param name="Subscription">Which of <see cref="Mail.Subscription.All"/> a recipient needs.</param>
/// <param name="Group">Only its members get it; null for all members of the board.</param>
/// <param name="WriteAsync">The email for one person in the current language; null if there is nothing to tell them.</param>
public sealed record Mailing(
    Guid Id,
    string Kind,
    string Subscription,
    Guid? Group,
    Func<AccountView, CancellationToken, Task<Letter?>> WriteAsync
)
{
    /// <inheritdoc cref="AnnouncementText.IsOfMove"/>
    public bool IsOfMove { get; init; }
}

public sealed record Recipient(AccountView Account, string Address);

/// <param name="HasBounced">Only then can it be paused. That saves a query for each of thousands of people.</param>
internal sealed record AccountAddress(Guid Account, string Address, bool HasBounced);
