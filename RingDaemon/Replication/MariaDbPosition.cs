using System.Data.Common;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>
/// The only way in which Connect sets <c>gtid_slave_pos</c>. That frees memory which a running <c>MASTER_GTID_WAIT</c> still uses, and the
/// server then crashes or hangs (docs/adr/0009-current-pos.md). Other nodes wait with the account Peer, and can run any release. So a
/// procedure locks this account, and ends its sessions first. The own daemon waits in this way only while it changes its source.
/// </summary>
internal static class MariaDbPosition
{
    /// <summary><c>CALL set_position('1-1-20,2-2-7')</c>.</summary>
    public const string Procedure = "set_position";

    /// <summary>Each attempt to end a session is followed by a pause of 1 ms. Most sessions end at the first.</summary>
    private const int MaxAttempts = 3000;

    /// <summary>Replication must be stopped.</summary>
    public static void Set(DbConnection connection, string schema, string position) =>
        connection.Execute($"CALL `{schema}`.{Procedure}(@position)", new { position });

    /// <summary>Sets the position to what it is, which frees all domains that appliers have left taken. Replication must be
    /// stopped.</summary>
    public static void Renew(DbConnection connection, string schema) =>
        Set(connection, schema, connection.ExecuteScalar<string>("SELECT @@GLOBAL.gtid_slave_pos") ?? "");

    /// <summary>The body of <see cref="Procedure"/>, whose parameter is <c>wanted</c>. It goes on if its caller dies. If the server does,
    /// its next start unlocks the account. It also ends waits of other accounts, like that of an administrator.</summary>
    /// <param name="peer">The name of the account Peer. It must need no escaping.</param>
    public static string Body(string peer)
    {
        var unlock = $"ALTER USER IF EXISTS '{peer}'@'%' ACCOUNT UNLOCK; SET SESSION sql_log_bin = logged;";
        return "DECLARE newest, waiter BIGINT; DECLARE attempts INT DEFAULT 0; DECLARE logged INT DEFAULT @@SESSION.sql_log_bin; "
            + $"DECLARE CONTINUE HANDLER FOR {SessionEnd.NoSuchSession} DO 0; "
            + $"DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN {unlock} RESIGNAL; END; "
            + $"SET SESSION sql_log_bin = 0; ALTER USER IF EXISTS '{peer}'@'%' ACCOUNT LOCK; "
            // Later sessions of the account are logins that the server is about to refuse.
            + "SET newest = (SELECT MAX(p.ID) FROM information_schema.PROCESSLIST p); "
            + "REPEAT SET attempts = attempts + 1, waiter = (SELECT MIN(p.ID) FROM information_schema.PROCESSLIST p "
            + $"WHERE p.USER = '{peer}' AND p.ID <= newest OR p.STATE LIKE '%MASTER_GTID_WAIT%'); "
            + $"IF attempts > {MaxAttempts} THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'A wait for a GTID does not end'; END IF; "
            + "IF waiter IS NOT NULL THEN KILL waiter; DO SLEEP(0.001); END IF; UNTIL waiter IS NULL END REPEAT; "
            + $"SET GLOBAL gtid_slave_pos = wanted; {unlock}";
    }
}
