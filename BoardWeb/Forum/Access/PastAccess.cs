using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>When a topic was open to a reader, with the standing and role that they have today. <see cref="ReaderHistory"/> computes it.
/// Points in time are ids. Where a wrong clock has made one, the order is unknown, and a topic that was ever closed counts as closed all
/// the time.</summary>
/// <param name="steps">From which id on the topic was open or closed to the reader, oldest first. It is closed before the first.</param>
/// <param name="opening">The first post if the topic is a private conversation. Its first participants have later ids.</param>
public sealed class PastAccess(List<(Guid From, bool IsOpen)> steps, Guid? opening, RowDates dates)
{
    /// <summary>The reader is a moderator, and this is no conversation that is closed to moderators.</summary>
    public bool ReadsAll { get; init; }

    public bool IsOpen => steps is [.., { IsOpen: true }];

    /// <summary>True if the topic was open to the reader all the time from one id to another.</summary>
    public bool WasOpen(Guid from, Guid to)
    {
        if (IsInDoubt(HasDate(from) || HasDate(to)))
            return false;
        if (from == opening)
            from = new[] { Uuid7.LowestAt(Uuid7.TimeOf(from) + ReaderHistory.OneWrite), to }.Min();
        return steps.FindLast(step => step.From <= from).IsOpen
            && !steps.Exists(step => step.From > from && step.From < to && !step.IsOpen);
    }

    /// <summary>The end of the latest time in which the topic was closed to the reader; the empty id if there was none.</summary>
    /// <param name="counts">Gets the start and the end of such a time. False ignores it.</param>
    /// <param name="highest">The highest id of the rows that are compared with the result.</param>
    public Guid OpenSince(Func<Guid, Guid, bool> counts, Guid highest = default)
    {
        if (IsInDoubt(highest > dates.Horizon))
            return Guid.AllBitsSet;
        var opened = Guid.AllBitsSet;
        foreach (var (from, isOpen) in Enumerable.Reverse(steps))
            if (isOpen)
                opened = from;
            else if (counts(from, opened))
                return opened;
        return Guid.Empty;
    }

    private bool HasDate(Guid id) => dates.Earliest(id) != id;

    /// <summary>A conversation is closed before its first step.</summary>
    private bool IsInDoubt(bool isAhead) =>
        (opening is not null || steps.Exists(step => !step.IsOpen)) && (isAhead || steps.Exists(step => HasDate(step.From)));
}
