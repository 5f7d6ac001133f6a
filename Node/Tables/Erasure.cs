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

    /// <summary>Releases without this schema step erase only posts and files.</summary>
    private const int FurtherKindsStep = 13;

    /// <summary>If rows do not name their subject: a query for the values of <see cref="Column"/> that belong to
    /// <c>@subjects</c>.</summary>
    public string? Through { get; init; }

    /// <summary>The schema step that all members need before such a subject is erased. Otherwise their rows would differ.</summary>
    public static int StepOf(string kind) => kind is Post or File ? 1 : FurtherKindsStep;
}
