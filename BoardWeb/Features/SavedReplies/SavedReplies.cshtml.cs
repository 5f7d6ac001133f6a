using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.SavedReplies;

/// <summary>The list of saved replies, the form that adds or changes one, and the menu in the editor.</summary>
[Needs(nameof(Right.KeepSavedReplies))]
public sealed class SavedRepliesModel(SavedReplyStore replies, BoardSettings board) : BoardPage
{
    public const string Address = "/moderation/replies";

    public List<SavedReply> All { get; private set; } = [];

    /// <summary>The reply that the form changes; null if it adds one.</summary>
    [BindProperty]
    public Guid? Replaces { get; set; }

    [BindProperty]
    public string? Title { get; set; }

    [BindProperty]
    public string? Body { get; set; }

    /// <param name="id">The reply to change.</param>
    public IActionResult OnGet(Guid? id)
    {
        if (id is null)
            return Page();
        if (All.Find(each => each.Id == id) is not { } reply)
            return NotFound();
        (Replaces, Title, Body) = (reply.Id, reply.Title, reply.Body);
        return Page();
    }

    public PartialViewResult OnGetMenu() => Partial("/Features/SavedReplies/_RepliesMenu.cshtml", All);

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        // If somebody has deleted the reply meanwhile, the typed text becomes a new one.
        var stored = All.Find(each => each.Id == Replaces);
        Replaces = stored?.Id;
        Body = TypedNumbers.Keep(Body, stored?.Body, board.HasFormulas);
        return Written(Address, (await replies.SaveAsync(User, Replaces, Title, Body, cancel)).Outcome);
    }

    public async Task<IActionResult> OnPostDeleteAsync(Guid id, CancellationToken cancel) =>
        WrittenOrErrorPage(Address, await replies.DeleteAsync(User, id, cancel));

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        All = await replies.AllAsync(User, cancel);
        return true;
    }
}
