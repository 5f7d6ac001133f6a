using Connect.BoardWeb.Data;
using Connect.BoardWeb.Languages;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>An entry of a digest.</summary>
/// <param name="What">A description of what happened.</param>
/// <param name="Url">The address of the post.</param>
public sealed record DigestItem(string What, string Title, string Url, DateTimeOffset At)
{
    /// <summary>What belongs to the post besides its text, on one line; may be empty.</summary>
    public string Details { get; init; } = "";

    public string Byline => $"{What}, {Times.Format(At)} UTC{(Details.Length == 0 ? "" : $" · {Details}")}";
}

/// <summary>The content of a digest email.</summary>
/// <param name="Name">The name of the recipient.</param>
/// <param name="Items">The entries, latest first, at most <see cref="DigestComposer.MaxItems"/>.</param>
/// <param name="HasMore">True if there are further entries.</param>
public sealed record Digest(string Name, string Frequency, IReadOnlyList<DigestItem> Items, bool HasMore)
{
    /// <summary>The maximum length of a title in a subject, in characters.</summary>
    private const int MaxInSubject = 80;

    /// <summary>In the current culture.</summary>
    public Letter ToLetter(string board) =>
        new($"{Items[0].What}: {UserText.Cut(Items[0].Title, MaxInSubject)}{Others()}", T["DigestHello", Name, board])
        {
            Items = [.. Items.Select(i => new LetterItem(i.Title, i.Url, i.Byline, null))],
            Action = HasMore ? new(T["Letter.AllNotifications"], "/notifications") : null,
            Because = T["DigestBecause", DigestFrequency.Words(Frequency)],
        };

    private string Others()
    {
        if (Items.Count == 1)
            return "";
        return " " + (HasMore ? T["DigestOthersOrMore", Items.Count - 1] : T.Count("DigestOthers", Items.Count - 1));
    }
}
