using System.Data.Common;
using System.Text;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>Shows whether accounts, passwords or rights of a server have changed. The daemon has no right to read them.</summary>
public static class AccountChecksum
{
    public const string Procedure = "checksum_accounts";

    /// <summary>A text that is different after each change.</summary>
    /// <param name="connection">Of the daemon, with the board's schema as its default schema.</param>
    /// <exception cref="DbException">The daemon has lost its rights.</exception>
    public static string Read(DbConnection connection)
    {
        var text = new StringBuilder();
        using var rows = connection.ExecuteReader($"CALL {Procedure}()");
        do
        {
            while (rows.Read())
                text.Append(rows[1]).Append(' ');
        } while (rows.NextResult());
        return text.ToString();
    }

    /// <summary>The body of <see cref="Procedure"/>. Direct changes of these tables take effect only with FLUSH PRIVILEGES.</summary>
    internal static string Body(Engine engine) =>
        $"CHECKSUM TABLE {(engine == Engine.MySQL ? "mysql.user, mysql.global_grants" : "mysql.global_priv")}, "
        + "mysql.db, mysql.tables_priv, mysql.procs_priv; SHOW GLOBAL STATUS LIKE 'Com_flush';";
}
