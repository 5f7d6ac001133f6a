using System.Data.Common;
using Connect.Node.Settings;
using MySqlConnector;

namespace Connect.Node.Database;

/// <summary>The address of a database server.</summary>
public sealed record ServerAddress(string Host, int Port)
{
    public override string ToString() => $"{HostName.InUrl(Host)}:{Port}";
}

/// <summary>The only code that uses the driver (MySqlConnector, see docs/adr/0001-driver.md). It uses only synchronous calls, on the
/// threads of <see cref="Database"/>.</summary>
internal static class MySqlDriver
{
    private const int AccessDenied = 1045;

    /// <summary>A new session gets the server's global values of these variables, and an administrator may have changed them. With
    /// NO_BACKSLASH_ESCAPES in sql_mode, for example, the server reads other values than the driver sends.</summary>
    private const string SessionDefaults =
        "sql_mode = 'STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION', autocommit = 1, sql_select_limit = 18446744073709551615, "
        + "sql_big_selects = 1, group_concat_max_len = 1048576; SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ WRITE";

    /// <summary>Opens a connection. If the server refuses the password, the account's other passwords are tried, because it may be
    /// changed just now.</summary>
    /// <inheritdoc cref="OpenWith"/>
    public static DbConnection Open(
        ServerAddress server,
        Account account,
        string? schema,
        ServerTls tls,
        int timeoutSeconds,
        string? sessionSql = null
    )
    {
        var first = account.Password;
        try
        {
            return OpenWith(first, server, account, schema, tls, timeoutSeconds, sessionSql);
        }
        catch (DbException e) when (NumberOf(e) == AccessDenied)
        {
            foreach (var password in account.After(refused: first))
            {
                try
                {
                    return OpenWith(password, server, account, schema, tls, timeoutSeconds, sessionSql);
                }
                catch (DbException again) when (NumberOf(again) == AccessDenied)
                {
                    // The next one.
                }
            }
            throw;
        }
    }

    /// <summary>Opens a connection without pooling. The driver's time-outs are whole seconds, at least one.</summary>
    /// <exception cref="DbException">The server refused, or did not answer within <paramref name="timeoutSeconds"/>.</exception>
    private static MySqlConnection OpenWith(
        string password,
        ServerAddress server,
        Account account,
        string? schema,
        ServerTls tls,
        int timeoutSeconds,
        string? sessionSql
    )
    {
        var connection = new MySqlConnection(
            new MySqlConnectionStringBuilder
            {
                Server = server.Host,
                Port = (uint)server.Port,
                UserID = account.User,
                Password = password,
                Database = schema ?? "",
                SslMode =
                    !tls.On ? MySqlSslMode.Disabled
                    : tls.CaFile is null ? MySqlSslMode.Required
                    : MySqlSslMode.VerifyFull,
                SslCa = tls.CaFile ?? "",
                SslCert = tls.Client?.File ?? "",
                SslKey = tls.Client?.KeyFile ?? "",
                AllowPublicKeyRetrieval = !tls.On, // caching_sha2_password without TLS needs the server's public key
                Pooling = false, // Database keeps one connection per thread
                ConnectionTimeout = (uint)timeoutSeconds,
                DefaultCommandTimeout = (uint)timeoutSeconds,
                // A call that times out closes its socket, because a frozen server does not process a request to cancel.
                CancellationTimeout = -1,
                AllowUserVariables = true,
                IgnoreCommandTransaction = true, // transactions are also started with SQL
            }.ConnectionString
        );
        try
        {
            connection.Open();
            // The server goes on waiting for a lock after the client has given up. While a table stays locked, such sessions would pile up.
            using var settings = connection.CreateCommand();
            settings.CommandText =
                $"SET SESSION lock_wait_timeout = {timeoutSeconds}, innodb_lock_wait_timeout = {timeoutSeconds}, {SessionDefaults}"
                + (sessionSql is null ? "" : $"; {sessionSql}");
            settings.ExecuteNonQuery();
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Whether the server answers. This is the cheapest round trip.</summary>
    public static bool Ping(DbConnection connection) => ((MySqlConnection)connection).Ping();

    /// <summary>The number of an error that the server reported; 0 for other failures.</summary>
    public static int NumberOf(Exception e) => e is MySqlException m ? m.Number : 0;
}
