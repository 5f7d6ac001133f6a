using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data;

/// <summary>Checks before the board starts that its server has run <see cref="BoardSchema.Floor"/>. A table that is lost later causes
/// errors, and the daemon reports it.</summary>
public sealed partial class SchemaFloor(BoardDatabase database, ILogger<SchemaFloor> log)
{
    private volatile string? _fault;
    private bool _isMet;

    /// <summary>For operators: what the server lacks, and what to do. Null if the last check has found nothing.</summary>
    public string? Fault => _fault;

    /// <summary>One call at a time. After a success it asks the server no more.</summary>
    /// <exception cref="DatabaseUnavailableException">The server lacks a step, or does not answer.</exception>
    public async Task RequireAsync(CancellationToken cancel)
    {
        if (_isMet)
            return;
        // A server runs the steps in their order, and stops at the first statement that fails.
        var tables = await database.ReadAsync(c => c.QueryOnce<string>("SHOW TABLES"), cancel);
        _isMet = CoreTables.All.Any(table => table.Step >= BoardSchema.Floor && tables.Contains(table.Name));
        if (_isMet)
        {
            _fault = null;
            return;
        }
        var fault =
            $"The database server of this node has not run schema step {BoardSchema.Floor}, which this release needs. "
            + "Restart it with the init.sql of this release (docs/operate/upgrades.md).";
        if (_fault is null)
            Lacks(log, fault);
        _fault = fault;
        throw new NodeBusyException(fault);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Fault}")]
    private static partial void Lacks(ILogger logger, string fault);
}
