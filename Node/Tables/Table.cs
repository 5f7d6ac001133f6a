using Connect.Node.Decisions;

namespace Connect.Node.Tables;

/// <summary>The declaration of a replicated table. Writing, following, export, import, erasure and moving work from it
/// (docs/internals/tables.md). Each table has one instance. All names and all SQL in it are constants, never input.</summary>
public sealed class Table
{
    /// <summary>Values of <see cref="Grants"/>.</summary>
    public const string Always = "TRUE",
        Never = "FALSE";

    private IReadOnlyList<Erasure>? _erasure;

    public required string Name { get; init; }

    /// <summary>The schema step that creates it. Nothing is written before all members have run that step.</summary>
    public required int Step { get; init; }

    /// <summary>The columns after <c>id</c> and <c>node</c>, in the order of the schema.</summary>
    public required IReadOnlyList<Column> Columns { get; init; }

    /// <summary>The columns that are equal in rows which replace each other; empty if no row replaces another. The writer gives a new row
    /// an id after all rows with these values, whatever the clocks say. An index must begin with them.</summary>
    public IReadOnlyList<string> Key { get; init; } = [];

    /// <summary>The column with the account whose data a row is; null if no column names one.</summary>
    public required string? Owner { get; init; }

    /// <summary>Whose audience can read a row.</summary>
    public required Place Place { get; init; }

    /// <summary>How rows appear in exports; null if only their owner gets them, as objects that no import takes.</summary>
    public required Export? Export { get; init; }

    /// <summary>What erasures remove; empty if rows have no content that can be erased. Daemons do this work, so a table with such
    /// content must be one of <see cref="CoreTables.All"/>.</summary>
    public required IReadOnlyList<Erasure> Erasure
    {
        get => _erasure ??= [.. field.Select(erasure => erasure.For(Columns))];
        init;
    }

    /// <summary>What happens to a row when posts are moved to another topic.</summary>
    public required Move Move { get; init; }

    /// <summary>The short columns that the change feed hands on; null if the board keeps nothing of the table in memory. A followed table
    /// needs the index <c>by_origin (node, id)</c>, and costs every page a little.</summary>
    public required IReadOnlyList<string>? Followed { get; init; }

    /// <summary>An SQL condition: the row <c>x</c> can give somebody access or more readers. A repair that cannot know whether such a row
    /// was deleted asks the operator. Rows that restrict must not match, because they would not count meanwhile. Decisions are
    /// judged by their kinds instead.</summary>
    public string Grants { get; init; } = Always;

    /// <summary>The right to write a row, and the column with what it is needed for, or null for the whole board. Without it, a row with
    /// an author needs <see cref="Right.Contribute"/>, and a row of an account can be written only by that account.</summary>
    public (Right Right, string? Subject)? Needs { get; init; }

    /// <summary>A row changes the content of a post, as an edit does. So it can repeat the words of somebody else.</summary>
    public bool IsPartOfPost => Needs?.Right == Right.EditPost;

    /// <summary>If rows change: the column with the time by which they are followed, instead of <c>id</c>.</summary>
    public string? ChangedAt { get; init; }

    /// <summary>The position of a column in <see cref="Columns"/>.</summary>
    /// <exception cref="ArgumentException">There is no such column.</exception>
    public int IndexOf(string column)
    {
        for (var i = 0; i < Columns.Count; i++)
            if (Columns[i].Name == column)
                return i;
        throw new ArgumentException($"The table {Name} has no column {column}.", nameof(column));
    }

    /// <summary>The name, for SQL.</summary>
    public override string ToString() => Name;
}
