namespace Connect.Node.Ring;

/// <summary>A number of rows in a text that people read.</summary>
public static class RowCount
{
    /// <returns>"1 row", "2 rows" and so on.</returns>
    public static string Text(int count) => count == 1 ? "1 row" : $"{count} rows";
}
