using System.Data.Common;
using Connect.Node.Database;
using Dapper;

namespace Connect.RingDaemon.Replication.Tables;

/// <summary>Reads the definitions of the board's tables from a server.</summary>
public static class TableReader
{
    /// <summary>Returns the table and the name of each trigger in the board's schema.</summary>
    public const string TriggerProcedure = "list_triggers";

    /// <summary>The errors after somebody has removed it: no such procedure, no right to call it.</summary>
    private const int NoProcedure = 1305,
        NoRightToCall = 1370;

    private static readonly string[] Names = [.. BoardSchema.Tables, .. BoardSchema.Changing];

    /// <summary>The last schema step that the server has run. A server that an old version started has no such view.</summary>
    public static int SchemaStep(DbConnection connection, string schema) =>
        connection.ExecuteScalar<long>(
            "SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = @schema AND TABLE_NAME = @view",
            new { schema, view = BoardSchema.StepView }
        ) == 0
            ? 1
            : connection.ExecuteScalar<int>($"SELECT step FROM `{schema}`.{BoardSchema.StepView}");

    /// <summary>Numbers that change with each statement that can change a definition or remove logs, also one that was replicated. It takes
    /// a quarter of the time of <see cref="Read"/>: 0.7 ms instead of 3 ms on MariaDB, and 1 ms instead of 10 ms on MySQL.</summary>
    /// <remarks>Servers count a statement when it begins. <c>Opened_table_definitions</c> rises when the new definition is used.</remarks>
    public static string Changes(DbConnection connection) =>
        string.Join(
            ' ',
            connection
                .Query<(string, long Count)>(
                    """
                    SHOW GLOBAL STATUS WHERE Variable_name IN (
                      'Com_alter_table', 'Com_create_index', 'Com_create_table', 'Com_create_view', 'Com_drop_db', 'Com_drop_index',
                      'Com_drop_table', 'Com_rename_table', 'Com_create_trigger', 'Com_drop_trigger', 'Opened_table_definitions',
                      'Com_reset', 'Com_purge', 'Com_purge_before_date', 'Com_truncate')
                    """
                )
                .Select(row => row.Count)
        );

    /// <summary>Reads the board's tables. If one is missing, also the other tables of the schema, because it may have been
    /// renamed.</summary>
    /// <param name="connection">With the board's schema as its default schema.</param>
    public static IReadOnlyList<TableDefinition> Read(DbConnection connection)
    {
        var tables = Read(connection, Names);
        return tables.Count == Names.Length
            ? tables
            : Read(connection, connection.Query<string>("SHOW FULL TABLES WHERE Table_type = 'BASE TABLE'"));
    }

    /// <summary>InnoDB's ids of the tables with the board's content. An id moves with a renamed table, and is never used again.</summary>
    /// <param name="connection">With the board's schema as its default schema.</param>
    public static Dictionary<string, long> Ids(DbConnection connection)
    {
        var list = IsMariaDb(connection) ? "INNODB_SYS_TABLES" : "INNODB_TABLES";
        return connection
            .Query<(string Name, long Id)>(
                $"SELECT NAME, TABLE_ID FROM information_schema.{list} WHERE NAME IN @names",
                new { names = BoardSchema.Tables.Select(table => $"{connection.Database}/{table}") }
            )
            .Select(table => (Name: table.Name.Split('/')[^1], table.Id))
            .Where(table => BoardSchema.Tables.Contains(table.Name)) // the server ignores the case of names here
            .DistinctBy(table => table.Name)
            .ToDictionary();
    }

    private static bool IsMariaDb(DbConnection connection) => connection.ServerVersion.Contains("MariaDB", StringComparison.Ordinal);

    private static IReadOnlyList<TableDefinition> Read(DbConnection connection, IEnumerable<string> read)
    {
        var names = new { names = read };
        var columns = connection
            .Query<(
                string Table,
                string Name,
                string Type,
                string Nullable,
                string? Default,
                string? Characters,
                string? Collation,
                string Extra
            )>(
                """
                SELECT TABLE_NAME, COLUMN_NAME, COLUMN_TYPE, IS_NULLABLE, COLUMN_DEFAULT, CHARACTER_SET_NAME, COLLATION_NAME, EXTRA
                FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME IN @names
                ORDER BY TABLE_NAME, ORDINAL_POSITION
                """,
                names
            )
            .ToLookup(
                c => c.Table,
                c => new ColumnDefinition(
                    c.Name,
                    ExpectedTables.TypeOf(c.Type),
                    c.Nullable == "YES",
                    DefaultOf(c.Default),
                    c.Characters,
                    c.Collation,
                    c.Extra.Contains("GENERATED", StringComparison.OrdinalIgnoreCase)
                        || c.Extra.Contains("auto_increment", StringComparison.OrdinalIgnoreCase)
                )
            );
        var indexes = connection
            .Query<(string Table, string Index, bool NotUnique, string? Column, long? Prefix)>(
                """
                SELECT TABLE_NAME, INDEX_NAME, NON_UNIQUE, COLUMN_NAME, SUB_PART
                FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME IN @names
                ORDER BY TABLE_NAME, INDEX_NAME, SEQ_IN_INDEX
                """,
                names
            )
            .GroupBy(i => (i.Table, i.Index))
            .ToLookup(
                index => index.Key.Table,
                index => new IndexDefinition(
                    index.Key.Index,
                    string.Join(',', index.Select(i => i.Prefix is null ? i.Column : $"{i.Column}({i.Prefix})")),
                    !index.First().NotUnique
                )
            );
        var constraints = connection
            .Query<(string Table, string Name)>(
                """
                SELECT TABLE_NAME, CONSTRAINT_NAME FROM information_schema.TABLE_CONSTRAINTS
                WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME IN @names AND CONSTRAINT_TYPE IN ('FOREIGN KEY', 'CHECK')
                ORDER BY TABLE_NAME, CONSTRAINT_NAME
                """,
                names
            )
            .ToLookup(c => c.Table, c => c.Name);
        var (triggers, references) = (Triggers(connection), References(connection));
        return
        [
            .. connection
                .Query<(string Name, string? Engine, string Type)>(
                    """
                    SELECT TABLE_NAME, ENGINE, TABLE_TYPE FROM information_schema.TABLES
                    WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME IN @names AND TABLE_TYPE <> 'VIEW' ORDER BY TABLE_NAME
                    """,
                    names
                )
                .Select(table => new TableDefinition(table.Name, [.. columns[table.Name]], [.. indexes[table.Name]])
                {
                    Engine = table.Engine ?? "",
                    IsVersioned = table.Type == "SYSTEM VERSIONED",
                    Constraints = [.. constraints[table.Name]],
                    Triggers = [.. triggers[table.Name]],
                    References = [.. references[table.Name]],
                }),
        ];
    }

    private static ILookup<string, string> Triggers(DbConnection connection)
    {
        List<(string Table, string Name)> found = [];
        try
        {
            found.AddRange(connection.Query<(string, string)>($"CALL {TriggerProcedure}()"));
        }
        catch (DbException e) when (Database.ErrorNumber(e) is NoProcedure or NoRightToCall)
        {
            // The next start of the server creates it.
        }
        return found.ToLookup(t => t.Table, t => t.Name);
    }

    /// <summary>From InnoDB's own list, in which names are <c>schema/name</c>. Other lists would open the tables of all schemas.</summary>
    private static ILookup<string, ForeignKey> References(DbConnection connection)
    {
        var list = IsMariaDb(connection) ? "INNODB_SYS_FOREIGN" : "INNODB_FOREIGN";
        return connection
            .Query<(string Id, string From, string To)>($"SELECT ID, FOR_NAME, REF_NAME FROM information_schema.{list} ORDER BY ID")
            .Select(key => (Name: key.Id.Split('/', 2)[^1], From: key.From.Split('/', 2), To: key.To.Split('/', 2)))
            .Where(key => IsOfBoard(key.To) && !IsOfBoard(key.From))
            .ToLookup(key => key.To[^1], key => new ForeignKey(key.From[0], key.From[^1], key.Name));

        bool IsOfBoard(string[] table) => table[0] == connection.Database && Names.Contains(table[^1]);
    }

    /// <summary>MariaDB writes the default as in SQL, MySQL without quotes.</summary>
    private static string? DefaultOf(string? text)
    {
        if (text is null or "NULL")
            return null;
        return text is ['\'', .. var inner, '\''] ? inner.Replace("''", "'", StringComparison.Ordinal) : text;
    }
}
