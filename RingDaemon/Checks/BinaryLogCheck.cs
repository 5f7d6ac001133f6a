using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Checks;

/// <summary>
/// Finds binary logs whose files were removed under the running server, and makes the server forget them. Nothing is lost: a node that
/// still needs them copies the rows (docs/internals/resync.md).
/// </summary>
/// <param name="database">This node's server.</param>
public sealed class BinaryLogCheck(Database database, ServerActivity activity, IAudit audit, RingCommands commands, NodeSettings settings)
    : INodeCheck
{
    private const string Action = "repair the list of binary logs";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    /// <summary>The missing files at the last check; null if there were none.</summary>
    private string? _missing;

    /// <summary>Two seconds: replicas need this time to read the rest of a removed file. A minute on a quiet server, whose log is
    /// known to be readable.</summary>
    public TimeSpan Every => TimeSpan.FromSeconds(_missing is null && activity.IsQuiet ? 60 : 2);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var (missing, next) = await database.RunAsync(BinaryLogFiles.Look, Deadline, cancel);
        if (missing.Count == 0)
        {
            if (_missing is not null)
                audit.Add(Action, $"these files were removed: {_missing}", "the server writes to a new log and has forgotten them");
            _missing = null;
            return CheckResult.Passed;
        }
        var names = _missing = string.Join(", ", missing);
        string? fault = null;
        try
        {
            if (next is null)
                await database.RunAsync(BinaryLogFiles.StartNew, Deadline, cancel);
            else
                await database.RunAsync(connection => BinaryLogFiles.ForgetBefore(connection, next), Deadline, cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            fault = e.Message;
            audit.AddFailure(Action, $"these files were removed: {names}", $"not done: {fault}");
        }
        return CheckResult.Problem(
            new(
                settings.Name,
                ProblemKind.MissingLogs,
                $"the files {names} were removed, so no node can replicate from {settings.Name}"
                    + (fault is null ? "; its daemon is repairing this" : $": {fault}"),
                fault is null ? "" : commands.Sql(settings.Name, next is null ? "FLUSH BINARY LOGS" : $"PURGE BINARY LOGS TO '{next}'")
            )
        );
    }
}
