using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Moderation;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>The word list, for moderators.</summary>
[Needs(nameof(Right.ListWords))]
public sealed class WordsModel(WordList list) : BoardPage
{
    public IReadOnlyList<ListedWord> Words { get; private set; } = [];

    [BindProperty]
    public string? Word { get; set; }

    /// <summary>One of <see cref="WordEffect.All"/>.</summary>
    [BindProperty]
    public string? Effect { get; set; }

    [BindProperty]
    public string? Reason { get; set; }

    public async Task OnGetAsync(CancellationToken cancel) => Words = await list.AllAsync(cancel);

    public async Task<IActionResult> OnPostAsync(string? act, CancellationToken cancel)
    {
        if (act is not ("list" or "drop"))
            return BadRequest();
        await OnGetAsync(cancel);
        Effect ??= WordEffect.Refuse;
        return Written("/moderation/words", await list.DecideAsync(User, Word, act == "list" ? Effect : null, Reason, cancel));
    }
}
