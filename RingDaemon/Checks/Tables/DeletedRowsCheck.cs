using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Tables;
using Dapper;

namespace Connect.RingDaemon.Checks.Tables;

/// <summary>
/// Finds tables that somebody emptied. If the statement was replicated, all nodes are equal, so no comparison finds it. The board never
/// deletes rows of these tables, so the oldest row that this daemon has seen must still be there.
/// </summary>
/// <param name="database">This node's server. A locked table blocks this connection, so no other check may use it.</param>
/// <param name="identity">The identity of the server; null while it is not known.</param>
public sealed class DeletedRowsCheck(Database database, Func<ServerIdentity?> identity, RingCommands commands, NodeSettings settings)
    : INodeCheck
{
    /// <summary>Reading one row of each table takes milliseconds.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    /// <summary>The lowest id that each table has had, in hexadecimal.</summary>
    private readonly SortedDictionary<string, string> _oldest = new(StringComparer.Ordinal);
    private (string Origin, int Removals, long Acceptance) _data;
    private CheckResult _last = CheckResult.Passed;

    /// <summary>Three seconds, so that <c>status</c> names the table within five.</summary>
    public TimeSpan Every => TimeSpan.FromSeconds(3);

    /// <summary>Rises when the daemon itself has removed rows.</summary>
    public Func<int> Removals { get; init; } = () => 0;

    /// <inheritdoc cref="AcceptedLosses.In"/>
    public Func<long> Acceptance { get; init; } = () => 0;

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        if (identity() is not { } server)
            return _last;
        if ((server.Origin, Removals(), Acceptance()) is var data && data != _data)
        {
            _oldest.Clear(); // the server has other data now, or the operator has accepted it
            _data = data;
        }
        try
        {
            var found = await database.RunAsync(connection => ReadOldest(connection, server), Deadline, cancel);
            foreach (var (table, id) in found.Where(f => f.Value is not null))
            {
                if (!_oldest.TryGetValue(table, out var known) || string.CompareOrdinal(id, known) < 0)
                    _oldest[table] = id!;
            }
            var gone = _oldest.Where(o => found.GetValueOrDefault(o.Key, o.Value) != o.Value);
            foreach (var (table, id) in gone.ToArray())
                if ((await database.RunAsync(c => RemovedRows.Of(c, table), Deadline, cancel)).Contains(id.ToLowerInvariant()))
                    _oldest.Remove(table);
            return _last = new([.. gone.Select(Problem)], []);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return _last; // other checks report a locked or missing table
        }
    }

    /// <returns>The lowest valid id of each table; null if it has none.</returns>
    private static Dictionary<string, string?> ReadOldest(DbConnection connection, ServerIdentity server)
    {
        var queries = ExpectedTables
            .NamesAfter(server.SchemaStep)
            .Except(BoardSchema.Changing)
            .Select(table => $"SELECT '{table}', (SELECT HEX(id) FROM `{table}` WHERE {ValidId.Is("id")} ORDER BY id LIMIT 1)");
        return connection.Query<(string Table, string? Id)>(string.Join(" UNION ALL ", queries)).ToDictionary();
    }

    private RingProblem Problem(KeyValuePair<string, string> oldest) =>
        new(
            settings.Name,
            ProblemKind.RowsDeleted.With(oldest.Key),
            $"its oldest row, {oldest.Value}, is gone",
            new(ConsoleAction.Repair),
            commands
        );
}
