using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Api.Health;

/// <summary>Refuses writes immediately while the daemon forbids them, or while heartbeats show that posts cannot be written.</summary>
public sealed class WriteGate(DaemonProbe daemon, Heartbeats heartbeats) : IWriteState
{
    /// <inheritdoc/>
    public string? Closed => daemon.Closed ?? (heartbeats.Report.CannotWrite is { } fault ? T["NodeCannotWrite", fault.Reason] : null);

    /// <inheritdoc/>
    public string? WhyOnlyRead => daemon.WhyOnlyRead;

    /// <inheritdoc/>
    public int LastSchemaStep => daemon.LastSchemaStep;

    /// <inheritdoc/>
    public bool ReachesAll => daemon.ReachesAll;
}
