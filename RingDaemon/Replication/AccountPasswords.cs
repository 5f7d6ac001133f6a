using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>Changes the passwords of the board's accounts on this node's own server. The init file creates a procedure for this, which
/// can change only these accounts. Nothing is written to the binary log.</summary>
public sealed class AccountPasswords(DatabaseSettings settings, Account daemon)
{
    /// <summary>Changes the password of one account: <c>CALL change_password(user, password)</c>.</summary>
    public const string Procedure = "change_password";

    /// <summary>Creates an account of the board again if it is missing, sets its password and gives it its rights: <c>CALL
    /// restore_account(user, password)</c>.</summary>
    public const string RestoreProcedure = "restore_account";

    /// <summary>The same for the daemon's own account. <see cref="DatabaseAccounts.Repair"/> calls it.</summary>
    public const string RestoreDaemonProcedure = "restore_daemon";

    /// <summary>On MariaDB, ends the sessions of other nodes' accounts with a number below this one: <c>CALL end_sessions(number)</c>.
    /// On MySQL the daemon can end them itself.</summary>
    public const string EndSessionsProcedure = "end_sessions";

    /// <summary>Drops the accounts without a name, and returns them as one text: <c>CALL drop_anonymous()</c>.</summary>
    public const string DropAnonymousProcedure = "drop_anonymous";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);

    /// <summary>Drops accounts like <c>''@'127.0.0.1'</c>. The server uses them instead of all accounts of the board.</summary>
    /// <param name="open">A connection of the daemon that is already open, because no new login succeeds.</param>
    /// <param name="cancel">Ends the call.</param>
    /// <returns>The dropped accounts; null if there were none, or if the call failed.</returns>
    public static async Task<string?> DropAnonymousAsync(Database open, CancellationToken cancel)
    {
        try
        {
            return await open.RunAsync(c => c.ExecuteScalar<string?>($"CALL {DropAnonymousProcedure}()"), Deadline, cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return null; // the daemon's own account must be repaired first
        }
    }

    /// <summary>The init file, which sets the passwords at each start of the server.</summary>
    /// <exception cref="DatabaseUnavailableException">The server does not answer.</exception>
    public Task<string> InitFileAsync(CancellationToken cancel) =>
        RunAsync(connection => connection.ExecuteScalar<string?>("SELECT @@GLOBAL.init_file") ?? "", cancel);

    /// <summary>Sets passwords. Doing it again changes nothing. If the account that repairs the daemon's is missing, it is left
    /// out.</summary>
    /// <exception cref="DatabaseUnavailableException">The server does not answer, or refuses. The message contains no password.</exception>
    public Task SetAsync(IReadOnlyList<(string User, string Password)> passwords, CancellationToken cancel) =>
        RunAsync(
            connection =>
            {
                connection.Execute("SET SESSION sql_log_bin = 0");
                foreach (var (user, password) in passwords)
                {
                    try
                    {
                        Set(connection, Procedure, user, password);
                    }
                    catch (DatabaseUnavailableException) when (user == DatabaseAccounts.RepairOf(daemon).User)
                    {
                        // LoginCheck tries to repair it later.
                    }
                }
                return true;
            },
            cancel
        );

    /// <summary>Repairs an account that somebody deleted, locked or changed.</summary>
    /// <exception cref="DatabaseUnavailableException">The server does not answer, or refuses. The message contains no password.</exception>
    public Task RestoreAsync(Account account, CancellationToken cancel)
    {
        var (login, procedure) =
            account.User == daemon.User ? (DatabaseAccounts.RepairOf(daemon), RestoreDaemonProcedure) : (daemon, RestoreProcedure);
        return RunAsync(
            connection =>
            {
                Set(connection, procedure, account.User, account.Password);
                return true;
            },
            cancel,
            login
        );
    }

    /// <summary>Empties MySQL's cache of accepted passwords. A login that is in progress while its password changes puts the old one into
    /// this cache, and the server then accepts it until somebody logs in with the new one. MariaDB has no such cache.</summary>
    /// <exception cref="DatabaseUnavailableException">The server does not answer.</exception>
    public Task ForgetLoginsAsync(CancellationToken cancel) =>
        settings.Engine == Engine.MySQL ? RunAsync(connection => connection.Execute("FLUSH LOCAL PRIVILEGES"), cancel) : Task.CompletedTask;

    /// <summary>The number of a new session. Later ones have higher numbers.</summary>
    /// <exception cref="DatabaseUnavailableException">The server does not answer.</exception>
    public Task<long> SessionAsync(CancellationToken cancel) =>
        RunAsync(connection => connection.ExecuteScalar<long>("SELECT CONNECTION_ID()"), cancel);

    /// <summary>Ends the sessions that other nodes have opened, if their number is below <paramref name="first"/>.</summary>
    /// <param name="first">The first session that stays.</param>
    /// <param name="accounts">The accounts that other nodes use.</param>
    /// <param name="cancel">Ends the call.</param>
    /// <exception cref="DatabaseUnavailableException">The server does not answer.</exception>
    /// <exception cref="DbException">The procedure is missing.</exception>
    public Task EndSessionsAsync(long first, IReadOnlyList<Account> accounts, CancellationToken cancel) =>
        RunAsync(
            connection =>
            {
                if (settings.Engine == Engine.MariaDB)
                    connection.Execute($"CALL `{settings.Schema}`.{EndSessionsProcedure}(@first)", new { first });
                else
                    SessionEnd.EndAll(connection, (id, user, _) => id < first && accounts.Any(a => a.User == user));
                return true;
            },
            cancel
        );

    private void Set(DbConnection connection, string procedure, string user, string password)
    {
        try
        {
            connection.Execute($"CALL `{settings.Schema}`.{procedure}(@user, @password)", new { user, password });
        }
        catch (DbException e)
        {
            // The error may quote the statement. Do not keep it as the inner exception either.
            throw new DatabaseUnavailableException(
                $"the password of {user} cannot be changed: {e.Message.Replace(password, "***", StringComparison.Ordinal)}. "
                    + "If somebody deleted this account, restart the database server: that creates it again"
            );
        }
    }

    /// <summary>A connection of its own, because the binary log is off in this session.</summary>
    private async Task<T> RunAsync<T>(Func<DbConnection, T> work, CancellationToken cancel, Account? account = null)
    {
        using var server = new Database(
            new(settings.LocalHost, settings.Port),
            account ?? daemon,
            schema: null,
            settings.ServerTls(),
            maxThreads: 1,
            driverSeconds: 5
        );
        return await server.RunAsync(work, Deadline, cancel);
    }
}
