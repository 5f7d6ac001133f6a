using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>A <see cref="Letter"/> for its templates: with full addresses, and with texts on one line.</summary>
/// <param name="home">The address of the board.</param>
public sealed class LetterView(Letter letter, BoardSettings board, string home)
{
    public string Subject => UserText.OneLine(letter.Subject);

    public string Lead => UserText.OneLine(letter.Lead);

    public IEnumerable<string> Notes => letter.Notes.Select(note => UserText.OneLine(note));

    public string? Report => letter.Report;

    public IReadOnlyList<ShownItem> Items => field ??= [.. letter.Items.Select(Shown)];

    public LetterLink? Action => letter.Action is { } action ? new(UserText.OneLine(action.Text), Full(action.Address)) : null;

    public string? Because => Line(letter.Because);

    public string? Unsubscribe => letter.Unsubscribe is { } address ? Full(address) : null;

    public bool TakesReplies => letter.TakesReplies;

    public bool HasFooter => Because is not null || Unsubscribe is not null;

    public string Home => home;

    public string Settings => Full("/account/mail");

    public string BoardName => UserText.OneLine(board.Title);

    public string Color => board.Color;

    /// <summary>Null for none.</summary>
    public ShownLogo? Logo { get; init; }

    private static string? Line(string? text) => string.IsNullOrWhiteSpace(text) ? null : UserText.OneLine(text);

    private string Full(string address) => address.StartsWith('/') ? home + address : address;

    private ShownItem Shown(LetterItem item)
    {
        var address = item.Address is null ? null : Full(item.Address);
        var formulas = board.HasFormulas && !item.IsOfBoard;
        var post = string.IsNullOrWhiteSpace(item.Markdown)
            ? null
            : MailedPost.Of(item.Markdown, home, address ?? Action?.Address, Color, formulas, item.IsOfBoard ? null : board.Repository);
        return new(Line(item.Title), address, Line(item.Byline), post?.Html, item.IsOfBoard ? post?.Text : post?.Quoted);
    }
}

/// <param name="Html">That of the post; null without one.</param>
/// <param name="Text">For the text part. See <see cref="MailedPost.Quoted"/>.</param>
public sealed record ShownItem(string? Title, string? Address, string? Byline, string? Html, string? Text);

/// <param name="Width">In CSS pixels, as the height.</param>
public sealed record ShownLogo(string Source, int Width, int Height);
