using Connect.BoardWeb.Accounts;

namespace Connect.BoardWeb.Moderation.People;

/// <summary>The last visit was within 7 days; within 30 days; not within 90 days; never saved.</summary>
public enum VisitFilter
{
    Week,
    Month,
    Away,
    Never,
}

/// <summary>Which members are listed. Null stands for all.</summary>
/// <param name="Name">The beginning of a word of a present or earlier name; empty for all.</param>
/// <param name="Standing">Newcomers count as members.</param>
public sealed record MemberFilter(
    string Name = "",
    Standing? Standing = null,
    string? Role = null,
    Guid? Group = null,
    VisitFilter? Visit = null
)
{
    /// <summary>The first and the last time that <see cref="Visit"/> allows, as in <see cref="MemberEntry.Visit"/>.</summary>
    public (long From, long To) VisitsAt(DateTimeOffset now) =>
        Visit switch
        {
            VisitFilter.Week => (now.AddDays(-7).ToUnixTimeMilliseconds(), long.MaxValue),
            VisitFilter.Month => (now.AddDays(-30).ToUnixTimeMilliseconds(), long.MaxValue),
            VisitFilter.Away => (0L, now.AddDays(-90).ToUnixTimeMilliseconds()),
            VisitFilter.Never => (0L, 0L),
            _ => (0L, long.MaxValue),
        };
}
