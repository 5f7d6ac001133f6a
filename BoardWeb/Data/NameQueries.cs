using System.Data.Common;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Data;

/// <summary>
/// Finds the names of accounts, and the accounts of names. An account keeps its first name and each later one, so old mentions and links
/// still lead to it. If two accounts got the same name during a partition, a first name wins over a later one, and otherwise the earlier.
/// An imported account never takes the name of an account that was there before it, or of one that was created on this board.
/// </summary>
public static class NameQueries
{
    /// <summary>Shown with a suffix instead of the name of a closed account.</summary>
    public const string Anonymous = "anon";

    /// <summary>With the id, the key of accounts that share their name with nobody: authors of emails, closed accounts, and those with
    /// invalid names that earlier releases have imported.</summary>
    public const string Unkeyed = "id:";

    /// <summary>An SQL condition: the board has a closed account.</summary>
    public const string IsAnyClosed =
        $"EXISTS (SELECT 1 FROM decision WHERE property = '{DecisionProperty.Erased}' AND value = '{Node.Tables.Erasure.Account}')";

    /// <summary>The maximum number of names that one query finds.</summary>
    private const int MaxFound = 100;

    /// <summary>The decisions that change a displayed name.</summary>
    private const string Naming = $"'{AccountProperty.Homonym}', '{DecisionProperty.Name}', '{DecisionProperty.Erased}'";

    /// <summary>The value of a decision on <see cref="DecisionProperty.Name"/>. The key comes first, so that an index finds it.</summary>
    public static string ValueOf(string name) => $"{AccountName.KeyOf(name)}/{name}";

    /// <summary>The name in such a value.</summary>
    public static string NameIn(string value) => value[(value.LastIndexOf('/') + 1)..];

    /// <summary>SQL for the displayed name; NULL if the account has not arrived.</summary>
    /// <param name="account">The alias of the table <c>account</c>: a constant, never input.</param>
    /// <remarks>The decision that closes an account sorts before those on its name, so it wins also against a later one.</remarks>
    public static string Shown(string account)
    {
        var suffix = $"CONVERT(CONCAT('~', LOWER(RIGHT(HEX({account}.id), 4))) USING utf8mb4) COLLATE utf8mb4_bin";
        const string Key = "SUBSTRING_INDEX(named.value, '/', 1)";
        return $"""
            COALESCE((
              SELECT CASE named.property WHEN '{DecisionProperty.Erased}' THEN CONCAT('{Anonymous}', {suffix})
                WHEN '{AccountProperty.Homonym}' THEN CONCAT({account}.name, {suffix})
                ELSE CONCAT(SUBSTRING_INDEX(named.value, '/', -1), IF(
                  COALESCE((SELECT rival.id FROM account rival WHERE rival.name_key = {Key} AND NOT {IsHomonym("rival")}
                    ORDER BY {IsImported("rival")}, rival.id LIMIT 1), (
                    SELECT rival.subject_id FROM decision rival FORCE INDEX (by_value) WHERE rival.property = '{DecisionProperty.Name}'
                      AND rival.value LIKE CONCAT({Key}, '/%') ORDER BY {IsImported("rival")}, rival.id LIMIT 1)) <> named.subject_id,
                  {suffix}, '')) END
              FROM decision named FORCE INDEX (by_subject)
              WHERE named.subject_id = {account}.id AND named.property IN ({Naming})
                AND {ValidId.Is("named.id")} ORDER BY named.property DESC, {RowOrder.LatestFirst("named.id")} LIMIT 1
            ), CONCAT({account}.name, IF(EXISTS (
              SELECT 1 FROM account rival WHERE rival.name_key = {account}.name_key AND rival.id <> {account}.id
                AND ({IsImported("rival")}, rival.id) < ({IsImported(account)}, {account}.id)
                AND {ValidId.Is("rival.id")} AND NOT {IsHomonym("rival")}), {suffix}, '')))
            """;
    }

    /// <summary>As <see cref="Shown"/>, but empty if the account was renamed or closed, or shares its name. Pass the rows to <see
    /// cref="Complete"/>.</summary>
    /// <remarks>Servers plan each subquery, also if no row needs it. This form halves the time of a small statement.</remarks>
    public static string Usual(string account) =>
        $"""
            IF(COALESCE(
              (SELECT 1 FROM decision named FORCE INDEX (by_subject)
                WHERE named.subject_id = {account}.id AND named.property IN ({Naming}) LIMIT 1),
              (SELECT 1 FROM account rival WHERE rival.name_key = {account}.name_key AND rival.id <> {account}.id LIMIT 1)
            ) IS NULL, {account}.name, '')
            """;

    /// <summary>The rows with the names that <see cref="Usual"/> has left empty. Most calls need no query.</summary>
    /// <param name="columns">Each column with such a name, and the one with the id of its account.</param>
    public static List<IDictionary<string, object?>> Complete(
        DbConnection connection,
        IEnumerable<object> found,
        params (string Name, string Id)[] columns
    )
    {
        var rows = found.Cast<IDictionary<string, object?>>().ToList();
        var gaps = new List<(IDictionary<string, object?> Row, string Column, Guid Account)>();
        foreach (var row in rows)
        foreach (var (name, id) in columns)
            if (row[name] is "" && row[id] is byte[] account)
                gaps.Add((row, name, Ids.Of(account)));
        var names = Of(connection, [.. gaps.Select(gap => gap.Account).Distinct()]);
        foreach (var gap in gaps)
            gap.Row[gap.Column] = names.GetValueOrDefault(gap.Account);
        return rows;
    }

    /// <summary>SQL for the role that is shown beside the name; NULL except for moderators and administrators.</summary>
    /// <inheritdoc cref="IsOpen"/>
    public static string StaffRole(string id) =>
        Folding.Decision(
            id,
            DecisionProperty.Role,
            $"IF(d.value IN ('{Roles.Moderator}', '{Roles.Administrator}') AND {IsOpen(id)}, d.value, NULL)"
        );

    /// <summary>True if one of these accounts has or had a <see cref="StaffRole"/>.</summary>
    public static bool AnyWasStaff(DbConnection connection, IEnumerable<Guid> accounts) =>
        connection.ExecuteScalar<bool>(
            $"""
            SELECT EXISTS (SELECT 1 FROM decision d FORCE INDEX (by_subject) WHERE d.subject_id IN @accounts
              AND d.property = '{DecisionProperty.Role}' AND d.value IN ('{Roles.Moderator}', '{Roles.Administrator}'))
            """,
            new { accounts = accounts.Select(Ids.Bytes) }
        );

    /// <summary>True if another account has or had the first name of one of these. Then <see cref="Shown"/> adds a suffix to one.</summary>
    public static bool AnyHasRival(DbConnection connection, IEnumerable<Guid> accounts) =>
        connection.ExecuteScalar<bool>(
            $"""
            SELECT EXISTS (SELECT 1 FROM account a WHERE a.id IN @accounts AND COALESCE(
              (SELECT 1 FROM account rival WHERE rival.name_key = a.name_key AND rival.id <> a.id LIMIT 1),
              (SELECT 1 FROM decision rival FORCE INDEX (by_value) WHERE rival.property = '{DecisionProperty.Name}'
                AND SUBSTRING_INDEX(rival.value, '/', 1) = a.name_key LIMIT 1)
            ) IS NOT NULL)
            """,
            new { accounts = accounts.Select(Ids.Bytes) }
        );

    /// <summary>The displayed names of the accounts that have arrived.</summary>
    public static Dictionary<Guid, string> Of(DbConnection connection, List<Guid> accounts) =>
        accounts.Count == 0
            ? []
            : connection
                .Query<(byte[] Id, string Name)>(
                    $"SELECT a.id, {Shown("a")} FROM account a WHERE a.id IN @accounts",
                    new { accounts = accounts.Select(Ids.Bytes) }
                )
                .ToDictionary(r => Ids.Of(r.Id), r => r.Name);

    /// <summary>An SQL condition: the account was not closed.</summary>
    /// <param name="id">A column with its id.</param>
    public static string IsOpen(string id) =>
        $"NOT EXISTS (SELECT 1 FROM decision closing WHERE closing.subject_id = {id} AND closing.property = '{DecisionProperty.Erased}')";

    /// <summary>An SQL condition: a decision says that the account has no right to its first name.</summary>
    /// <param name="account">As in <see cref="Shown"/>.</param>
    public static string IsHomonym(string account) =>
        $"EXISTS (SELECT 1 FROM decision h WHERE h.subject_id = {account}.id AND h.property = '{AccountProperty.Homonym}')";

    /// <summary>The open accounts that have or had a name with one of these keys, the one that wins first.</summary>
    /// <param name="areInvalid">The keys are those of invalid names, also if they do not show it.</param>
    public static List<(Guid Account, string Key)> Owners(DbConnection connection, IReadOnlyList<string> keys, bool areInvalid = false) =>
        [.. WithKey(connection, keys), .. WithoutKey(connection, [.. keys.Where(key => areInvalid || AccountName.IsOnlyImported(key))])];

    /// <summary>As <see cref="Owners"/>, but without <see cref="Unkeyed"/> accounts.</summary>
    public static List<(Guid Account, string Key)> WithKey(DbConnection connection, IReadOnlyList<string> keys)
    {
        var spellings = keys.SelectMany(AccountName.SpellingsOf, (asked, stored) => (Asked: asked, Stored: stored)).Distinct().ToList();
        var found = WithExactKey(connection, spellings.ConvertAll(key => key.Stored));
        return
        [
            .. (
                from owner in found
                join key in spellings on owner.Key equals key.Stored
                orderby key.Stored != key.Asked
                select (owner.Account, key.Asked)
            ).Distinct(),
        ];
    }

    private static List<(Guid Account, string Key)> WithExactKey(DbConnection connection, List<string> keys)
    {
        var parameters = new DynamicParameters(new { keys });
        foreach (var (i, key) in keys.Index())
            parameters.Add($"k{i}", key);
        // A slash is the character before a zero.
        var ranges = string.Join(" OR ", keys.Select((_, i) => $"(d.value >= CONCAT(@k{i}, '/') AND d.value < CONCAT(@k{i}, '0'))"));
        return Find(connection, "a.name_key IN @keys", ranges, "precedence, since", parameters);
    }

    /// <summary>The open accounts that have or had a name whose key begins like this, in alphabetical order.</summary>
    public static List<(Guid Account, string Key)> Beginning(DbConnection connection, string key) =>
        Find(
            connection,
            "a.name_key >= @key AND a.name_key < CONCAT(@key, @last)", // LIKE would need an escape character for wildcards
            "d.value >= @key AND d.value < CONCAT(@key, @last)",
            "name_key, precedence, since",
            new { key, last = char.ConvertFromUtf32(0x10FFFF) }
        );

    private static string IsImported(string row) => $"{row}.node = {ImportedRow.Origin}";

    /// <summary>The <see cref="Unkeyed"/> accounts with such names. They have no index, but a key is as long as its name.</summary>
    private static IEnumerable<(Guid Account, string Key)> WithoutKey(DbConnection connection, List<string> keys) =>
        keys.Count == 0
            ? []
            : connection
                .Query<(byte[] Account, string Name)>(
                    $"""
                    SELECT a.id, a.name FROM account a WHERE a.name_key LIKE '{Unkeyed}%' AND CHAR_LENGTH(a.name) IN @lengths
                      AND {ValidId.Is("a.id")} AND {IsOpen("a.id")} ORDER BY a.id
                    """,
                    new { lengths = keys.Select(key => key.EnumerateRunes().Count()) }
                )
                .SelectMany(
                    row => AccountName.SpellingsOf(AccountName.KeyOf(row.Name)),
                    (row, key) => (Account: Ids.Of(row.Account), Key: key)
                )
                .Where(owner => keys.Contains(owner.Key))
                .Take(MaxFound);

    private static List<(Guid Account, string Key)> Find(
        DbConnection connection,
        string first,
        string later,
        string order,
        object values
    ) =>
        [
            .. connection
                .Query<(byte[] Account, string Key)>(
                    $"""
                    (SELECT a.id, a.name_key, IF({IsHomonym("a")}, 4, {IsImported("a")}) AS precedence, a.id AS since FROM account a
                      WHERE {first} AND {ValidId.Is("a.id")} AND {IsOpen("a.id")} ORDER BY a.name_key, a.id LIMIT {MaxFound})
                    UNION ALL SELECT d.subject_id, SUBSTRING_INDEX(d.value, '/', 1), 2 + ({IsImported("d")}), d.id FROM decision d
                      WHERE d.property = '{DecisionProperty.Name}' AND ({later}) AND {ValidId.Is("d.id")} AND {IsOpen("d.subject_id")}
                    ORDER BY {order} LIMIT {MaxFound}
                    """,
                    values
                )
                .Select(row => (Ids.Of(row.Account), row.Key))
                .Distinct(),
        ];
}
