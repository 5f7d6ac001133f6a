using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>Creates a channel.</summary>
[Authorize]
public sealed class NewChannelModel(ChannelCreation creation, LastWrite lastWrite) : BoardPage(lastWrite)
{
    [BindProperty]
    public string? Slug { get; set; }

    [BindProperty]
    public string? Title { get; set; }

    /// <summary>One of <see cref="Audiences.NameOf"/>.</summary>
    [BindProperty]
    public string? Audience { get; set; }

    /// <summary>Names, separated by commas.</summary>
    [BindProperty]
    public string? People { get; set; }

    /// <summary>The name of a <c>ChannelKind</c>; empty for only topics.</summary>
    [BindProperty]
    public string? Kind { get; set; }

    public IActionResult OnGet() => creation.MayCreate(User) ? Page() : Refused(T["ChannelsByModerators"]);

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        var (result, refusal) = await creation.CreateAsync(User, Slug, Title, Audience, ChannelPeople.Split(People), Kind, cancel);
        return refusal is null ? Written($"/c/{Slug}", result!) : Refused(refusal);
    }
}
