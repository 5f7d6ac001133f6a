using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Duplicates;

/// <summary>The form that closes a topic as a duplicate. It begins with the topics that are similar to its title.</summary>
[Needs(nameof(Right.ArrangeTopic))]
public sealed class DuplicateModel(TopicReader topics, DuplicateWriter writer) : TopicPickingPage
{
    public Task OnGetAsync(CancellationToken cancel) => OfferSimilarAsync(cancel);

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        var original = await PickAsync(cancel);
        if (!ModelState.IsValid)
            return FormWithErrors();
        var outcome = await writer.CloseAsync(User, Topic.Id, original, cancel);
        return outcome.Refusal is { Status: StatusCodes.Status422UnprocessableEntity } invalid
            ? Refused(Refusal.Invalid(nameof(To), invalid.Reason))
            : Written($"/t/{Topic.Id}", outcome);
    }

    public async Task<IActionResult> OnPostReopenAsync(CancellationToken cancel) =>
        WrittenOrErrorPage($"/t/{Topic.Id}", await writer.ReopenAsync(User, Topic.Id, cancel));

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await topics.FindAsync(RouteId, User, cancel) is not { } topic || !DuplicateWriter.MayChange(topic, User))
            return false;
        Topic = topic;
        return true;
    }
}
