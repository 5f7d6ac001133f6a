namespace Connect.LoadTests.Failures.FalseBridges;

/// <summary>A pause of a node or of one of its processes, and the changes of source that followed. Times are from the wall clock, like
/// those of the audit logs.</summary>
/// <param name="What"><c>node</c> for the database server, board and daemon together, <c>mysql</c> or <c>daemon</c>.</param>
/// <param name="Meant">The intended length, in ms.</param>
/// <param name="Lasted">The measured length in ms, from the last SIGSTOP to the first SIGCONT. A busy machine can make it longer.</param>
/// <param name="WokenAt">When the first SIGCONT was sent.</param>
/// <param name="HealedSeconds">Seconds until the ring was healthy again; null if the run did not wait for that.</param>
/// <param name="Changes">Changes of source from the start of this pause to the start of the next one.</param>
public sealed record Pause(
    int Number,
    string What,
    string Node,
    double Meant,
    double Lasted,
    DateTimeOffset At,
    DateTimeOffset WokenAt,
    double? HealedSeconds,
    IReadOnlyList<SourceChange> Changes
)
{
    /// <summary>Whether the pause was so short that it must not change any source.</summary>
    public bool IsShort => Lasted <= FalseBridgesOptions.Unnoticed.TotalMilliseconds;

    /// <summary>Changes of other nodes' sources during the pause.</summary>
    public int AwayByOthers => Changes.Count(c => c.Made && c.Node != Node && c.DecidedAt < WokenAt);

    /// <summary>Changes of other nodes' sources after the pause.</summary>
    public int BackByOthers => Changes.Count(c => c.Made && c.Node != Node && c.DecidedAt >= WokenAt);

    /// <summary>Changes of the paused node's own source.</summary>
    public int Own => Changes.Count(c => c.Made && c.Node == Node);

    /// <summary>Attempts that were refused or failed.</summary>
    public int Attempts => Changes.Count(c => !c.Made);
}
