using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Forum.Moves;

/// <summary>What people did with a post and its copies. Moves use the kinds of deletions, restorations and edits too, so this tells them
/// apart. It has no I/O.</summary>
internal sealed class MoveHistory
{
    /// <summary>In the id of a release that a restriction writes for a post that has left. It is no <see cref="ReadersMark"/>.</summary>
    public const byte LeftMark = 8;

    /// <summary>The rows of one move of a post get their ids within this time. 1 s.</summary>
    private static readonly TimeSpan OneMove = TimeSpan.FromSeconds(1);

    private readonly List<Revision> _rows;

    /// <summary>The restorations and edits with which a post was moved back.</summary>
    private readonly HashSet<Guid> _ofReturns = [];

    /// <param name="revisions">Oldest first.</param>
    public MoveHistory(IEnumerable<Revision> revisions)
    {
        _rows = [.. revisions.Where(r => !IdMarks.IsDerived(r.Id))];
        Moves = _rows.FindAll(r => r.IsMoveAway);
        foreach (var move in Moves)
        {
            var before = _rows.FindAll(r => r.Post == move.Other && RowOrder.IsAfter(move.Id, r.Id));
            if (before.FindLast(r => r.Kind == RevisionKind.Restore && r.ById == move.ById) is { } back && move.At - back.At < OneMove)
                _ofReturns.UnionWith(before.SkipWhile(r => r != back).Select(r => r.Id));
        }
        var isAway = new Dictionary<Guid, bool>();
        foreach (var row in _rows.Where(r => r.Kind is RevisionKind.Delete or RevisionKind.Restore))
        {
            // The other half of a move back can be missing, as in the copies of a repeated request.
            if (row.Kind == RevisionKind.Restore && Deletion is null && isAway.GetValueOrDefault(row.Post))
                _ofReturns.Add(row.Id);
            if (!row.IsMoveAway && !_ofReturns.Contains(row.Id))
                Deletion = row.Kind == RevisionKind.Delete ? row : null;
            isAway[row.Post] = row.IsMoveAway;
        }
        Edit = _rows.FindLast(r => r.Kind == RevisionKind.Edit && !_ofReturns.Contains(r.Id));
    }

    /// <summary>The deletions that name the next place of the post, oldest first.</summary>
    public List<Revision> Moves { get; }

    /// <summary>The latest deletion in any place; null if there is none, or a later restoration.</summary>
    public Revision? Deletion { get; }

    /// <summary>The latest edit in any place.</summary>
    public Revision? Edit { get; }

    /// <summary>The move that took the post away from this place; null if there is none, or if the post came back.</summary>
    public Revision? DepartureFrom(Guid post) =>
        Moves.FindLast(m => m.Post == post) is { } move && !_rows.Exists(r => RowOrder.IsAfter(r.Id, move.Id) && IsReturnTo(post, r))
            ? move
            : null;

    /// <summary>When the post last came to this place; the empty id for an original that never came back.</summary>
    public Guid ArrivalAt(Guid post, Guid? before = null) =>
        _rows
            .FindLast(r =>
                RowOrder.IsAfter(before ?? Guid.AllBitsSet, r.Id)
                && ((r.IsMoveAway && r.Other == post) || (r.Kind == RevisionKind.Move && r.Post == post) || IsReturnTo(post, r))
            )
            ?.Id
        ?? Guid.Empty;

    /// <summary>True if a move can have taken the post to people who cannot read the place of this revision.</summary>
    public bool MayBePrivate(Revision revision) =>
        ArrivalAt(revision.Post, revision.Id) is var arrival
        && Moves.Exists(move => RowOrder.IsAfter(move.Id, arrival) && ReadersMark.Of(move.Id) is not { AddsReaders: false });

    /// <summary>The latest edit if no move to this place has seen it, and if its readers may get it.</summary>
    public Revision? EditMissingAt(Guid post) =>
        Edit is { } edit
        && !_rows.Exists(r => r.Kind == RevisionKind.Carry && r.Post == post && !RowOrder.IsAfter(edit.Id, r.Other ?? Guid.Empty))
        && ((edit.Post == post && RowOrder.IsAfter(edit.Id, ArrivalAt(post))) || !MayBePrivate(edit))
            ? edit
            : null;

    /// <summary>True if a moderator has taken the post away in the knowledge of this claim. Earlier releases do not record that, so their
    /// later moves count.</summary>
    public bool HasEnded(ReadersClaim claim) =>
        _rows.Exists(r => r.Kind == RevisionKind.Release && r.Post == claim.Post && r.Other == claim.Id && IdMarks.Of(r.Id) != LeftMark)
        || HadLeft(claim.Post, claim.Id)
        || Moves.Exists(move => RowOrder.IsAfter(move.Id, claim.Id) && ReadersMark.Of(move.Id) is null);

    /// <summary>True if a restriction was made after the post had left this place, and nobody has restored it there since. Such a
    /// restriction neither holds the post nor replaces one that does.</summary>
    public bool HadLeft(Guid post, Guid restriction) =>
        _rows.Find(r => r.Post == post && r.Other == restriction && IdMarks.Of(r.Id) == LeftMark) is { } left
        && !_rows.Exists(r => r.Post == post && r.Kind == RevisionKind.Restore && RowOrder.IsAfter(r.Id, left.Id) && !IsReturnTo(post, r));

    private bool IsReturnTo(Guid post, Revision row) => row.Post == post && row.Kind == RevisionKind.Restore && _ofReturns.Contains(row.Id);
}
