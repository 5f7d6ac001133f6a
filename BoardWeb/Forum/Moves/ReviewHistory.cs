using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Forum.Moves;

/// <summary>The reviews of a post and its copies. It has no I/O.</summary>
/// <param name="rows">Oldest first.</param>
internal sealed class ReviewHistory(List<Decision> rows)
{
    /// <summary>In the id of the review that ends a dispute. It is no <see cref="ReadersMark"/>.</summary>
    public const byte EndMark = 9;

    private readonly List<Decision> _decided = rows.FindAll(d => !IdMarks.IsDerived(d.Id));

    public IReadOnlyList<Decision> Rows => rows;

    private Decision? LatestDispute => _decided.FindLast(d => d.Value == Approval.Disputed);

    public static bool EndsDispute(Decision review) => IdMarks.Of(review.Id) == EndMark;

    /// <summary>The value that the author of a decision chose. The end of a dispute is an approval, whatever it stores.</summary>
    public static string ChoiceIn(Decision decision) =>
        decision.Property == DecisionProperty.Review && EndsDispute(decision) ? Approval.Approved : decision.Value;

    /// <summary>The latest row about this post itself.</summary>
    public Decision? OwnOf(Guid post) => rows.FindLast(d => d.Subject == post);

    /// <summary>The review that counts for a post with these <see cref="PostFamily.Overruled"/> claims; null if it has none.</summary>
    public Decision? Of(StoredPost post, IReadOnlyList<ReadersClaim> overruled)
    {
        var latest = _decided.LastOrDefault();
        if (latest is not null && new Approval(latest.Id, latest.Value, "").IsForModerators)
            return latest;
        if (overruled.Count > 0)
            return new(overruled.Max(claim => claim.Id), post.Id, DecisionProperty.Review, Approval.Disputed, post.Author, "", "");
        // A moderator who has approved another place has not seen this one.
        if (
            LatestDispute is { } open
            && !_decided.SkipWhile(d => d != open).Any(d => EndsDispute(d) && (d.Subject == open.Subject || d.Subject == post.Id))
        )
            return open;
        return OwnOf(post.Id) switch
        {
            // An import brings the claims later, and a move has ended them.
            { Value: Approval.Disputed } own when own.IsImported || _decided.FindLast(d => d.Subject == post.Id)?.Value == own.Value => own,
            // A repair or an import can bring a claim before its release. The correction for that time must not stay.
            { Value: Approval.Disputed } own => latest ?? own with { Value = Approval.Approved },
            _ => latest,
        };
    }

    /// <summary>The rows that give a disputed post the review that it had before.</summary>
    public IEnumerable<NewDecision> EndOfDispute(Func<Guid> next, Guid post, Guid by, string reason)
    {
        // Otherwise the dispute of the other place would count again after the next move.
        if (LatestDispute is { } open && open.Subject != post)
            yield return new(next(), post, DecisionProperty.Review, Approval.Disputed, by, "");
        var earlier = _decided.FindLast(d => d.Value != Approval.Disputed);
        var why = earlier?.Value == Approval.Rejected ? earlier.Reason : reason;
        yield return new(IdMarks.With(next(), EndMark), post, DecisionProperty.Review, earlier?.Value ?? Approval.Approved, by, why);
    }
}
