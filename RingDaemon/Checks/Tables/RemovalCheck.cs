using System.Collections.Concurrent;
using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Dapper;

namespace Connect.RingDaemon.Checks.Tables;

/// <summary>Makes it last when an operator deletes a row that the board skips: the row is listed in <see cref="RemovedRows"/>. Otherwise a
/// node that missed the statement would bring it back. Other rows may come back, because nobody was told to delete them.</summary>
/// <param name="database">This node's server.</param>
public sealed class RemovalCheck(Database database, LogWatch log, RingAgent agent, IMembership membership, IAudit audit, TimeProvider time)
    : INodeCheck
{
    /// <summary>The board names 20 rows at a time.</summary>
    private const int MaxWatched = 10_000;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);

    /// <summary>For this time after a DELETE in the log, missing rows of its table count as deleted by it.</summary>
    private static readonly TimeSpan AfterDeletion = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<RowKey, bool> _watched = new();
    private readonly Uuid7 _ids = new(time);

    public TimeSpan Every => TimeSpan.FromSeconds(1);

    /// <summary>Must be called with the rows that the board skips.</summary>
    public void Watch(IEnumerable<SkippedRow> rows)
    {
        foreach (var row in rows)
            if (_watched.Count < MaxWatched && BoardSchema.Tables.Contains(row.Table) && Guid.TryParse(row.Key, out var id))
                _watched[new(row.Table, id)] = true;
    }

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        if (!agent.Report.Writable || membership.Current.SchemaStep < BoardSchema.Floor)
            return CheckResult.Passed;
        foreach (var row in _watched.Keys.Where(row => log.HadDeletion(row.Table, AfterDeletion)))
            await database.RunAsync(connection => ListIfGone(connection, row), Deadline, cancel);
        return CheckResult.Passed;
    }

    private void ListIfGone(DbConnection connection, RowKey row)
    {
        var values = new
        {
            id = Uuid7.ToBytes(_ids.Next()),
            table = row.Table,
            key = Uuid7.ToBytes(row.Id),
        };
        if (connection.ExecuteScalar<bool>($"SELECT EXISTS (SELECT 1 FROM `{row.Table}` WHERE id = @key)", values))
            return;
        if (!RemovedRows.Of(connection, row.Table).Contains($"{row.Id:N}"))
        {
            connection.Execute(
                $"INSERT INTO {BoardSchema.RemovedRow} (id, node, table_name, row_id) VALUES (@id, @@server_id, @table, @key)",
                values
            );
            audit.Add(
                "remove a row for good",
                $"the board skipped {row.Table} {row.Id:N}, and somebody deleted it",
                "it is never copied again"
            );
        }
        _watched.TryRemove(row, out _);
    }
}
