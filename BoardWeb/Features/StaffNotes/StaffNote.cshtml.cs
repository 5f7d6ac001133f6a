using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.StaffNotes;

/// <summary>The form for a note.</summary>
[TakesFiles]
public sealed class StaffNoteModel(TopicReader topics, NoteWriter notes) : WritingPage
{
    public TopicView Topic { get; private set; } = null!;

    public FormPlace Place => new(FormPlace.Note, Topic.Id.ToString());

    public Composer Composer => ComposerFor(Place, "body", T["StaffNotes.YourNote"], 8);

    public async Task<IActionResult> OnGetAsync(Guid id, CancellationToken cancel)
    {
        if (Me is null)
            return Challenge();
        if (await OpenAsync(await topics.FindAsync(id, User, cancel), cancel) is { } refused)
            return refused;
        Body = (await FindKeptAsync(Place, cancel))?.Body;
        return Page();
    }

    public async Task<IActionResult> OnPostAsync(
        Guid id,
        string? preview,
        string? instead,
        List<IFormFile>? files,
        [FromServices] MovedReplies replies,
        CancellationToken cancel
    )
    {
        // The topic may have been merged while the note was typed.
        if (await OpenAsync((await replies.FindPlaceAsync(id, null, User, cancel))?.Topic, cancel) is { } refused)
            return refused;
        await PrepareBodyAsync(files, preview, cancel);
        if (instead is not null)
            return await TakeReplyAsync(cancel);
        if (Preview is not null || !ModelState.IsValid)
            return ModelState.IsValid ? Page() : FormWithErrors();
        var result = await notes.WriteAsync(User, Topic.Id, Body, KeyOf(Place.Subject, Body), marksRead: false, cancel);
        return result.Refusal is { } refusal
            ? Refused(refusal)
            : await PostedAsync(Place, $"/t/{Topic.Id}?end=1#p-{result.Posted.Post}", result.Posted.Write, cancel);
    }

    /// <summary>Adds the text of the form for replies to the draft of the note. The reply's draft is removed only after that.</summary>
    private async Task<IActionResult> TakeReplyAsync(CancellationToken cancel)
    {
        var reply = Body?.ReplaceLineEndings("\n") ?? "";
        if (string.IsNullOrWhiteSpace(reply) && ModelState.IsValid)
            return LocalRedirect(Place.Address);
        var begun = (await FindKeptAsync(Place, cancel))?.Body.ReplaceLineEndings("\n");
        if (begun is null)
            Body = reply;
        else // the form can be sent twice
            Body = begun.EndsWith(reply, StringComparison.Ordinal) ? begun : $"{begun}\n\n{reply}";
        if (!ModelState.IsValid)
            return FormWithErrors();
        return Keeper is { } keeper && await keeper.KeepAsync(Me!.Value, new(Place, "", "", Body), cancel) is { } kept
            ? await PostedAsync(FormPlace.OfReply(Topic.Id), Place.Address, kept, cancel)
            : Page();
    }

    /// <returns>Null if the user can write a note there.</returns>
    private async Task<IActionResult?> OpenAsync(TopicView? topic, CancellationToken cancel)
    {
        if (topic is null)
            return NotFound();
        Topic = topic;
        return await notes.WhyNotAsync(topic, User, cancel) is { } why ? Refused(why) : null;
    }
}
