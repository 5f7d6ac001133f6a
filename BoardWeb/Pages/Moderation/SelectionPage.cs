using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages.Triage;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>A list on which moderators select things. After a change, it says how many entries the log got, and offers to undo
/// them.</summary>
public abstract class SelectionPage : BoardPage
{
    [BindProperty]
    public List<Guid> Selected { get; set; } = [];

    [BindProperty]
    public string? Act { get; set; }

    [BindProperty]
    public string? Reason { get; set; }

    /// <summary>The channel to move to.</summary>
    [BindProperty]
    public Guid? To { get; set; }

    /// <summary>Everything on the page is selected at first.</summary>
    [FromQuery]
    public bool All { get; set; }

    /// <summary>The number of entries of the last change; null if there was none.</summary>
    [FromQuery]
    public int? Changed { get; set; }

    /// <summary>The <see cref="SelectionAction"/> of the last change.</summary>
    [FromQuery]
    public string? Did { get; set; }

    /// <summary>What the last change has done, if the list does not show it.</summary>
    public string? Effect =>
        Did switch
        {
            SelectionAction.RemoveAuthors => T["Selection.AuthorsRemoved"],
            SelectionAction.Approve => T["Selection.Approved"],
            _ => null,
        };

    /// <summary>The ids of the last change are from this one to <see cref="Last"/>.</summary>
    [FromQuery]
    public Guid? First { get; set; }

    [FromQuery]
    public Guid? Last { get; set; }

    /// <summary>Those of <see cref="SelectionAction"/> that the page offers.</summary>
    public IReadOnlyList<string> Actions { get; protected set; } = [];

    /// <summary>Each leads to a page with its choices.</summary>
    public IReadOnlyList<ITopicMenu> Menus { get; protected set; } = [];

    /// <summary>The choices for a move.</summary>
    public IReadOnlyList<ChannelView> Channels { get; protected set; } = [];

    private DecisionUndoing Undoing => HttpContext.RequestServices.GetRequiredService<DecisionUndoing>();

    public static string NameOf(string action) =>
        action switch
        {
            SelectionAction.Hide => T["Selection.Hide"],
            SelectionAction.Show => T["Selection.Show"],
            SelectionAction.Lock => T["Selection.Lock"],
            SelectionAction.Unlock => T["Selection.Unlock"],
            SelectionAction.Pin => T["Selection.Pin"],
            SelectionAction.Unpin => T["Selection.Unpin"],
            SelectionAction.Move => T["Selection.Move"],
            SelectionAction.Delete => T["Selection.Delete"],
            SelectionAction.Restore => T["Selection.Restore"],
            SelectionAction.Approve => T["Selection.Approve"],
            SelectionAction.Reject => T["Selection.Reject"],
            SelectionAction.Close => T["Selection.Close"],
            _ => T["Selection.RemoveAuthors"],
        };

    public bool IsSelected(Guid id) => All || Selected.Contains(id);

    /// <summary>The address of this page of the list, with further parameters.</summary>
    public string AddressWith(params (string Name, object? Value)[] more)
    {
        var kept = Request.Query.Where(p => p.Key is "channel" or "topic" or "person" or "only" or "before" or "after");
        var query = new QueryBuilder(kept);
        foreach (var (name, value) in more.Where(p => p.Value is not null))
            query.Add(name, $"{value}");
        return Request.Path + query.ToQueryString();
    }

    /// <summary>Undoes the last change, or the selected entries of the log.</summary>
    public async Task<IActionResult> OnPostUndoAsync(CancellationToken cancel)
    {
        var entries = (First, Last) is ({ } first, { } last) ? await Undoing.WrittenAsync(User, first, last, cancel) : Selected;
        return await AnswerAsync(await Undoing.UndoAsync(User, entries, Reason, AllowMoreReaders, cancel), cancel);
    }

    /// <summary>Reads the list; false if it does not exist.</summary>
    protected abstract Task<bool> LoadAsync(CancellationToken cancel);

    protected async Task<IActionResult> ActAsync(CancellationToken cancel, bool isWave = false)
    {
        var services = HttpContext.RequestServices;
        var channel = To is { } id ? await services.GetRequiredService<ChannelReader>().FindAsync(id, User, cancel) : null;
        var selection = new Selection(Act, Selected, Reason, channel?.Id, AllowMoreReaders) { IsWave = isWave };
        return await AnswerAsync(await services.GetRequiredService<Selections>().ActAsync(User, selection, cancel), cancel);
    }

    private async Task<IActionResult> AnswerAsync(Outcome outcome, CancellationToken cancel)
    {
        if (outcome.Result is not { } result)
            return await LoadAsync(cancel) ? Refused(outcome.Refusal!) : NotFound();
        if (await Undoing.WrittenAsync(User, result, cancel) is not [var first, ..] entries)
            return LocalRedirect(AddressWith(("changed", 0)));
        // Undoing a change does not always have an opposite, so only an action offers it. Moderators of channels cannot undo.
        return Written(
            Act is null || !User.May(Right.Undo)
                ? AddressWith(("changed", entries.Count), ("did", Act))
                : AddressWith(("changed", entries.Count), ("first", first), ("last", entries[^1]), ("did", Act)),
            result
        );
    }
}
