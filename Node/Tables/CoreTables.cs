namespace Connect.Node.Tables;

/// <summary>The tables of the board's core, and those that daemons must know. Features declare others in their own folders. The schema
/// steps explain the columns.</summary>
public static partial class CoreTables
{
    /// <summary>The longest text of a post, and the longest document, in UTF-8. 32 KiB.</summary>
    public const int MaxBody = 32 << 10;

    /// <summary>The longest edit of a drawing, in characters.</summary>
    public const int MaxDrawingEdit = 16_000;

    /// <summary>SHA-256.</summary>
    private const int HashBytes = 32;

    /// <summary>All fields of this class, by name.</summary>
    public static IReadOnlyList<Table> All =>
        field ??= [
            .. typeof(CoreTables).GetFields().Select(f => f.GetValue(null)).OfType<Table>().OrderBy(t => t.Name, StringComparer.Ordinal),
        ];
}
