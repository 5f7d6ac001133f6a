using System.Data.Common;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Data;

/// <summary>
/// Finds the names of accounts, and the accounts of names. An account keeps its first name and each later one, so old mentions and links
/// still lead to it. If two accounts got the same name during a partition, a first name wins over a later one, and otherwise the earlier.
/// </summary>
public static class NameQueries
{
    /// <summary>Shown with a suffix instead of the name of a closed account.</summary>
    public const string Anonymous = "anon";

    /// <summary>The maximum number of names that one query finds.</summary>
    private const int MaxFound = 100;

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
              SELECT IF(named.property = '{DecisionProperty.Erased}', CONCAT('{Anonymous}', {suffix}),
                CONCAT(SUBSTRING_INDEX(named.value, '/', -1), IF(
                  COALESCE((SELECT MIN(rival.id) FROM account rival WHERE rival.name_key = {Key}), (
                    SELECT rival.subject_id FROM decision rival FORCE INDEX (by_value) WHERE rival.property = '{DecisionProperty.Name}'
                      AND rival.value LIKE CONCAT({Key}, '/%') ORDER BY rival.id LIMIT 1)) <> named.subject_id, {suffix}, '')))
              FROM decision named FORCE INDEX (by_subject)
              WHERE named.subject_id = {account}.id AND named.property IN ('{DecisionProperty.Name}', '{DecisionProperty.Erased}')
                AND {ValidId.Is("named.id")} ORDER BY named.property DESC, named.id DESC LIMIT 1
            ), CONCAT({account}.name, IF({Folding.HasEarlier("account", account, "name_key")}, {suffix}, '')))
            """;
    }

    /// <summary>An SQL condition: the account was not closed.</summary>
    /// <param name="id">A column with its id.</param>
    public static string IsOpen(string id) =>
        $"NOT EXISTS (SELECT 1 FROM decision closing WHERE closing.subject_id = {id} AND closing.property = '{DecisionProperty.Erased}')";

    /// <summary>The open accounts that have or had a name with one of these keys, the one that wins first.</summary>
    public static List<(Guid Account, string Key)> Owners(DbConnection connection, IReadOnlyList<string> keys)
    {
        var parameters = new DynamicParameters(new { keys });
        foreach (var (i, key) in keys.Index())
            parameters.Add($"k{i}", key);
        // A slash is the character before a zero.
        var ranges = string.Join(" OR ", keys.Select((_, i) => $"(d.value >= CONCAT(@k{i}, '/') AND d.value < CONCAT(@k{i}, '0'))"));
        return Find(connection, "a.name_key IN @keys", ranges, "is_later, since", parameters);
    }

    /// <summary>The open accounts that have or had a name whose key begins like this, in alphabetical order.</summary>
    public static List<(Guid Account, string Key)> Beginning(DbConnection connection, string key) =>
        Find(
            connection,
            "a.name_key >= @key AND a.name_key < CONCAT(@key, @last)", // LIKE would need an escape character for wildcards
            "d.value >= @key AND d.value < CONCAT(@key, @last)",
            "name_key, is_later, since",
            new { key, last = char.ConvertFromUtf32(0x10FFFF) }
        );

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
                    (SELECT a.id, a.name_key, 0 AS is_later, a.id AS since FROM account a
                      WHERE {first} AND {ValidId.Is("a.id")} AND {IsOpen("a.id")} ORDER BY a.name_key, a.id LIMIT {MaxFound})
                    UNION ALL SELECT d.subject_id, SUBSTRING_INDEX(d.value, '/', 1), 1, d.id FROM decision d
                      WHERE d.property = '{DecisionProperty.Name}' AND ({later}) AND {ValidId.Is("d.id")} AND {IsOpen("d.subject_id")}
                    ORDER BY {order} LIMIT {MaxFound}
                    """,
                    values
                )
                .Select(row => (Ids.Of(row.Account), row.Key))
                .Distinct(),
        ];
}
