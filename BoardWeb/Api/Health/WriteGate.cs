using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;

namespace Connect.BoardWeb.Api.Health;

/// <summary>Refuses writes immediately while the daemon forbids them, or while heartbeats show that posts cannot be written.</summary>
public sealed class WriteGate(DaemonProbe daemon, Heartbeats heartbeats) : IWriteGate
{
    /// <inheritdoc/>
    public string? Closed => daemon.Closed ?? (heartbeats.Report.CannotWrite is { } fault ? T["NodeCannotWrite", fault.Reason] : null);

    /// <inheritdoc/>
    public string? WhyOnlyRead => daemon.WhyOnlyRead;

    /// <inheritdoc/>
    public int SchemaStep => daemon.SchemaStep;

    /// <inheritdoc/>
    public int LastSchemaStep => daemon.LastSchemaStep;

    /// <inheritdoc/>
    /// <remarks>It must not change while a post is saved. The post could lose the rows that say who can read its files.</remarks>
    public bool HidesPrivatePlaces => daemon.LastSchemaStep >= BoardSchema.PrivatePlacesStep;
}
