namespace Connect.Node.Tables;

/// <summary>Content that leaves the rows of a table when a decision erases a subject (docs/adr/0024).</summary>
/// <param name="Of">The kind of subject, which is the value of the decision: one of the constants of this type.</param>
/// <param name="Column">An indexed column with the id of the subject, or with a result of <see cref="Through"/>.</param>
/// <param name="Leaves">The columns with content, each with the SQL expression that replaces it in the row <c>x</c>.</param>
public sealed record Erasure(string Of, string Column, params (string Column, string Value)[] Leaves)
{
    /// <summary>The property of a decision to erase.</summary>
    public const string Property = "erased";

    /// <summary>The subject is a post; a file; the topic of a drawing; any revision of a document, whose key stays erased.</summary>
    public const string Post = "post",
        File = "file",
        Drawing = "drawing",
        Document = "document";

    /// <summary>The subject is an account that is closed; a decision on a title, whose topic loses all earlier ones.</summary>
    public const string Account = "account",
        Title = "title";

    /// <summary>What remains of an erased title.</summary>
    public const string NoTitle = "…";

    /// <summary>If rows do not name their subject: a query for the values of <see cref="Column"/> that belong to
    /// <c>@subjects</c>.</summary>
    public string? Through { get; init; }

    /// <summary><see cref="Through"/> reads many rows even for few subjects. So daemons run it once, for all erased subjects.</summary>
    public bool Scans { get; init; }

    /// <summary>The schema step that all members need before such a subject is erased. Otherwise their rows would differ.</summary>
    public static int StepOf(string kind) =>
        kind switch
        {
            Post or File => 1,
            Account or Title => 15,
            _ => 13,
        };

    /// <summary>What a table loses: what it declares, and its private rows when their account is closed. These rows stay, because a repair
    /// would bring them back. They become their own owners, and have no content.</summary>
    public static IEnumerable<Erasure> In(Table table) =>
        table is { Owner: "account_id" and var owner, Place.Kind: PlaceKind.Owner or PlaceKind.Internal }
            ? [.. table.Erasure, new(Account, owner, [.. table.Columns.Select(column => (column.Name, Emptied(column)))])]
            : table.Erasure;

    private static string Emptied(Column column) =>
        column.Type switch
        {
            ColumnType.Id => "x.id",
            ColumnType.Flag or ColumnType.Number => "0",
            _ => "''",
        };
}
