using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>Finds what an import does to the people of this board, as decisions that are saved with its rows.</summary>
internal static class ImportedAuthors
{
    /// <summary>An import has many batches, but people are told once in this time. 10 minutes.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(10);

    /// <summary>The number of names in one query: half of the accounts that it can find.</summary>
    private const int NamesAtOnce = 50;

    private static readonly Table[] Credentials = [CoreTables.LoginKey, CoreTables.MailAddress, CoreTables.ExternalLogin];

    public static List<(Guid Account, string Property, string Value)> ToLog(
        DbConnection connection,
        List<ImportedRow> rows,
        Guid by,
        DateTimeOffset now
    )
    {
        var added = rows.FindAll(r => r.Table == CoreTables.Account);
        var owners = added
            .Select(r => (string)r["name_key"]!)
            .Where(key => !key.StartsWith(NameQueries.Unkeyed, StringComparison.Ordinal))
            .Chunk(NamesAtOnce)
            .SelectMany(keys => NameQueries.WithKey(connection, keys))
            .ToLookup(owner => owner.Key, owner => owner.Account);
        var groups = (added.Count == 0 ? [] : GroupNames.ByKey(connection).Select(g => g.Key)).ToHashSet();
        var imported = ImportedAmong(connection, [.. owners.SelectMany(o => o).Distinct()]);
        var authors = rows.Where(r => r.Table.Owner is not null).Select(r => r.IdIn(r.Table.Owner!)).Union(owners.SelectMany(o => o));
        var opened = rows.FindAll(r => Credentials.Contains(r.Table));
        var existing = opened.Select(r => r.IdIn("account_id")).Except(added.Select(r => r.Id)).ToList();
        var hasMessages = $"a.id IN (SELECT p.account_id FROM participant p WHERE p.node > {ImportedRow.Origin})";
        return
        [
            .. added.Where(IsTaken).Select(r => (r.Id, AccountProperty.Homonym, "")),
            .. Unlogged(DecisionProperty.Imported, authors.Except([by]), Delegation.IsUsed)
                .Union(Unlogged(DecisionProperty.Imported, existing, hasMessages)),
            .. Unlogged(AccountProperty.ImportedSignIn, opened.Count > 0 ? [by] : [], "TRUE"),
            .. opened
                .GroupBy(r => r.Table, r => r.IdIn("account_id"))
                .SelectMany(changed =>
                    Unlogged(
                        AccountProperty.ImportedSignIn,
                        changed.Intersect(existing),
                        $"EXISTS (SELECT 1 FROM {changed.Key} k WHERE k.account_id = a.id)"
                    )
                )
                .Distinct(),
        ];

        // An older imported account with this first name keeps it without a decision. It can be from the same export, whose decisions
        // come later, and can leave the name to the newer account.
        bool IsTaken(ImportedRow account)
        {
            var key = (string)account["name_key"]!;
            return groups.Contains(key)
                || owners[key]
                    .Any(id => !imported.TryGetValue(id, out var other) || other.Key != key || (id > account.Id && !other.IsHomonym));
        }

        // The condition is for the account a.
        IEnumerable<(Guid, string, string)> Unlogged(string property, IEnumerable<Guid> accounts, string condition)
        {
            var ids = accounts.Select(Ids.Bytes).ToList();
            var isLogged = Folding.Ever("a.id", property, $"d.author_id = @by AND d.id > @since AND d.node <> {ImportedRow.Origin}");
            var sql = $"SELECT a.id FROM account a WHERE a.id IN @ids AND {condition} AND NOT {isLogged}";
            var values = new
            {
                ids,
                by = Ids.Bytes(by),
                since = Ids.Bytes(Uuid7.LowestAt(now - Pause)),
            };
            return ids.Count == 0 ? [] : connection.Query<byte[]>(sql, values).Select(id => (Ids.Of(id), property, ""));
        }
    }

    /// <summary>Those of these accounts that were imported, with the keys of their first names.</summary>
    private static Dictionary<Guid, (string Key, bool IsHomonym)> ImportedAmong(DbConnection connection, List<Guid> accounts) =>
        accounts.Count == 0
            ? []
            : connection
                .Query<(byte[] Id, string Key, long IsHomonym)>(
                    $"SELECT a.id, a.name_key, {NameQueries.IsHomonym("a")} FROM account a "
                        + $"WHERE a.id IN @ids AND a.node = {ImportedRow.Origin}",
                    new { ids = accounts.Select(Ids.Bytes) }
                )
                .ToDictionary(row => Ids.Of(row.Id), row => (row.Key, row.IsHomonym != 0));
}
