using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication.Tables;

namespace Connect.RingDaemon.Replication;

/// <summary>The SQL that a server runs at every start (init_file): the schema, and the accounts with their exact rights. It is not written
/// to the binary log and changes nothing that is already right. On a data folder copied from another node, it restores this node's
/// passwords.</summary>
public static class ServerSetup
{
    /// <summary>One statement per line, as an init file requires. It contains passwords, so write it with <see
    /// cref="SecretFile"/>.</summary>
    /// <param name="certificates">The shared accounts need a certificate of the server's authority after each start and each repair, until
    /// the daemon chooses another rule (<see cref="AllowedAddresses"/>).</param>
    public static string InitSql(Engine engine, string schema, DatabaseAccounts accounts, bool certificates = false) =>
        string.Join('\n', Statements(engine, schema, accounts, certificates).Select(statement => statement + ";")) + "\n";

    private static IEnumerable<string> Statements(Engine engine, string schema, DatabaseAccounts accounts, bool certificates)
    {
        var certified = certificates ? accounts.Shared : [];
        if (!IsPlainName(schema))
            throw new SettingsException($"The schema '{schema}' must be 1 to 64 of a-z, 0-9 and '_'.");
        yield return "SET SESSION sql_log_bin = 0";
        foreach (var statement in DropEmptyTest(engine, schema))
            yield return statement;
        yield return $"CREATE DATABASE IF NOT EXISTS `{schema}` CHARACTER SET utf8mb4 COLLATE utf8mb4_bin";
        yield return $"USE `{schema}`";
        foreach (var statement in BoardSchema.Statements)
            yield return statement;
        foreach (var statement in LockDown(engine, accounts))
            yield return statement;
        if (engine == Engine.MariaDB)
            yield return $"CREATE OR REPLACE DEFINER='root'@'localhost' PROCEDURE `{schema}`.{MariaDbDialect.LogListProcedure}() "
                + "SQL SECURITY DEFINER SHOW BINARY LOGS";
        foreach (
            var statement in PasswordChanges(engine, schema, accounts)
                .Concat(Restoring(engine, schema, accounts, certified))
                .Concat(DropOfAnonymous(engine, schema))
                .Concat(EndOfSessions(engine, schema, accounts))
                .Concat(EndOfForeignChange(engine, schema))
                .Concat(ChangeOfPosition(engine, schema, accounts))
                .Concat(ListOfTriggers(engine, schema))
                .Concat(Procedure(engine, $"`{schema}`.{BufferPoolSize.Procedure}", "wanted BIGINT UNSIGNED", BufferPoolSize.Body))
                .Concat(Procedure(engine, $"`{schema}`.{AccountChecksum.Procedure}", "", AccountChecksum.Body(engine)))
                .Concat(Procedure(engine, $"`{schema}`.{RemovedRows.Procedure}", "wanted VARCHAR(64)", RemovedRows.Body))
                .Concat(Procedure(engine, $"`{schema}`.{RowDeletion.Procedure}", RowDeletion.Parameters, RowDeletion.Body))
                .Concat(Procedure(engine, $"`{schema}`.{ReplicationTables.Procedure}", "", ReplicationTables.Body(engine)))
                .Concat(
                    Procedure(engine, $"`{schema}`.{AllowedAddresses.Procedure}", "addresses TEXT", AllowedAddresses.Body(accounts.Shared))
                )
        )
            yield return statement;
        foreach (var (account, grants) in Grants(engine, schema, accounts))
        {
            var user = $"'{Plain(account.User)}'@'%'";
            var password =
                engine == Engine.MySQL
                    ? $"IDENTIFIED WITH caching_sha2_password BY '{Plain(account.Password)}'"
                    : $"IDENTIFIED BY '{Plain(account.Password)}'";
            var require = certified.Contains(account) ? "REQUIRE X509 " : "";
            yield return $"CREATE USER IF NOT EXISTS {user} {password}";
            yield return $"ALTER USER {user} {password} {require}{NoLimits(engine)} ACCOUNT UNLOCK";
            // Remove rights that an older version or a donor has granted.
            yield return $"REVOKE ALL PRIVILEGES, GRANT OPTION FROM {user}";
            foreach (var grant in grants)
                yield return $"GRANT {grant} TO {user}";
        }
        var daemon = $"'{Plain(accounts.Daemon.User)}'@'%'";
        // A server stops at the first statement that fails. So this number proves that all steps were run.
        yield return $"CREATE OR REPLACE DEFINER={daemon} SQL SECURITY INVOKER VIEW {BoardSchema.StepView} "
            + $"AS SELECT {BoardSchema.Steps.Count} AS step";
    }

    /// <summary>The daemon cannot change accounts, but it can call a procedure that changes the passwords of the board's accounts (<see
    /// cref="AccountPasswords"/>). It also drops accounts with the same name and another host, because the server prefers them.</summary>
    private static IEnumerable<string> PasswordChanges(Engine engine, string schema, DatabaseAccounts accounts)
    {
        var users = Names(accounts.All);
        var identified = engine == Engine.MySQL ? "IDENTIFIED WITH caching_sha2_password BY" : "IDENTIFIED BY";
        return Procedure(
            engine,
            $"`{schema}`.{AccountPasswords.Procedure}",
            "account VARCHAR(32), password VARCHAR(64)",
            $"IF account NOT IN ({users}) OR password NOT REGEXP '^[A-Za-z0-9_]+$' THEN "
                + "SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'This account or password is not allowed here'; END IF; "
                + "SET @others = (SELECT GROUP_CONCAT(QUOTE(u.User), '@', QUOTE(u.Host)) FROM mysql.user u "
                + "WHERE u.User = account AND u.Host <> '%'); "
                + "IF @others IS NOT NULL THEN SET @others = CONCAT('DROP USER ', @others); "
                + "PREPARE drop_others FROM @others; EXECUTE drop_others; DEALLOCATE PREPARE drop_others; END IF; "
                + $"SET @change_password = CONCAT('ALTER USER ''', account, '''@''%'' {identified} ''', password, ''' ACCOUNT UNLOCK'); "
                + "PREPARE change_password FROM @change_password; SET @change_password = NULL; "
                + "EXECUTE change_password; DEALLOCATE PREPARE change_password;"
        );
    }

    /// <summary>An administrator may delete an account, or take its rights away, and that is replicated to all nodes. So each daemon can
    /// call a procedure that creates the board's other accounts again, with the rights below. <see cref="DatabaseAccounts.Repair"/> can do
    /// the same for the daemon's account. There are two procedures, because MariaDB does not allow one to grant access to itself.</summary>
    private static IEnumerable<string> Restoring(Engine engine, string schema, DatabaseAccounts accounts, IReadOnlyList<Account> certified)
    {
        var grants = Grants(engine, schema, accounts).ToLookup(g => g.Account == accounts.Daemon);
        return Restoring(engine, schema, AccountPasswords.RestoreProcedure, grants[false], certified)
            .Concat(Restoring(engine, schema, AccountPasswords.RestoreDaemonProcedure, grants[true], certified));
    }

    /// <remarks>The account needs a password from the start, because a password policy also refuses the missing one of a locked
    /// account. The next statement replaces it.</remarks>
    private static IEnumerable<string> Restoring(
        Engine engine,
        string schema,
        string procedure,
        IEnumerable<(Account Account, string[] Grants)> accounts,
        IReadOnlyList<Account> certified
    )
    {
        var users = accounts
            .Select(a => (Name: Plain(a.Account.User), a.Grants, Require: certified.Contains(a.Account) ? "X509" : "NONE"))
            .ToArray();
        var create = users.Select(user =>
            $"IF account = '{user.Name}' THEN "
            + $"CREATE USER IF NOT EXISTS '{user.Name}'@'%' IDENTIFIED BY 'Aa1_replaced' ACCOUNT LOCK; "
            + $"ALTER USER '{user.Name}'@'%' REQUIRE {user.Require} {NoLimits(engine)}; END IF; "
        );
        var grant = users.Select(user =>
            $"IF account = '{user.Name}' THEN " + string.Concat(user.Grants.Select(g => $"GRANT {g} TO '{user.Name}'@'%'; ")) + "END IF; "
        );
        return Procedure(
            engine,
            $"`{schema}`.{procedure}",
            "account VARCHAR(32), password VARCHAR(64)",
            $"IF account NOT IN ({string.Join(", ", users.Select(user => $"'{user.Name}'"))}) THEN "
                + "SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'This account is not allowed here'; END IF; "
                + $"SET SESSION sql_log_bin = 0; {string.Concat(create)}"
                + $"CALL `{schema}`.{AccountPasswords.Procedure}(account, password); {string.Concat(grant)}"
        );
    }

    /// <summary>The session is used for other work afterwards, so it gets its binary log back, also after an error.</summary>
    private static IEnumerable<string> DropOfAnonymous(Engine engine, string schema) =>
        Procedure(
            engine,
            $"`{schema}`.{AccountPasswords.DropAnonymousProcedure}",
            "",
            "DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN SET SESSION sql_log_bin = 1; RESIGNAL; END; "
                + "SET @anonymous = (SELECT GROUP_CONCAT(QUOTE(u.User), '@', QUOTE(u.Host)) FROM mysql.user u WHERE u.User = ''); "
                + "IF @anonymous IS NOT NULL THEN SET SESSION sql_log_bin = 0; SET @drop = CONCAT('DROP USER ', @anonymous); "
                + "PREPARE drop_them FROM @drop; EXECUTE drop_them; DEALLOCATE PREPARE drop_them; SET SESSION sql_log_bin = 1; END IF; "
                + "SELECT CAST(@anonymous AS CHAR);"
        );

    /// <summary>A part of ALTER USER. A limit would be replicated, and stop the board on all nodes.</summary>
    private static string NoLimits(Engine engine) =>
        "WITH MAX_QUERIES_PER_HOUR 0 MAX_UPDATES_PER_HOUR 0 MAX_CONNECTIONS_PER_HOUR 0 MAX_USER_CONNECTIONS 0"
        + (engine == Engine.MariaDB ? " MAX_STATEMENT_TIME 0" : "");

    /// <summary>Only an account that may create triggers can see them.</summary>
    private static IEnumerable<string> ListOfTriggers(Engine engine, string schema) =>
        Procedure(
            engine,
            $"`{schema}`.{TableReader.TriggerProcedure}",
            "",
            $"SELECT EVENT_OBJECT_TABLE, TRIGGER_NAME FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA = '{schema}' ORDER BY 2;"
        );

    /// <summary>On MariaDB the daemon cannot end sessions of other accounts, but it can call a procedure that ends those of other nodes'
    /// accounts (<see cref="AccountPasswords"/>).</summary>
    private static IEnumerable<string> EndOfSessions(Engine engine, string schema, DatabaseAccounts accounts)
    {
        if (engine != Engine.MariaDB)
            return [];
        var users = Names(accounts.Shared);
        return Procedure(
            engine,
            $"`{schema}`.{AccountPasswords.EndSessionsProcedure}",
            "first BIGINT",
            $"DECLARE old BIGINT DEFAULT 0; DECLARE CONTINUE HANDLER FOR {SessionEnd.NoSuchSession} DO 0; "
                + "REPEAT SET old = (SELECT MIN(p.ID) FROM information_schema.PROCESSLIST p "
                + $"WHERE p.ID > old AND p.ID < first AND p.USER IN ({users})); "
                + "IF old IS NOT NULL THEN KILL old; END IF; UNTIL old IS NULL END REPEAT;"
        );
    }

    private static IEnumerable<string> EndOfForeignChange(Engine engine, string schema) =>
        engine != Engine.MariaDB
            ? []
            : Procedure(
                engine,
                $"`{schema}`.{MariaDbDialect.EndForeignChangeProcedure}",
                "",
                $"DECLARE applier BIGINT; DECLARE CONTINUE HANDLER FOR {SessionEnd.NoSuchSession} DO 0; "
                    + "SET applier = (SELECT MIN(p.ID) FROM information_schema.PROCESSLIST p "
                    + $"WHERE p.USER = 'system user' AND p.DB <> '{schema}' AND p.STATE LIKE '%rows_log_event%'); "
                    + "IF applier IS NOT NULL THEN KILL applier; END IF;"
            );

    private static IEnumerable<string> ChangeOfPosition(Engine engine, string schema, DatabaseAccounts accounts)
    {
        var body = MariaDbPosition.Body(Plain(accounts.Peer.User));
        return engine == Engine.MariaDB ? Procedure(engine, $"`{schema}`.{MariaDbPosition.Procedure}", "wanted TEXT", body) : [];
    }

    /// <summary>A procedure that runs with all rights. Only the daemon's accounts can call it.</summary>
    private static IEnumerable<string> Procedure(Engine engine, string name, string parameters, string body)
    {
        yield return $"DROP PROCEDURE IF EXISTS {name}";
        var create = $"CREATE DEFINER='root'@'localhost' PROCEDURE {name}({parameters}) SQL SECURITY DEFINER BEGIN {body} END";
        // In an init file, MySQL ends a statement at each semicolon, and MariaDB only at the end of a line.
        yield return engine == Engine.MySQL ? $"DELIMITER $$\n{create} $$\nDELIMITER " : create;
    }

    /// <summary>MariaDB may be installed with an empty schema <c>test</c>, which would count as foreign data. It is dropped only at the
    /// server's first start. Later an operator may have created it on all nodes, and a node that drops it cannot apply writes to
    /// it.</summary>
    private static IEnumerable<string> DropEmptyTest(Engine engine, string schema)
    {
        if (engine != Engine.MariaDB)
            yield break;
        yield return "SET @first = (SELECT IF(COUNT(*) = 0, 'DROP DATABASE IF EXISTS test', 'DO 0') FROM information_schema.TABLES "
            + $"WHERE TABLE_SCHEMA IN ('{schema}', 'test'))";
        yield return "EXECUTE IMMEDIATE @first";
    }

    /// <summary>Removes accounts that have no password or hide the board's, and allows the superuser only from this machine.</summary>
    private static IEnumerable<string> LockDown(Engine engine, DatabaseAccounts accounts)
    {
        var unwanted = $"User='' OR (User='root' AND Host<>'localhost') OR (User IN ({Names(accounts.All)}) AND Host<>'%')";
        if (engine == Engine.MariaDB)
        {
            yield return $"DELETE FROM mysql.global_priv WHERE {unwanted}";
            yield return "DELETE FROM mysql.db WHERE User=''";
            yield return "FLUSH PRIVILEGES";
            yield return "CREATE USER IF NOT EXISTS 'root'@'localhost' IDENTIFIED VIA unix_socket";
            yield return "ALTER USER 'root'@'localhost' IDENTIFIED VIA unix_socket";
        }
        else
        {
            yield return $"DELETE FROM mysql.user WHERE {unwanted}";
            yield return "FLUSH PRIVILEGES";
            // MySQL creates this account without a password. Without the plugin it stays locked.
            yield return "SET @plugin = (SELECT COUNT(*) FROM information_schema.PLUGINS WHERE PLUGIN_NAME = 'auth_socket')";
            yield return "SET @root = IF(@plugin, 'IDENTIFIED WITH auth_socket ACCOUNT UNLOCK', 'ACCOUNT LOCK')";
            yield return "SET @statement = CONCAT('ALTER USER IF EXISTS ''root''@''localhost'' ', @root)";
            yield return "PREPARE root FROM @statement";
            yield return "EXECUTE root";
            yield return "DEALLOCATE PREPARE root";
        }
    }

    /// <summary>The rights of each account.
    /// <list type="bullet">
    /// <item>Board: reads and inserts the board's rows. It can change and delete only in <see cref="BoardSchema.Changing"/>.</item>
    /// <item>Daemon: controls this server's replication. It reads and inserts the board's rows, and changes rows for <c>repair --trust</c>
    /// and for erased posts. It deletes them only through procedures. PROCESS and mysql.innodb_table_stats show unlogged changes.
    /// On MySQL, CONNECTION_ADMIN and SYSTEM_USER kill a blocked applier (see MySqlReplication). It can write while read_only is on. It
    /// cannot create or change accounts.</item>
    /// <item>Repair: calls the procedure that repairs the daemon's account.</item>
    /// <item>Replication: reads the binary log.</item>
    /// <item>Peer: reads only the ids of the board's rows, to confirm copies of posts. Positions and waits need no right. On MariaDB a
    /// procedure lists the binary logs.</item>
    /// <item>Seed: BACKUP_ADMIN for MySQL's clone. On MariaDB it reads the board and, like a clone, all other schemas except the
    /// system's.</item>
    /// </list>
    /// On MariaDB a new node's daemon also creates and fills the donor's foreign tables (<see cref="ForeignTables"/>). It cannot change or
    /// delete their rows.</summary>
    private static IEnumerable<(Account Account, string[] Grants)> Grants(Engine engine, string schema, DatabaseAccounts accounts)
    {
        var board = $"ON `{schema}`.*";
        string[] listLogs = engine == Engine.MariaDB ? [Execute(MariaDbDialect.LogListProcedure)] : [];
        string[] procedures =
        [
            Execute(AccountPasswords.Procedure),
            Execute(AccountPasswords.RestoreProcedure),
            Execute(AccountPasswords.DropAnonymousProcedure),
            Execute(TableReader.TriggerProcedure),
            Execute(BufferPoolSize.Procedure),
            Execute(AccountChecksum.Procedure),
            Execute(ReplicationTables.Procedure),
            Execute(AllowedAddresses.Procedure),
            Execute(RemovedRows.Procedure),
            Execute(RowDeletion.Procedure),
        ];
        yield return (
            accounts.Board,
            [$"SELECT, INSERT {board}", .. BoardSchema.Changing.Select(table => $"UPDATE, DELETE ON `{schema}`.{table}")]
        );
        yield return (
            accounts.Daemon,
            engine == Engine.MySQL
                ?
                [
                    $"SELECT, INSERT, UPDATE {board}",
                    "SELECT ON mysql.innodb_table_stats",
                    "SELECT ON performance_schema.replication_applier_status_by_worker",
                    "RELOAD, PROCESS, SHOW DATABASES, REPLICATION CLIENT, REPLICATION SLAVE, XA_RECOVER_ADMIN ON *.*",
                    "BINLOG_ADMIN, REPLICATION_SLAVE_ADMIN, CONNECTION_ADMIN, SYSTEM_USER, CLONE_ADMIN, SYSTEM_VARIABLES_ADMIN ON *.*",
                    .. procedures,
                ]
                :
                [
                    $"SELECT, INSERT, UPDATE, CREATE {board}",
                    .. OnOtherSchemas("SELECT, INSERT, CREATE"),
                    "SELECT ON mysql.innodb_table_stats",
                    "RELOAD, PROCESS, SHOW DATABASES, REPLICATION SLAVE ADMIN, REPLICATION MASTER ADMIN, REPLICA MONITOR ON *.*",
                    "BINLOG MONITOR, BINLOG ADMIN, READ_ONLY ADMIN ON *.*",
                    .. listLogs,
                    .. procedures,
                    Execute(AccountPasswords.EndSessionsProcedure),
                    Execute(MariaDbDialect.EndForeignChangeProcedure),
                    Execute(MariaDbPosition.Procedure),
                ]
        );
        yield return (accounts.Repair, [Execute(AccountPasswords.RestoreDaemonProcedure)]);
        yield return (accounts.Replication, ["REPLICATION SLAVE ON *.*"]);
        yield return (accounts.Peer, [.. BoardSchema.Tables.Select(table => $"SELECT (id) ON `{schema}`.`{table}`"), .. listLogs]);
        yield return (accounts.Seed, engine == Engine.MySQL ? ["BACKUP_ADMIN ON *.*"] : [$"SELECT {board}", .. OnOtherSchemas("SELECT")]);

        string Execute(string procedure) => $"EXECUTE ON PROCEDURE `{schema}`.{procedure}";
    }

    /// <summary>Rights on every MariaDB schema except the system's. Only the grant with the most exact schema name applies, so the harmless
    /// right REFERENCES excludes the schemas with accounts and passwords.</summary>
    private static string[] OnOtherSchemas(string rights) => [$"{rights} ON `%`.*", "REFERENCES ON mysql.*", "REFERENCES ON sys.*"];

    private static string Names(IEnumerable<Account> accounts) => string.Join(", ", accounts.Select(a => $"'{Plain(a.User)}'"));

    /// <summary>Accepts only names and passwords that need no escaping.</summary>
    private static string Plain(string text) =>
        text.Length > 0 && text.All(c => c is > ' ' and < (char)127 and not ('\'' or '"' or '`' or '\\' or ';'))
            ? text
            : throw new SettingsException(
                "Names and passwords of database accounts must be printable ASCII without quotes, backslashes, semicolons and blanks."
            );

    private static bool IsPlainName(string name) =>
        name.Length is > 0 and <= 64 && name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '_');
}
