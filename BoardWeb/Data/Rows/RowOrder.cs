using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Rows;

/// <summary>
/// The only rule for rows that replace each other, in SQL and in memory: of the rows with one key, the one with the highest valid id
/// (<see cref="ValidId"/>) wins. Columns, aliases and conditions must be constants, never input.
/// </summary>
/// <param name="within">Further columns that are equal in rows which replace each other, besides <see cref="Table.Key"/>.</param>
public sealed class RowOrder(Table table, params string[] within)
{
    public static readonly RowOrder Decisions = new(CoreTables.Decision) { KeyHint = "FORCE INDEX (by_subject) " },
        Participants = new(CoreTables.Participant),
        Grants = new(CoreTables.ApiTokenGrant),
        MailAddresses = new(CoreTables.MailAddress) { ImportsLose = true };

    private readonly string[] _key =
        table.Key.Count > 0
            ? [.. table.Key.Union(within)]
            : throw new ArgumentException($"The table {table} needs a key, or the writer cannot order its rows.", nameof(table));

    public Table Table => table;

    /// <summary>Each row of this board wins over imported ones, whatever time their ids have.</summary>
    public bool ImportsLose { get; init; }

    /// <summary>A row and its copies (<see cref="Uuid7.WithTimeOf"/>) do not replace each other.</summary>
    public bool KeepsCopies { get; init; }

    /// <summary>For <see cref="IsLatest"/>. Without it, MySQL can read all decisions of a property for each row.</summary>
    private string KeyHint { get; init; } = "";

    /// <summary>True if a row with the first id replaces one with the other. The empty id stands for no row.</summary>
    public static bool IsAfter(Guid id, Guid other) => id > other;

    /// <summary>The row that wins; the default if there are none.</summary>
    public static T? Latest<T>(IEnumerable<T> rows, Func<T, Guid> id) => LatestFirst(rows, id).FirstOrDefault();

    public static IEnumerable<T> LatestFirst<T>(IEnumerable<T> rows, Func<T, Guid> id) => rows.OrderByDescending(id);

    /// <summary>As <see cref="IsAfter(Guid, Guid)"/>, for two columns.</summary>
    public static string IsAfter(string id, string other) => $"{id} > {other}";

    /// <summary>An aggregate: the id of the row that wins in a group. The query must leave out invalid ids.</summary>
    public static string Latest(string id) => $"MAX({id})";

    /// <summary>A term for <c>ORDER BY</c>. The query must leave out invalid ids.</summary>
    public static string LatestFirst(string id) => $"{id} DESC";

    /// <summary>A condition: no row has replaced this one. Use it to read many keys.</summary>
    /// <param name="counts">Gets an alias, and returns a condition for the rows that take part; null for all.</param>
    public string IsLatest(string row, Func<string, string>? counts = null)
    {
        return $"{Counts(row)} AND NOT EXISTS (SELECT 1 FROM {table} later {KeyHint}"
            + $"WHERE {IsSame("later", row)} AND {IsAfter(Rank("later"), Rank(row))} AND {Counts("later")})";

        string Counts(string alias) => ValidId.Is($"{alias}.id") + (counts is null ? "" : $" AND {counts(alias)}");
    }

    /// <summary>A condition: the rows have the same key.</summary>
    public string IsSame(string row, string other) => string.Join(" AND ", _key.Select(column => $"{row}.{column} = {other}.{column}"));

    /// <summary>A query for values of the latest row that meets a condition. Use it to read one key.</summary>
    /// <param name="hint">For example <c>FORCE INDEX (by_subject)</c>.</param>
    public string OfLatest(string values, string row, string which, string hint = "") =>
        $"SELECT {values} FROM {table} {row} {hint} WHERE {which} AND {ValidId.Is($"{row}.id")} "
        + $"ORDER BY {(ImportsLose ? $"{row}.node = {ImportedRow.Origin}, " : "")}{LatestFirst($"{row}.id")} LIMIT 1";

    private string Rank(string row)
    {
        var id = KeepsCopies ? $"LEFT({row}.id, {sizeof(long)})" : $"{row}.id";
        return ImportsLose ? $"({row}.node <> {ImportedRow.Origin}, {id})" : id;
    }
}
