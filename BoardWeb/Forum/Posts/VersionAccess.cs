using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>
/// Earlier versions of a post are for its author and moderators. Other readers see only those that were replaced since the post is shared.
/// A version that was taken back is left to the person who wrote it and to the board's moderators (docs/use/private-places.md). A tick
/// is treated like the version whose words it has.
/// </summary>
internal sealed class VersionAccess(PostView post, Viewer viewer, PastAccess past, Guid? sharedSince)
{
    /// <param name="changes">The original and the latest changes, oldest first.</param>
    public List<PostChange> Filter(List<Revision> changes, PostTicks ticks, HiddenVersions hidden)
    {
        var isAuthor = viewer.Account == post.AuthorId;
        // The changes that were not read can include a moderator's edit, and the hidden version on which the oldest edit is a tick.
        var isCut = changes.Count > PostReader.MaxHistory;
        var moderated = Math.Max(changes.FindLastIndex(IsModeration), isCut ? 1 : 0);
        var oldest = isCut ? changes.Skip(1).FirstOrDefault(r => r is { Kind: RevisionKind.Edit, Body: [_, ..] }) : null;
        var unknown = oldest is not null && PostParents.MayBeTick(oldest) ? ticks.SourceOf(oldest) : null;
        // Coauthors cannot hide versions, so correcting themselves does it.
        var written = changes.FindAll(r => !ticks.Contains(r.Id) && r is not { Kind: RevisionKind.Edit, Body: "" });
        var overruled = written.Where(IsCorrected).Concat(changes[..moderated]).Append(unknown).ToHashSet();
        return [.. changes.Select(Filtered)];

        PostChange Filtered(Revision change, int at)
        {
            var source = ticks.SourceOf(change);
            var isOwn = past.ReadsAll || (IsOwn(change) && IsOwn(source) && source != unknown);
            var next = change.Kind == RevisionKind.Edit ? EditAfter(at) : null;
            var wasOpen = past.WasOpen(change.Id, (next ?? change).Id) && !IsFromOtherTopic(changes, at);
            if (next is null)
                return new(isOwn || wasOpen ? change : change with { Reason = "" }, false, null);
            List<Guid> same = [.. ticks.AllOf(change).Select(version => version.Id)];
            // A tick does not end the time in which its words are the current ones.
            var end = EditAfter(changes.FindLastIndex(r => r.Id == same[^1]));
            wasOpen &= end is null || past.WasOpen(source.Id, end.Id);
            var isTakenBack = at < moderated || !wasOpen || (end is not null && overruled.Contains(source)) || same.Exists(hidden.Contains);
            var isHidden = isTakenBack || (end is not null && !RowOrder.IsAfter(end.Id, sharedSince ?? Guid.AllBitsSet));
            var sees = isOwn || !(isAuthor || viewer.MayIn(Right.EditText, post.Channel) ? isTakenBack : isHidden);
            bool? choice = isAuthor || past.ReadsAll ? same.Exists(version => hidden.Contains(version, isAuthor)) : null;
            var shown = sees ? change : change with { Body = null, Reason = "" };
            return new(shown, isHidden, choice) { IsTakenBack = isTakenBack, WithSameWords = same };
        }

        Revision? EditAfter(int at) => changes.Skip(at + 1).FirstOrDefault(r => r.Kind == RevisionKind.Edit);

        bool IsModeration(Revision r) =>
            r.Other is not null
            || (r.Kind == RevisionKind.Edit && (r.ById != post.AuthorId || CoauthorMark.IsOn(r.Id)) && !CoauthorMark.IsContribution(r.Id));

        bool IsOwn(Revision change) => change.ById == viewer.Account && (isAuthor || CoauthorMark.IsOn(change.Id));

        bool IsCorrected(Revision change, int at) =>
            CoauthorMark.IsOn(change.Id)
            && !CoauthorMark.OnlyAdds(
                change.Body,
                written.Skip(at).TakeWhile(r => r.ById == change.ById && r.Body is not null).LastOrDefault()?.Body
            );
    }

    /// <summary>A post that is moved back brings its latest edit along, which was written for other readers.</summary>
    private static bool IsFromOtherTopic(List<Revision> changes, int at) =>
        at >= 2 && changes[at - 1].Kind == RevisionKind.Restore && changes[at - 2] is { Kind: RevisionKind.Delete, Other: not null };
}
