using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>The projection of groups and their members. It must get rows before the topics do, so that somebody who was removed never sees
/// a later post.</summary>
public sealed class GroupDirectory(BoardDatabase database, ChangeFeed feed) : IProjection
{
    /// <summary>The number of rows in one query.</summary>
    private const int ReadAtOnce = 10_000;

    private static readonly string IsImported = $"node = {ImportedRow.Origin}";

    /// <summary>The number of imported rows that were read. The feed does not hand them on.</summary>
    private long _imported;

    /// <summary>As of the feed's last step.</summary>
    public GroupTable Known { get; } = new();

    /// <summary>The groups after <see cref="ChangeFeed.CurrentAsync"/>.</summary>
    public async Task<GroupTable> CurrentAsync(CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        return Known;
    }

    /// <summary>The groups after <see cref="ChangeFeed.RecentAsync(CancellationToken)"/>, for checks of permissions.</summary>
    public async Task<GroupTable> DecidedAsync(CancellationToken cancel)
    {
        await feed.RecentAsync(cancel);
        return Known;
    }

    public static IEnumerable<Membership> MembershipsIn(IEnumerable<RowChange> changes) =>
        changes
            .Where(c => c.Table == CoreTables.GroupMember)
            .Select(c => new Membership(c.Id, c.IdIn("group_id"), c.IdIn("account_id"), c.TextIn("present") != "0"));

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var hasImport = changes.Any(c => c.IsImport);
        if (hasImport || changes.Any(c => c.Table == CoreTables.Decision && GroupProperty.IsOfGroup(c.TextIn("property"))))
            Known.SetGroups(await database.ReadAsync(ReadGroups, cancel));
        List<Membership> rows = [.. MembershipsIn(changes)];
        var imported = hasImport ? await CountImportedAsync(cancel) : _imported;
        if (imported != _imported)
            rows.AddRange(await ReadMembersAsync(IsImported, cancel));
        _imported = imported;
        // The latest first, so that no check sees a row that one of these undoes.
        Known.Add(RowOrder.LatestFirst(rows, row => row.Id));
        // Caches of what people can read follow the decisions. A row that was inserted by hand comes without one.
        foreach (var group in rows.Select(row => row.Group).Distinct())
            feed.Versions.Add(CoreTables.Decision, group);
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        var imported = await CountImportedAsync(cancel);
        var rows = await ReadMembersAsync("TRUE", cancel);
        var groups = await database.ReadAsync(ReadGroups, cancel);
        Known.SetMembers(rows);
        Known.SetGroups(groups);
        _imported = imported;
    }

    private static List<Group> ReadGroups(DbConnection connection) =>
        [
            .. Group.Of(
                connection
                    .Query<(byte[] Id, byte[] Group, string Property, string Value)>(
                        $"""
                        SELECT d.id, d.subject_id, d.property, d.value FROM decision d
                        WHERE (d.property IN @Settings OR d.property LIKE '{GroupProperty.OfOwners}%'
                          OR d.property LIKE '{GroupProperty.OfRequests}%') AND {RowOrder.Decisions.IsLatest("d")}
                        """,
                        new { GroupProperty.Settings }
                    )
                    .Select(d => new Decision(Ids.Of(d.Id), Ids.Of(d.Group), d.Property, d.Value, Guid.Empty, "", ""))
            ),
        ];

    private Task<long> CountImportedAsync(CancellationToken cancel) =>
        database.ReadAsync(c => c.ExecuteScalar<long>($"SELECT COUNT(*) FROM group_member WHERE {IsImported}"), cancel);

    private async Task<List<Membership>> ReadMembersAsync(string which, CancellationToken cancel)
    {
        var sql = $"""
            SELECT id, group_id, account_id, present FROM group_member
            WHERE {which} AND id > @after AND {ValidId.Is("id")} ORDER BY id LIMIT {ReadAtOnce}
            """;
        var all = new List<Membership>();
        for (var count = ReadAtOnce; count == ReadAtOnce; )
        {
            var after = Ids.Bytes(all.Count == 0 ? Guid.Empty : all[^1].Id);
            var rows = await database.ReadAsync(
                c => c.Query<(byte[] Id, byte[] Group, byte[] Account, bool Present)>(sql, new { after }).AsList(),
                cancel
            );
            all.AddRange(rows.Select(row => new Membership(Ids.Of(row.Id), Ids.Of(row.Group), Ids.Of(row.Account), row.Present)));
            count = rows.Count;
        }
        return all;
    }
}
