using System.Text.RegularExpressions;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Code;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages;

/// <summary>A page that an administrator wrote.</summary>
[GuestPage(IsKept = false)]
public sealed partial class FreePageModel(ChangeFeed feed, BoardSettingsReader settings, AppearanceTexts texts, MarkdownText markdown)
    : BoardPage
{
    public FreePage Shown { get; private set; } = null!;

    /// <summary>The text as HTML.</summary>
    public string Text { get; private set; } = "";

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        var board = settings.Current;
        if (board.Look.PageAt(Route("slug")) is not { } found || found.Readers > ShownTheme.ReaderOf(board, User))
            return NotFound();
        if (await texts.FindAsync(found.Text, cancel) is not { } body)
            return NotFound();
        Shown = found;
        Text = BelowTitle(HeadingAddresses.AddTo(CopyButtons.AddTo(markdown.ToHtml(found.Text, body))));
        return Page();
    }

    /// <summary>Makes the highest headings <c>h2</c>. In a post they are lower.</summary>
    private static string BelowTitle(string html)
    {
        var highest = Heading().Matches(html).Select(LevelOf).DefaultIfEmpty().Min();
        return Heading().Replace(html, tag => $"{tag.Value[..^1]}{LevelOf(tag) - highest + 2}");

        static int LevelOf(Match tag) => tag.Value[^1] - '0';
    }

    [GeneratedRegex("</?h[3-6]")]
    private static partial Regex Heading();
}
