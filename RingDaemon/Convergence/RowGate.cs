using Connect.Node.Ring;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Convergence;

/// <summary>
/// Seeding, resync and repair move rows between servers outside the binary log, and only through here. Both servers must belong to the
/// ring that this daemon remembers, and have the same table definitions. The ids are read from the databases for each page of rows, so
/// this also holds for a server that gets other data during a copy.
/// </summary>
/// <param name="ownTables">What is different in this node's tables; null if that is not known.</param>
public sealed class RowGate(RingIdCheck ring, TableRows own, MemberClient members, Func<TableDifferences?> ownTables, IAudit audit)
{
    private const string RingTable = "ring";

    private static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Reads rows of a member, as <see cref="TableRows.ReadAsync"/> does. It leaves out deleted ones.</summary>
    /// <param name="lacking">The name of this node, if it lacks the rows; otherwise null.</param>
    /// <returns>Null if it does not answer, or if its rows must not be taken. The audit log has the reason for that.</returns>
    public async Task<List<Row>?> FetchAsync(
        Member donor,
        string table,
        IEnumerable<string> keys,
        string? lacking,
        CancellationToken cancel
    )
    {
        var url = donor.Facts.DaemonUrl;
        if (
            await members.PostAsync<List<Row>>(
                url,
                "/v1/rows/read",
                new
                {
                    table,
                    keys,
                    lacking,
                },
                PageTimeout,
                cancel
            )
            is not { } rows
        )
            return null;
        if ((await WhyNotFromAsync(donor.Facts, cancel) ?? await WhyNotAlikeAsync(donor, cancel)) is not { } why)
            return rows;
        audit.AddFailure($"copy rows of {donor.Name}", $"rows of {table} differ", $"not done: {why}");
        return null;
    }

    /// <summary>Why this node must take no rows from a member; null if it may.</summary>
    public async Task<string?> WhyNotFromAsync(MemberFacts donor, CancellationToken cancel)
    {
        var rows = await members.PostAsync<List<TableRows.KeyDigest>>(
            donor.DaemonUrl,
            "/v1/rows/keys",
            new { table = RingTable },
            PageTimeout,
            cancel
        );
        if (rows is not { Count: > 0 })
            return $"{donor.Name} does not answer, or its table ring is empty";
        return WhyOther(rows) is { } other ? $"{donor.Name}: {other}" : await WhyNotHereAsync(cancel);
    }

    /// <summary>Why this node's server must neither give nor take rows; null if it may.</summary>
    public async Task<string?> WhyNotHereAsync(CancellationToken cancel) =>
        WhyOther(await own.KeysAsync(RingTable, after: null, cancel)) is { } other ? $"this node's database server: {other}" : null;

    private string? WhyOther(List<TableRows.KeyDigest> rows) => ring.WhyOther([.. rows.Select(row => Guid.Parse(row.Key))]);

    /// <summary>Values are sent in the order of the columns.</summary>
    private async Task<string?> WhyNotAlikeAsync(Member donor, CancellationToken cancel)
    {
        if (await members.GetAsync<NodeReport>(donor.Facts.DaemonUrl, "/v1/node?position=false", PageTimeout, cancel) is not { } report)
            return $"{donor.Name} does not answer";
        return (report.Tables?.Damaging ?? "") == (ownTables()?.Damaging ?? "") ? null : $"{donor.Name} has other table definitions";
    }
}
