using Connect.Node.Database;

namespace Connect.BoardWeb.Data;

/// <summary>
/// A mark in the last four bytes of an id. It says something about a row for which the table has no column
/// (docs/adr/0035). A marked id keeps its order and 30 random bits.
/// </summary>
public static class IdMarks
{
    private const byte DerivedMark = IdTag.Derived;

    private const int MarkAt = 15;

    private static ReadOnlySpan<byte> Tag => IdTag.Bytes;

    /// <param name="mark">0 to 254.</param>
    public static Guid With(Guid id, byte mark) => Ids.Of([.. Ids.Bytes(id).AsSpan(0, MarkAt - Tag.Length), .. Tag, mark]);

    /// <summary>Null if the id has no mark.</summary>
    public static byte? Of(Guid id) => IdTag.MarkOf(Ids.Bytes(id));

    /// <summary>The id for a row that nobody has decided. It repeats what follows from other rows, for SQL.</summary>
    public static Guid Derived(Guid id) => With(id, DerivedMark);

    public static bool IsDerived(Guid id) => Of(id) == DerivedMark;

    /// <summary><see cref="IsDerived(Guid)"/> in SQL.</summary>
    /// <param name="column">A constant, never input.</param>
    public static string IsDerived(string column) => Has(column, DerivedMark);

    /// <summary>An SQL condition: the id in this column has the mark.</summary>
    public static string Has(string column, byte mark) => $"(RIGHT({column}, 4) = X'{Convert.ToHexString(Tag)}{mark:X2}')";
}
