using Connect.Node.Database;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>All that is needed to judge the target after one drill. Its times are those of the true clock.</summary>
/// <param name="Ring">As <c>restore --ring</c> takes it.</param>
/// <param name="Limit">No post of this age may be lost, in seconds.</param>
/// <param name="Before">The posts and files of earlier drills.</param>
internal sealed record DrillLedger(string Ring, int Limit, DateTimeOffset LostAt, List<DrillPost> Posts, HashSet<Guid> Before)
{
    /// <summary>In seconds.</summary>
    public double AgeOf(DrillPost post) => (LostAt - post.Answered).TotalSeconds;
}

/// <summary>A post that was answered with 201 or 202.</summary>
internal sealed record DrillPost(
    Guid Id,
    string Body,
    string Node,
    int Status,
    DateTimeOffset Sent,
    DateTimeOffset Answered,
    DrillFile? File
)
{
    /// <inheritdoc cref="DrillFaults.Excuses"/>
    public bool IsExcused { get; init; }

    public bool HasRightClock => Sent <= Uuid7.TimeOf(Id) && Uuid7.TimeOf(Id) <= Answered;

    public override string ToString() => $"{Status} by {Node} at {Answered:HH:mm:ss.fff}, with an id of {Uuid7.TimeOf(Id):O}";
}

internal sealed record DrillFile(Guid Id, string Address, string Text);
