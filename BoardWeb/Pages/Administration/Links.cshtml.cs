using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The links in the header and the footer.</summary>
[Needs(nameof(Right.ChangeAppearance))]
public sealed class LinksModel(AppearanceEditing editing) : BoardPage
{
    private const string Here = "/admin/appearance/links";

    /// <summary>Between the positions of new links, so that another one fits there.</summary>
    private const int Gap = 10;

    private List<BoardLink> _links = [];

    /// <summary>The property of the link that the form changes; null for a new link.</summary>
    [BindProperty]
    public string? Replaces { get; set; }

    [BindProperty]
    public bool InHeader { get; set; }

    [BindProperty]
    public string? Label { get; set; }

    [BindProperty]
    public string? Address { get; set; }

    [BindProperty]
    public int? Position { get; set; }

    private BoardLink Typed => new(InHeader, Position ?? NextPosition(InHeader), Address ?? "", Label ?? "");

    /// <summary>A form for each link, and one for a new link.</summary>
    public IEnumerable<(BoardLink? Link, BoardLink Shown, bool IsRefused)> FormsOf(bool inHeader)
    {
        List<BoardLink?> links = [.. _links.Where(link => link.IsInHeader == inHeader), null];
        var sent = _links.Find(link => link.Property == Replaces);
        foreach (var link in links)
        {
            var isRefused = !ModelState.IsValid && inHeader == InHeader && link == sent;
            yield return (link, isRefused ? Typed : link ?? new BoardLink(inHeader, NextPosition(inHeader), "", ""), isRefused);
        }
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel) =>
        ModelState.IsValid ? Written(Here, await editing.SetLinkAsync(User, Typed, Replaces, cancel)) : FormWithErrors();

    public async Task<IActionResult> OnPostRemoveAsync(CancellationToken cancel) =>
        Written(Here, await editing.RemoveLinkAsync(User, Replaces, cancel));

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        _links = [.. (await editing.CurrentAsync(cancel)).Links];
        return true;
    }

    private int NextPosition(bool inHeader) =>
        Math.Min(BoardLink.MaxPosition, (_links.FindLast(link => link.IsInHeader == inHeader)?.Position ?? 0) + Gap);
}
