using Connect.BoardWeb.Data;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>Starts a private conversation.</summary>
[Authorize]
[TakesFiles]
public sealed class NewMessageModel(Participants participants, Addressees addressees, Posting posting) : WritingPage
{
    /// <summary>The person or group that the address names; null if the user enters the names.</summary>
    [BindProperty(SupportsGet = true)]
    public Guid? Person { get; set; }

    /// <summary>The names of the recipients, separated by commas.</summary>
    [BindProperty]
    public string? To { get; set; }

    /// <summary>All moderators can read the conversation too.</summary>
    [BindProperty(SupportsGet = true)]
    public bool Moderators { get; set; }

    [BindProperty]
    public string? Title { get; set; }

    public Composer Composer => ComposerFor(Place, "body", T["Text"], 8);

    private FormPlace Place => FormPlace.OfMessage(Person);

    public async Task OnGetAsync(CancellationToken cancel)
    {
        if (await FindKeptAsync(Place, cancel) is { } draft)
        {
            (To, Title, Body) = (draft.About, draft.Title, draft.Body);
            Moderators = draft.Field(nameof(Moderators)) is not null;
        }
        else if (Person is { } person)
            To = await addressees.EntryAsync(person, User, cancel);
    }

    public async Task<IActionResult> OnPostAsync(string? preview, List<IFormFile>? files, CancellationToken cancel)
    {
        var named = await participants.NamedAsync(To, User, cancel);
        AddError(nameof(To), named.Fault);
        await PrepareBodyAsync(files, preview, cancel);
        if (Preview is not null || !ModelState.IsValid)
            return ModelState.IsValid ? Page() : FormWithErrors();
        IEnumerable<Guid> moderators = Moderators ? [Conversations.Moderators] : [];
        var result = await posting.StartConversationAsync(
            User,
            [.. named.People.Select(p => p.Id), .. moderators],
            Title,
            Body,
            KeyOf(To, $"{Moderators}", Title, Body),
            cancel,
            named.HiddenGroups
        );
        return result.Refusal is { } refusal
            ? Refused(refusal)
            : await PostedAsync(Place, $"/t/{result.Posted.Topic}", result.Posted.Write, cancel);
    }
}
