using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>The marks of one reader about one subject. A row is read if any of them covers it, so they can be added in any order, and
/// twice. Immutable.</summary>
public readonly record struct MarkSet
{
    /// <summary>The highest mark. No later row is covered.</summary>
    public Guid UpTo { get; private init; }

    /// <summary>The highest row of <c>read_mark</c>, which covers all earlier posts.</summary>
    public Guid Whole { get; private init; }

    /// <summary>The rows of <c>read_coverage</c> that no other one includes. Mostly there is one.</summary>
    public Coverage[] Parts
    {
        get => field ?? [];
        private init;
    }

    /// <summary>All rows up to here are covered.</summary>
    public Guid Settled => Parts.Select(part => part.Settled).Append(Whole).Max();

    public MarkSet With(Guid whole) => this with { UpTo = Ids.Highest(UpTo, whole), Whole = Ids.Highest(Whole, whole) };

    public MarkSet With(Coverage added)
    {
        foreach (var part in Parts)
            if (part.Includes(added))
                return this;
        return this with { UpTo = Ids.Highest(UpTo, added.UpTo), Parts = [.. Parts.Where(part => !added.Includes(part)), added] };
    }

    public MarkSet With(MarkSet other)
    {
        var all = With(other.Whole);
        foreach (var part in other.Parts)
            all = all.With(part);
        return all;
    }

    /// <summary>True if these marks of a topic or channel cover the post.</summary>
    public bool Covers(PostEntry post, RowDates dates) => Covers(post, post.Date, dates);

    /// <summary>The same for the marks of the notifications, where a post has the place of its approval.</summary>
    public bool CoversNewsOf(PostEntry post, RowDates dates) => Covers(post, post.Published, dates);

    /// <summary>An SQL condition: these marks of the notifications cover the row. It needs <c>@horizon</c>.</summary>
    /// <param name="row">The alias of its table: a constant, never input.</param>
    internal string Sql(string row, RowDates dates) =>
        $"({string.Join(" OR ", Parts.Select(part => part.Sql(row, dates)).Prepend($"{dates.Sql($"{row}.id")} <= 0x{Whole:N}"))})";

    private bool Covers(PostEntry post, Guid place, RowDates dates)
    {
        foreach (var part in Parts)
            if (place <= part.UpTo && part.Showed(post, dates))
                return true;
        return post.Date <= Whole;
    }
}
