using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Moves;

/// <summary>The row of a post.</summary>
/// <param name="Body">Empty if no post of its family was edited.</param>
/// <param name="Earlier">The earliest post with its request key, if that is another one.</param>
/// <param name="IsInDuplicate">An earlier topic has the request key of its topic.</param>
public sealed record StoredPost(Guid Id, Guid Topic, Guid Author, string Body, Guid? Earlier, bool IsInDuplicate)
{
    /// <summary>The channel in which its topic began; the empty id if the topic has not arrived.</summary>
    public Guid Channel { get; init; }

    /// <summary>Null unless its topic is a private conversation. Duplicates of that topic give the same id.</summary>
    public Guid? Conversation { get; init; }
}

/// <summary>A reason to keep a post in a place with few readers: a move to it, or a restriction of its topic or channel. It stays when
/// the place is opened, so that no later decision sends the post elsewhere.</summary>
/// <param name="Id">That of the row with the <see cref="ReadersMark"/>.</param>
public sealed record ReadersClaim(Guid Id, Guid Post, Audience Readers, bool IsRestriction)
{
    /// <summary>A restriction wins over a move to the same audience, because two channels can name different people.</summary>
    public int Weight => (2 * (int)Readers) + (IsRestriction ? 1 : 0);

    /// <summary>The latest decision on the same property of its topic; null for a move or a channel.</summary>
    public Guid? Latest { get; init; }

    /// <summary>The row that ends it.</summary>
    public NewRow Release(Func<Guid> next, Guid by) => PostFamily.Remark(next(), Post, by, RevisionKind.Release, Id);
}

/// <summary>
/// A post with its original and its copies, and the one state that follows from all their rows (docs/adr/0035). It differs from the state
/// of the post's own rows only after two nodes have decided without seeing each other. It has no I/O.
/// </summary>
public sealed class PostFamily
{
    private readonly List<Revision> _revisions;
    private readonly ReviewHistory _reviews;
    private readonly MoveHistory _history;
    private readonly ChannelRestrictions _channels;

    /// <param name="linked">The ids of all posts, also of those that have not arrived.</param>
    /// <param name="revisions">Those of all posts, oldest first.</param>
    /// <param name="decisions">Those on the posts and their topics, oldest first.</param>
    internal PostFamily(
        Guid id,
        HashSet<Guid> linked,
        List<StoredPost> posts,
        List<Revision> revisions,
        List<Decision> decisions,
        ChannelRestrictions channels
    )
    {
        (Id, Posts, _revisions, _history, _channels) = (id, posts, revisions, new(revisions), channels);
        _reviews = new(decisions.FindAll(d => d.Property == DecisionProperty.Review && linked.Contains(d.Subject)));
        Claims = [.. ClaimsIn(decisions).Where(claim => claim.Readers != Audience.Everybody && !_history.HasEnded(claim))];
        var valid = posts.FindAll(post => !posts.Exists(other => other.Id == post.Earlier));
        var missing = linked.Except(posts.Select(post => post.Id)).Select(post => (Guid?)post);
        var last = valid.FindAll(post => _history.DepartureFrom(post.Id) is null || WeightOf(post) > 0);
        var best = (last.Count > 0 ? last : valid).MaxBy(RankOf)!;
        Current = (last.Count > 0 ? null : RowOrder.Latest(missing, post => _history.ArrivalAt(post!.Value))) ?? best.Id;
        // Without the row of the current post, another one may have been right.
        IsHere = posts.Exists(post => post.Id == Current) ? Current == id : OwnStateOf(id).Deleted is not { IsMoveAway: true };
        Overruled = IsHere && Erasure is null ? [.. Claims.Where(claim => IsElsewhere(claim.Post))] : [];
        Review = _reviews.Of(Own, Overruled);
        State = Fold();
    }

    /// <summary>The post whose family this is.</summary>
    public Guid Id { get; }

    /// <summary>The posts that have arrived, including this one.</summary>
    public IReadOnlyList<StoredPost> Posts { get; }

    /// <summary>The post that counts: of the last places of all sides the one with the fewest readers, and of those the latest.</summary>
    public Guid Current { get; }

    /// <summary>False if this post only stands for one that was moved away.</summary>
    public bool IsHere { get; }

    public PostState State { get; }

    /// <summary>The claims that have not ended.</summary>
    public IReadOnlyList<ReadersClaim> Claims { get; }

    /// <summary>The claims of other places than that of this post. Nobody who made them chose its present readers, so it is
    /// <see cref="Approval.Disputed"/> until a review releases them.</summary>
    public IReadOnlyList<ReadersClaim> Overruled { get; }

    /// <summary>The claims of channels that would hold this post back if it were moved now.</summary>
    public IEnumerable<ReadersClaim> ClaimsOfChannels => _channels.ClaimsOn(Own, Guid.AllBitsSet);

    /// <summary>The latest edit in any place.</summary>
    public Revision? Edit => _history.Edit;

    /// <summary>The latest review in any place, or the one that follows from <see cref="Overruled"/>.</summary>
    public Decision? Review { get; }

    /// <summary>The reviews in all places, oldest first.</summary>
    public IReadOnlyList<Decision> Reviews => _reviews.Rows;

    private Revision? Erasure => _revisions.Find(r => r.Kind == RevisionKind.Erase) ?? BlankedMove();

    private StoredPost Own => Posts.First(post => post.Id == Id);

    /// <summary>A revision that names another row. It has no origin, so that webhooks and streams do not report it.</summary>
    public static NewRow Remark(Guid id, Guid post, Guid by, string kind, Guid other) =>
        new ImportedRow(id, CoreTables.PostRevision, [post, by, kind, DecisionProperty.IdText(other), ""]);

    /// <summary>True if this post is in that topic or channel only to stand for one that was moved away, and cannot be restored
    /// there.</summary>
    public bool HasLeft(Guid place) =>
        !IsHere && _history.Deletion?.Post != Id && (Own.Topic == place || _channels.IsIn(Own, place, Guid.AllBitsSet));

    /// <summary>The text in the own rows of a post of the family.</summary>
    public string OwnTextOf(StoredPost post) => OwnStateOf(post.Id).Edit?.Body ?? post.Body;

    /// <summary>The <see cref="Approval.Value"/> in the own rows of a post of the family.</summary>
    public string OwnReviewOf(Guid post) => _reviews.OwnOf(post)?.Value ?? Approval.Approved;

    /// <summary>The rows with which the own rows of this post give its <see cref="State"/>. Mostly there are none.</summary>
    public IEnumerable<NewRow> Corrections(Func<Guid> next)
    {
        var own = OwnStateOf(Id);
        if (own.Erasure is not null)
            yield break;
        if (State.Erasure is { } erasure)
        {
            yield return Repeated(erasure, null);
            yield break;
        }
        if (State.ReviewInPlaceOf(OwnReviewOf(Id)) is { } review)
            yield return new NewDecision(IdMarks.Derived(next()), Id, review.Property, review.Value, review.ById, review.Reason);
        if (State.Edit is { } edit && edit.Body != own.Edit?.Body)
            yield return Repeated(edit, edit.Body);
        if (State.Deleted is { } deletion && own.Deleted is null)
            yield return Repeated(deletion, deletion.Other?.ToString("N"));
        if (State.Deleted is null && own.Deleted is { } undone)
            yield return Repeated(undone with { Kind = RevisionKind.Restore, Reason = "" }, null);

        NewRow Repeated(Revision r, string? body) => new NewPostRevision(IdMarks.Derived(next()), Id, r.ById, r.Kind, r.Reason, body);
    }

    /// <summary>The rows with which a moderator accepts the place of a disputed post.</summary>
    public List<NewRow> EndOfDispute(Func<Guid> next, Guid by, string reason) =>
        [.. _reviews.EndOfDispute(next, Id, by, reason), .. Overruled.Select(claim => claim.Release(next, by))];

    /// <summary>The number of <see cref="Corrections"/> that this post has got since then.</summary>
    public int CorrectedAfter(DateTimeOffset time, RowDates dates) =>
        _revisions
            .Where(r => r.Post == Id)
            .Select(r => r.Id)
            .Concat(_reviews.Rows.Where(d => d.Subject == Id).Select(d => d.Id))
            .Count(id => IdMarks.IsDerived(id) && Uuid7.TimeOf(dates.Earliest(id)) > time);

    private PostState OwnStateOf(Guid post) => PostState.Of(_revisions.FindAll(r => r.Post == post));

    private int WeightOf(StoredPost post) => Claims.Where(claim => claim.Post == post.Id).Select(claim => claim.Weight).Append(0).Max();

    private (bool, int, Guid) RankOf(StoredPost post) => (!post.IsInDuplicate, WeightOf(post), _history.ArrivalAt(post.Id));

    /// <summary>Of restrictions, those count that applied when a post came or left, and later ones.</summary>
    private IEnumerable<ReadersClaim> ClaimsIn(List<Decision> decisions)
    {
        foreach (var move in _history.Moves)
            if (ReadersMark.Of(move.Id) is { } mark)
                yield return new(move.Id, move.Other!.Value, mark.Readers, IsRestriction: false);
        foreach (var post in Posts)
        foreach (var values in decisions.Where(d => d.Subject == post.Topic && !IdMarks.IsDerived(d.Id)).GroupBy(d => d.Property))
        {
            var moved = LastMoveOf(post);
            var first = values.LastOrDefault(d => RowOrder.IsAfter(moved, d.Id) && !_history.HadLeft(post.Id, d.Id)) ?? values.First();
            foreach (var decision in values.SkipWhile(d => d != first))
                if (ReadersMark.Of(decision.Id) is { } mark)
                    yield return new(decision.Id, post.Id, mark.Readers, IsRestriction: true) { Latest = values.Last().Id };
        }
        foreach (var post in Posts)
        foreach (var claim in _channels.ClaimsOn(post, LastMoveOf(post)))
            yield return claim;
    }

    private Guid LastMoveOf(StoredPost post) => _history.DepartureFrom(post.Id)?.Id ?? _history.ArrivalAt(post.Id);

    /// <summary>A repeated request can leave two copies in one topic, or in duplicates of it.</summary>
    private bool IsElsewhere(Guid post) => !Posts.Any(p => p.Id == post && (p.Topic == Own.Topic || p.IsInDuplicate));

    private PostState Fold()
    {
        var own = OwnStateOf(Id);
        var deletion = FoldDeletion(own);
        var state = (own with { Erasure = null }).Deleted == deletion ? own : own with { Deletion = deletion, Restoration = null };
        return state with
        {
            Erasure = own.Erasure ?? Erasure,
            Edit = IsHere && _history.EditMissingAt(Id) is { } edit ? edit : own.Edit,
            Review = IsHere ? Review : null,
            IsOwnText = own.Move is null || Posts.Any(post => post.Id == Id && IsWrittenByAuthor(post)),
            Newest = _revisions.Select(r => r.Id).Concat(_reviews.Rows.Select(d => d.Id)).Append(Id).Max(),
        };
    }

    /// <summary>A deleted post is shown as deleted where that was decided and where it is now, so that both places can restore
    /// it.</summary>
    private Revision? FoldDeletion(PostState own)
    {
        if (_history.Deletion is { } deletion && (IsHere || deletion.Post == Id))
            return deletion.Post != Id && _history.MayBePrivate(deletion) ? deletion with { Reason = "" } : deletion;
        if (IsHere)
            return null;
        return _history.DepartureFrom(Id)
            ?? (_history.Moves.LastOrDefault() ?? own.Move ?? own.Deletion) switch
            {
                { } move => move with { Post = Id, Kind = RevisionKind.Delete, Other = Current, Reason = "" },
                null => null,
            };
    }

    /// <summary>A daemon that erases a copy can remove its link to the post whose erasure it follows.</summary>
    private Revision? BlankedMove() =>
        _revisions.Find(r => r is { Kind: RevisionKind.Move, Body: "" }) is { } move
            ? move with
            {
                Kind = RevisionKind.Erase,
                Body = null,
                Reason = "",
            }
            : null;

    private bool IsWrittenByAuthor(StoredPost copy) =>
        _revisions.Exists(r => r.Kind == RevisionKind.Edit && r.ById == copy.Author && r.Body == copy.Body)
        || Posts.Any(post => post.Body == copy.Body && OwnStateOf(post.Id).Move is null);
}
