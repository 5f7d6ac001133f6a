using System.Globalization;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Writes;

/// <summary>A row to insert. The writer adds the origin (<c>node</c>). Its values are fixed at its creation: <c>with</c> does not change
/// them.</summary>
public record NewRow
{
    /// <param name="values">One for each of <see cref="Table.Columns"/>. Ids can be given as <see cref="Guid"/>.</param>
    public NewRow(Guid id, Table table, object?[] values)
    {
        if (values.Length != table.Columns.Count)
            throw new ArgumentException($"A row of {table} needs {table.Columns.Count} values, not {values.Length}.", nameof(values));
        (Id, Table, Values) = (id, table, Array.ConvertAll(values, value => value is Guid other ? Ids.Bytes(other) : value));
    }

    /// <summary>Created by the writer, so that the ids of a node increase in the order of their commits.</summary>
    public Guid Id { get; }

    public Table Table { get; }

    /// <summary>The values as the database has them: ids are 16 bytes.</summary>
    public object?[] Values { get; }

    /// <summary>The row has its original id and may already exist.</summary>
    public bool IsImported => this is ImportedRow;

    /// <summary>The schema step that all members need before the row is written.</summary>
    public int SchemaStep =>
        Table == CoreTables.Decision && DecisionKinds.Of((string)this["property"]!) is { } kind ? kind.Step : Table.Step;

    /// <summary>The size in the network packet at most, in bytes. A character has up to three, and escaping can double bytes.</summary>
    public int Size => 100 + Values.Sum(v => 20 + (3 * (v as string)?.Length ?? 2 * (v as byte[])?.Length ?? 0));

    /// <summary>One of <see cref="Values"/>, or <c>id</c>.</summary>
    public object? this[string column] => column == "id" ? Ids.Bytes(Id) : Values[Table.IndexOf(column)];

    public Guid IdIn(string column) => Ids.Of((byte[])this[column]!);

    public bool Is(string flag) => Convert.ToBoolean(this[flag], CultureInfo.InvariantCulture);

    /// <summary>A row with the same id, and another value in one column.</summary>
    public NewRow With(string column, object? value) =>
        new(Id, Table, [.. Table.Columns.Select(c => c.Name == column ? value : this[c.Name])]);
}
