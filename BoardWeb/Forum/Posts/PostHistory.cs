using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>An entry in the history of a post.</summary>
/// <param name="Changes">The differences of an edit as HTML; null for other changes, and for older edits that are not opened.</param>
public sealed record HistoryStep(PostChange Change, string? Changes)
{
    public Revision Revision => Change.Revision;
}

/// <summary>Reads the history of a post and compares its versions. Comparisons are kept, because texts never change.</summary>
public sealed class PostHistory(PostReader posts, DecisionReader decisions, ReadAccess access, BoardDatabase database, ISharedPosts shared)
{
    /// <summary>The number of latest entries whose changes are shown at once. Comparing texts takes time.</summary>
    private const int OpenSteps = 3;

    /// <summary>The maximum size of all kept comparisons. 8 MiB.</summary>
    private const int MaxBytes = 8 << 20;

    /// <summary>The size of a kept comparison without its characters.</summary>
    private const int EntryBytes = 150;

    /// <summary>By the ids of both texts, because an edit from the other side of a partition can arrive between them.</summary>
    private readonly Cache<(Guid Before, Guid After, int Hash), string> _compared = new(MaxBytes)
    {
        SizeOf = html => EntryBytes + (sizeof(char) * html.Length),
    };

    /// <summary>The original and its changes as the user can see them (<see cref="VersionAccess"/>), oldest first. The caller must check
    /// that the user can see the post.</summary>
    public async Task<List<PostChange>> ChangesAsync(PostView post, ClaimsPrincipal user, CancellationToken cancel)
    {
        var viewer = Viewer.Of(user);
        var (_, seen, _) = await ReadAsync(post, viewer, cancel);
        if (await access.WasDeletedUnseenAsync(post, viewer, cancel))
            return seen.ConvertAll(WithoutText);
        var texts = seen.Select(change => (change.Revision.Id, post.Id, change.Revision.Body ?? ""));
        var sources = await database.ReadAsync(c => ClosedNames.RemoveFrom(c, texts), cancel);
        return seen.ConvertAll(change =>
            sources.TryGetValue(change.Revision.Id, out var body) ? change with { Revision = change.Revision with { Body = body } } : change
        );

        static PostChange WithoutText(PostChange change) =>
            new(change.Revision with { Body = null, Reason = "" }, change.Revision.Kind == RevisionKind.Edit, null);
    }

    /// <summary>Joins the user's edit of an earlier version with the current text. The result has no words but those of these two. The
    /// caller must check that the user can edit the post.</summary>
    /// <param name="version">The <see cref="PostView.Version"/> with which the user began.</param>
    public async Task<MergedText> MergeAsync(PostView post, ClaimsPrincipal user, Guid version, string text, CancellationToken cancel)
    {
        var viewer = Viewer.Of(user);
        var (changes, seen, past) = await ReadAsync(post, viewer, cancel);
        var at = changes.FindIndex(change => change.Id == version);
        var start = at < 0 ? -1 : changes.FindLastIndex(at, change => change.Kind == RevisionKind.Edit);
        // Edits can be among the changes that were not read, and an erased version has no text.
        if (start < 0 || (start == 0 && at > 0 && changes.Count > PostReader.MaxHistory) || changes[start].Body is not [_, ..] original)
            return TextMerge.WithoutOriginal(post.Source, text);
        var sources = await database.ReadAsync(c => ClosedNames.RemoveFrom(c, [(changes[start].Id, post.Id, original)]), cancel);
        // A merge shows whether a line was in that version. So a hidden one counts only for those who could read it before.
        var couldRead =
            seen[start].Revision.Body is not null
            || (
                changes.Skip(start + 1).FirstOrDefault(change => change.Kind == RevisionKind.Edit) is { Id: var end }
                && past.WasOpen(end, end)
                && RowOrder.IsAfter(end, viewer.Account ?? Guid.AllBitsSet)
            );
        return couldRead
            ? TextMerge.Of(sources.GetValueOrDefault(changes[start].Id, original), post.Source, text, seen[start].IsTakenBack)
            : TextMerge.WithoutOriginal(post.Source, text);
    }

    /// <summary>As <see cref="ChangesAsync"/>, latest first. Each text is compared with the one before it that the user can see.</summary>
    /// <param name="opened">An older edit whose changes the reader has opened.</param>
    /// <param name="cancel">Also checked before each comparison.</param>
    public async Task<List<HistoryStep>> OfAsync(PostView post, ClaimsPrincipal user, Guid? opened, CancellationToken cancel)
    {
        (Guid Id, string Text)? before = null;
        var history = await ChangesAsync(post, user, cancel);
        var steps = new List<HistoryStep>();
        foreach (var change in history)
        {
            cancel.ThrowIfCancellationRequested();
            if (change.Revision is not { Id: var id, Body: { } text })
            {
                steps.Add(new(change, null));
                continue;
            }
            var isOpen = id == opened || (id != post.Id && history.Count - steps.Count <= OpenSteps);
            steps.Add(new(change, isOpen ? Compare(before ?? (id, text), (id, text)) : null));
            before = (id, text);
        }
        steps.Reverse();
        return steps;
    }

    /// <returns>The changes as they are stored, and the same ones as the reader can see them.</returns>
    private async Task<(List<Revision> Changes, List<PostChange> Seen, PastAccess Past)> ReadAsync(
        PostView post,
        Viewer viewer,
        CancellationToken cancel
    )
    {
        var text = (await posts.OriginalAsync(post.Id, cancel))?.Body ?? "";
        // A moved post can begin with the text of a coauthor.
        var writer = post.State is { IsOwnText: false, Editor: { } editor } && editor.Body == text ? editor.By : post.Author;
        List<Revision> changes =
        [
            new(post.Id, post.Id, RevisionKind.Edit, post.State.IsOwnText ? post.AuthorId : Guid.Empty, writer, text, ""),
            .. await posts.HistoryAsync(post.Id, cancel),
        ];
        var hidden = await decisions.HistoryAsync(post.Id, DecisionProperty.Version, cancel);
        var past = await access.PastAsync(post.Topic, viewer, cancel);
        // The latest edit can be older than all changes that were read, or be that of a copy. No other text must count as the current one.
        if (post.State.Edit is { } edit && changes.FindLast(change => change.Kind == RevisionKind.Edit)!.Id != edit.Id)
        {
            changes.RemoveAll(change => change.Id == edit.Id);
            changes.Insert(changes.FindLastIndex(change => change.Kind == RevisionKind.Edit) + 1, edit);
        }
        var parents = changes.Skip(1).Any(PostParents.MayBeTick)
            ? await database.ReadAsync(c => PostParents.OfTasks(c, changes), cancel)
            : null;
        var rule = new VersionAccess(post, viewer, past, await shared.SharedSinceAsync(post, cancel));
        return (changes, rule.Filter(changes, new(changes, parents), new(hidden, post.AuthorId)), past);
    }

    private string Compare((Guid Id, string Text) before, (Guid Id, string Text) after)
    {
        var key = (before.Id, after.Id, HashCode.Combine(before.Text, after.Text)); // a repair can replace a text
        if (!_compared.TryGet(key, out var html))
            _compared.Put(key, html = TextDiff.ToHtml(before.Text, after.Text));
        return html;
    }
}
