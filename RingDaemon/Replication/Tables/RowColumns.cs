using System.Data.Common;
using Connect.Node.Database;
using Dapper;

namespace Connect.RingDaemon.Replication.Tables;

/// <summary>The columns that digests and copies use: those that the schema steps declare, in a server's order.</summary>
/// <param name="declared">The board's tables.</param>
public sealed class RowColumns(IReadOnlyList<TableDefinition> declared)
{
    private static readonly IReadOnlyList<TableDefinition> OfThisRelease = ExpectedTables.After(BoardSchema.Steps.Count);

    public RowColumns()
        : this(OfThisRelease) { }

    /// <returns>A shape without columns if the table is missing.</returns>
    public RowShape Read(DbConnection connection, string schema, string table) =>
        Read(connection, schema, [table]) is [var shape] ? shape : new(table, []);

    /// <summary>Missing tables are left out.</summary>
    public List<RowShape> Read(DbConnection connection, string schema, IEnumerable<string> tables) =>
        [
            .. connection
                .Query<(string Table, string Name, string Type)>(
                    """
                    SELECT table_name, column_name, data_type FROM information_schema.columns
                    WHERE table_schema = @schema AND table_name IN @tables ORDER BY ordinal_position
                    """,
                    new { schema, tables }
                )
                .GroupBy(column => column.Table, column => (column.Name, column.Type))
                .Join(declared, found => found.Key, table => table.Name, (found, table) => ShapeOf(table, [.. found])),
        ];

    private static RowShape ShapeOf(TableDefinition table, (string Name, string Type)[] found)
    {
        var columns = found.Select(column => RowColumn.Of(table, column.Name, column.Type)).Where(column => column.IsDeclared).ToArray();
        var expected = table.Columns.Take(Math.Max(columns.Length, table.FirstColumns)).Select(column => column.Name);
        return new(table.Name, columns) { BeginsAsDeclared = found.Take(columns.Length).Select(c => c.Name).SequenceEqual(expected) };
    }
}
