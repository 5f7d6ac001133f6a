using Connect.BoardWeb.Data.Settings;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>An entry of a digest.</summary>
/// <param name="What">A description of what happened.</param>
/// <param name="Url">The URL of the post.</param>
public sealed record DigestItem(string What, string Title, string Url, DateTimeOffset At);

/// <summary>The content of a digest email.</summary>
/// <param name="Name">The name of the recipient.</param>
/// <param name="Items">The entries, latest first, at most <see cref="MailComposer.MaxItems"/>.</param>
/// <param name="HasMore">True if there are further entries.</param>
/// <param name="Board">The URL of the board.</param>
/// <param name="Unsubscribe">The URL to unsubscribe.</param>
public sealed record Digest(string Name, string Frequency, IReadOnlyList<DigestItem> Items, bool HasMore, string Board, string Unsubscribe)
{
    public string BoardName { get; init; } = BoardSettings.Default.Title;
}
