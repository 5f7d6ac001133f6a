using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Drafts;

/// <summary>A draft in the list.</summary>
/// <param name="Subject">Its own title, or the title of the topic. Empty if there is none, or the user cannot see it.</param>
public sealed record ListedDraft(FormText Draft, string Subject);

/// <summary>The texts that the user has not posted yet.</summary>
public sealed class DraftsModel(DraftStore drafts, TopicReader topics, PostReader posts, MovedPlaces places) : BoardPage
{
    public IReadOnlyList<ListedDraft> Drafts { get; private set; } = [];

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        if (Me is not { } me)
            return Challenge();
        var found = await drafts.ListAsync(me, cancel);
        var edited = await posts.Uncounted.FindAsync([.. Subjects(found, FormPlace.Edit)], User, cancel);
        var titles = (
            await topics.FindAsync(
                [.. Subjects(found, FormPlace.Reply, FormPlace.Note).Concat(edited.Values.Select(p => p.Topic)).Distinct()],
                User,
                cancel
            )
        ).ToDictionary(t => t.Id, t => t.Title);
        foreach (var topic in Subjects(found, FormPlace.Reply, FormPlace.Note).Where(t => !titles.ContainsKey(t)))
            if (await places.FindMergedAsync(topic, User, cancel) is { } merged)
                titles[topic] = merged.Title;
        Drafts = [.. found.Select(d => new ListedDraft(d, SubjectOf(d)))];
        return Page();

        string SubjectOf(FormText draft) =>
            draft.Place.Kind switch
            {
                FormPlace.Reply or FormPlace.Note => titles.GetValueOrDefault(Guid.Parse(draft.Place.Subject), ""),
                FormPlace.Edit when edited.TryGetValue(Guid.Parse(draft.Place.Subject), out var post) => titles.GetValueOrDefault(
                    post.Topic,
                    ""
                ),
                _ => draft.Title,
            };
    }

    /// <param name="place">The value of <see cref="FormPlace.ToString"/>.</param>
    /// <param name="back">Return to the list instead of the form.</param>
    /// <param name="shown">The version in the list. A later one stays.</param>
    public async Task<IActionResult> OnPostDiscardAsync(string? place, string? back, long? shown, CancellationToken cancel)
    {
        if (FormPlace.Parse(place) is not { } known)
            return BadRequest();
        var saved = await drafts.SaveAsync(Me!.Value, FormText.Emptied(known), shown, cancel);
        if (saved.Newer is not null)
            return Outdated();
        WritingPage.ForgetInBrowser(HttpContext, known);
        return Written(back is null ? known.Address : "/drafts", saved.Write);
    }

    private static IEnumerable<Guid> Subjects(IEnumerable<FormText> drafts, params string[] kinds) =>
        drafts.Where(d => kinds.Contains(d.Place.Kind)).Select(d => Guid.Parse(d.Place.Subject));
}
