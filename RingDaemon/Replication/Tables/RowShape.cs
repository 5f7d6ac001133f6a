namespace Connect.RingDaemon.Replication.Tables;

/// <summary>A row cannot be copied, because its values do not match the columns of the table that is to take it.</summary>
public sealed class RowShapeException(string message) : FormatException(message);

/// <summary>The columns of one table in digests and copies.</summary>
public sealed record RowShape(string Table, IReadOnlyList<RowColumn> Columns)
{
    /// <summary>The table begins with its declared columns, and lacks none but those of later steps.</summary>
    public bool BeginsAsDeclared { get; init; }

    /// <summary>SQL for the digest of a row: SHA-256 over the columns in hexadecimal. This avoids differences between character sets, and
    /// between NULL and an empty text. All releases must compute the same.</summary>
    public string Digest => $"SHA2(CONCAT_WS('#', {string.Join(", ", Columns.Select(column => column.InDigest))}), 256)";

    public static RowShape Of(TableDefinition table) =>
        new(table.Name, [.. table.Columns.Select(column => RowColumn.Of(table, column.Name, column.Type))]) { BeginsAsDeclared = true };

    /// <summary>The columns for the first values of a row. Another node can lack the columns of later steps. It can also send further
    /// values: those of steps that are unknown here.</summary>
    /// <exception cref="RowShapeException">It is not known which value belongs to which column.</exception>
    public IReadOnlyList<RowColumn> For(int values) =>
        (values > Columns.Count ? BeginsAsDeclared : Columns.Skip(values).All(column => column.LaterDefault is not null))
            ? [.. Columns.Take(values)]
            : throw new RowShapeException(
                $"A row of {Table} has {values} values, which do not match its {Columns.Count} columns here "
                    + $"({string.Join(", ", Columns.Select(column => column.Name))}). The table has other columns where the row comes from."
            );
}

/// <param name="Type">Without a length, like <c>varchar</c>.</param>
/// <param name="IsDeclared">A schema step has made it.</param>
/// <param name="LaterDefault">If a step added it to an existing table, its default as SQL; otherwise null.</param>
public sealed record RowColumn(string Name, string Type, bool IsDeclared, string? LaterDefault)
{
    public string Quoted => SqlName.Quoted(Name);

    public bool IsBinary => Type is "binary" or "varbinary" or "blob" or "mediumblob" or "longblob";

    /// <summary>A column of a later step counts only if it has another value than its default. So servers before and after that step have
    /// equal digests.</summary>
    internal string InDigest =>
        LaterDefault is null ? Text : $"IF(CAST({Quoted} AS BINARY) <=> {LaterDefault}, NULL, CONCAT('{Name}=', {Text}))";

    /// <remarks>HEX would round numbers with a fraction, and is slow for the content of files.</remarks>
    private string Text =>
        Type switch
        {
            "mediumblob" => $"COALESCE(SHA2({Quoted}, 256), '-')",
            "decimal" or "float" or "double" => $"COALESCE(HEX(CAST({Quoted} AS CHAR)), '-')",
            _ => $"COALESCE(HEX({Quoted}), '-')",
        };

    internal static RowColumn Of(TableDefinition table, string name, string type)
    {
        var declared = table.Columns.FirstOrDefault(column => column.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        var isLater = declared is not null && table.Columns.Skip(table.FirstColumns).Contains(declared);
        return new(name, type.Split('(', ' ')[0], declared is not null, isLater ? declared!.DefaultSql : null);
    }
}
