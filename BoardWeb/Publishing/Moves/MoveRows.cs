using System.Buffers.Binary;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Publishing.Moves;

/// <summary>Creates the rows of one move (docs/adr/0035).</summary>
/// <param name="to">Null for a new topic.</param>
/// <param name="first">The first post of the target after the move, or the post whose copy that is.</param>
internal sealed class MoveRows(TopicView from, TopicView? to, Guid first, Guid by, string reason)
{
    private Dictionary<Guid, Guid> _placed = [];
    private HashSet<Guid> _told = [by];

    /// <summary>The id of the last copy that could not keep its time.</summary>
    private Guid? _postponed;

    /// <summary>The channel, title and audience of a new topic.</summary>
    public required (Guid Channel, string Title, Audience Audience) NewTopic { get; init; }

    public required ReadersMark Readers { get; init; }

    /// <summary>If false, the reports that only moderators of the board get stay open at the old place. At the new one, the moderators of
    /// the channel would get them.</summary>
    public bool TakesAllReports { get; init; } = true;

    /// <summary>If true, the reports that were never in the target stay open at the old place.</summary>
    public bool TakesOnlyReturningReports { get; init; }

    public Guid Target { get; private set; } = to?.Id ?? Guid.Empty;

    /// <summary>A lower id with the same time and counter. It keeps a notification seen, also if it was the last one that its reader saw.
    /// </summary>
    public static Guid JustBelow(Guid id)
    {
        var lower = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(lower, (BinaryPrimitives.ReadUInt32BigEndian(Ids.Bytes(id).AsSpan(8)) << 2) >> 3);
        return Uuid7.WithTimeOf(id, lower);
    }

    public Guid PlaceOf(PostView post) => _placed[post.Id];

    /// <summary>The next transaction.</summary>
    public Write Of(List<PostView> posts, Dictionary<Guid, PostFamily> families, AttachedRows attached)
    {
        var (placed, told, postponed, target) = (_placed, _told, _postponed, Target);
        return new(next =>
        {
            // The writer can ask for the rows again.
            (_placed, _told, _postponed, Target) = (new(placed), [.. told], postponed, target);
            return Of(next, posts, families, attached);
        });
    }

    private List<NewRow> Of(Func<Guid> next, List<PostView> posts, Dictionary<Guid, PostFamily> families, AttachedRows attached)
    {
        List<NewRow> rows = _placed.Count == 0 ? [.. OfTarget(next, posts[0])] : [];
        foreach (var post in posts)
        {
            var family = families[post.Id];
            var earlier = family.Posts.FirstOrDefault(p => p.Topic == Target && p.Earlier is null);
            var place = _placed[post.Id] = earlier?.Id ?? IdOfCopy(post);
            var text = place;
            if (earlier is null)
            {
                Guid? inReplyTo = post.RepliesTo is { } reply && _placed.TryGetValue(reply.Post, out var replied) ? replied : null;
                rows.Add(new ImportedRow(place, CoreTables.Post, [Target, post.StoredAuthor, inReplyTo, post.Body, null]));
                rows.Add(new NewPostRevision(next(), place, by, RevisionKind.Move, reason, post.Id.ToString("N")));
            }
            else
            {
                rows.Add(new NewPostRevision(next(), place, by, RevisionKind.Restore, reason));
                if (post.State.Edit is { } edit) // made after it had left the topic
                    rows.Add(new NewPostRevision(text = next(), place, edit.ById, RevisionKind.Edit, edit.Reason, post.Body));
                else if (family.Edit is not null && family.OwnTextOf(earlier) != post.Body) // edited in a topic in between
                    rows.Add(new NewPostRevision(text = next(), place, by, RevisionKind.Edit, "", post.Body));
            }
            rows.AddRange(OfKnowledge(next, post, place, family));
            rows.Add(new NewPostRevision(Readers.On(next()), post.Id, by, RevisionKind.Delete, reason, place.ToString("N")));
            rows.AddRange(attached.CopiesOf(post, new(Target, place, text, earlier is not null), next, by, reason));
        }
        rows.Add(new NewImportNote(next(), Target));
        var decision = new NewDecision(next(), from.Id, DecisionProperty.PostsMoved, $"{Target:N} {posts.Count}", by, reason);
        rows.Add(decision);
        foreach (var post in posts.Where(p => !p.IsHeld && _told.Add(p.AuthorId)))
            rows.AddRange(NewMention.Of(next, decision, post.AuthorId, post.Id, from.Id));
        return rows;
    }

    /// <summary>Sends readers of the old topic to the new place, as long as it has no posts (<see cref="MergedTopic"/>).</summary>
    public List<NewRow> OfMerge(Func<Guid> next)
    {
        var (merged, hidden) = (Readers.On(next()), IdMarks.Derived(next()));
        return
        [
            new NewDecision(merged, from.Id, DecisionProperty.MergedInto, DecisionProperty.IdText(Target), by, reason),
            new NewDecision(hidden, from.Id, DecisionProperty.Hidden, DecisionProperty.Yes, by, reason),
        ];
    }

    private IEnumerable<NewRow> OfTarget(Func<Guid> next, PostView opening)
    {
        if (to is null)
        {
            Target = next();
            yield return new ImportedRow(Target, CoreTables.Topic, [NewTopic.Channel, opening.StoredAuthor, NewTopic.Title, null]);
            yield return Decision(next(), DecisionProperty.SplitFrom, DecisionProperty.IdText(from.Id));
            if (NewTopic.Audience != Audience.Everybody)
                yield return Decision(next(), DecisionProperty.TopicAudience, Audiences.ValueOf(NewTopic.Audience));
        }
        else if (
            to.MergedInto is not null
            && to.State[DecisionProperty.Hidden] is { } hidden
            && (to.IsHidden || IdMarks.IsDerived(hidden.Id))
        )
        {
            // Posts return to a topic that had lost all of them.
            yield return Decision(next(), DecisionProperty.MergedInto, "");
            if (to.IsMergedByEarlierRelease)
                yield return Decision(next(), DecisionProperty.Hidden, "");
            else if (IdMarks.IsDerived(hidden.Id))
                yield return Decision(IdMarks.Derived(next()), DecisionProperty.Hidden, "");
        }

        NewDecision Decision(Guid id, string property, string value) => new(id, Target, property, value, by, reason);
    }

    /// <summary>What the moderator has seen: the review, the text and the claims. What arrives later still counts.</summary>
    private IEnumerable<NewRow> OfKnowledge(Func<Guid> next, PostView post, Guid place, PostFamily family)
    {
        var (value, why) = post.Approval is { IsHeld: true } held ? (held.Value, held.Reason) : (Approval.Approved, "");
        if (value != family.OwnReviewOf(place))
            yield return new NewDecision(IdMarks.Derived(next()), place, DecisionProperty.Review, value, family.Review?.ById ?? by, why);
        // The move ends the claims, but only a review ends the dispute.
        if (family.Review?.Value == Approval.Disputed)
            yield return new NewDecision(next(), place, DecisionProperty.Review, Approval.Disputed, by, "");
        if (family.Edit is { } edit && family.State.Edit?.Id == post.State.Edit?.Id)
            yield return PostFamily.Remark(next(), place, by, RevisionKind.Carry, edit.Id);
        foreach (var claim in family.IsHere ? family.Claims : [])
            if (!claim.IsRestriction || claim.Post != post.Id || from.State.All.Any(d => d.Id == claim.Id || d.Id == claim.Latest))
                yield return claim.Release(next, by);
        foreach (var claim in family.ClaimsOfChannels)
            yield return claim.Release(next, by);
    }

    /// <summary>A copy keeps its time. But one that is not public comes after the first post, which stands for its topic.</summary>
    private Guid IdOfCopy(PostView post)
    {
        if (!post.IsHeld || Uuid7.TimeOf(post.Id) > Uuid7.TimeOf(first))
            return JustBelow(post.Id);
        _postponed = Guid.CreateVersion7(Uuid7.TimeOf(_postponed ?? first).AddMilliseconds(1));
        return _postponed.Value;
    }
}
