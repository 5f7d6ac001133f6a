using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;

namespace Connect.BoardWeb.Features.SharedPosts;

/// <summary>Takes back the edits of people whose posts were all removed, or erased with their account. It hides their versions, and returns
/// to the last text of somebody else. Nodes that do this at the same time save the same text.</summary>
public sealed class WithdrawnEdits(
    BoardDatabase database,
    WriteBatcher writes,
    DecisionReader decisions,
    ClosedAccounts closed,
    TopicDirectory directory,
    PostReader posts,
    MoreReaders readers,
    Posting posting
)
{
    /// <summary>The text if no earlier one may be shown.</summary>
    private const string NoText = "…";

    /// <param name="edits">Those of the post and its copies, oldest first.</param>
    public async Task TakeBackAsync(Guid[] copies, List<Revision> edits, CancellationToken cancel)
    {
        if (edits.FindAll(edit => CoauthorMark.IsOn(edit.Id)) is not [_, ..] ofOthers)
            return;
        var erases = await closed.ReadAsync([.. ofOthers.Select(edit => edit.ById).Distinct()], cancel);
        var withdrawn = ofOthers.FindAll(edit => erases.GetValueOrDefault(edit.ById) || directory.Removals.Covers(edit.Id, edit.ById));
        if (withdrawn.Count == 0 || (await posts.UncheckedAsync(copies, cancel)).Values.FirstOrDefault(p => !p.IsDeleted) is not { } post)
            return;

        var choices = await database.ReadAsync(c => decisions.History(c, copies, DecisionProperty.Version), cancel);
        // A version that a moderator has shown again stays so.
        var open = withdrawn.FindAll(edit => !choices.Exists(d => d.ById != post.AuthorId && d.Value == HiddenVersions.ValueOf(edit.Id, true)));
        if (open.Count == 0)
            return;

        var states = await database.ReadAsync(c => decisions.Of(c, [.. open.Select(edit => edit.ById).Distinct()]), cancel);
        var current = open.FindLast(edit => edit.Body == post.Body);
        var text = current is null ? null : await EarlierTextAsync(post, edits, withdrawn, new(choices, post.AuthorId), cancel);
        var reverting = text is null || text == post.Body ? null : await posting.PlanEditAsync(post, DeciderOf(current!), text, "", cancel);
        await writes.WriteAsync(
            new(next => [.. reverting?.Invoke(next) ?? [], .. open.Select(edit => Hiding(next(), edit))]) { After = post.State.Newest }
        );

        Guid DeciderOf(Revision edit) => states.GetValueOrDefault(edit.ById)?[Removal.Property]?.ById ?? edit.ById;

        // Never in the name of the post's author, whose own choice it would replace.
        NewDecision Hiding(Guid id, Revision edit)
        {
            var by = DeciderOf(edit) == post.AuthorId ? edit.ById : DeciderOf(edit);
            return new(id, edit.Post, DecisionProperty.Version, HiddenVersions.ValueOf(edit.Id, true), by, "");
        }
    }

    /// <summary>Nobody is asked, so it must be a text that all present readers could read.</summary>
    private async Task<string> EarlierTextAsync(PostView post, List<Revision> edits, List<Revision> withdrawn, HiddenVersions hidden, CancellationToken cancel)
    {
        var here = edits.FindAll(edit => edit.Post == post.Id);
        var last = here.FindLastIndex(edit => !withdrawn.Contains(edit));
        // Older edits than those that were read can have replaced the original.
        if (last < 0 && (here.Count == 0 || (await posts.HistoryAsync(post.Id, cancel)).Count == PostReader.MaxHistory))
            return NoText;
        if (last == here.Count - 1)
            return post.Body;
        if (hidden.Contains(last < 0 ? post.Id : here[last].Id) || await readers.OfReturningAsync(post.Topic, [here[last + 1].Id], cancel) is not null)
            return NoText;
        return (last < 0 ? (await posts.OriginalAsync(post.Id, cancel))?.Body : here[last].Body) ?? NoText;
    }
}
