using System.Data.Common;
using System.Net;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>Limits the addresses from which the shared accounts of a ring can use a server (docs/adr/0054). The server runs a statement
/// after each login (<c>init_connect</c>) that fails for other addresses, and then closes the connection. A restart removes it.</summary>
public static class AllowedAddresses
{
    /// <summary><c>CALL allow_addresses('10.0.0.1,10.0.0.2')</c>. An empty text allows all addresses.</summary>
    public const string Procedure = "allow_addresses";

    /// <summary>Explains an error for which <see cref="IsRefusal"/> is true.</summary>
    public const string Explanation = "The server accepts this account only from the addresses of members (database:membersOnly)";

    /// <summary>Ends our part of <c>init_connect</c>. The rest of it is kept.</summary>
    private const string End = " /* members only */;";

    /// <summary>Whether a server has refused this client's address. Both engines have the same words in their message, also if it is only
    /// quoted, as in the error of a clone.</summary>
    public static bool IsRefusal(Exception e) => e.Message.Contains("init_connect command failed", StringComparison.Ordinal);

    /// <summary>Applies to new connections. It needs the daemon's account.</summary>
    /// <param name="addresses">None to allow all.</param>
    public static void Set(DbConnection connection, IEnumerable<IPAddress> addresses) =>
        connection.Execute($"CALL {Procedure}(@list)", new { list = string.Join(',', addresses.Select(a => $"{a}").Distinct().Order()) });

    /// <summary>The body of <see cref="Procedure"/>, whose parameter is <c>addresses</c>.</summary>
    /// <param name="shared">The accounts. Their names must need no escaping.</param>
    internal static string Body(IEnumerable<Account> shared)
    {
        // These accounts may not call a procedure that signals an error. But two rows for one value are an error for everybody.
        var check =
            "SET @member = (SELECT 1 UNION ALL SELECT 2 FROM DUAL "
            + $"WHERE FIND_IN_SET(SUBSTRING_INDEX(USER(), '@', 1), '{string.Join(',', shared.Select(a => a.User))}') "
            + $"AND NOT FIND_IN_SET(SUBSTRING_INDEX(USER(), '@', -1), '<list>')){End}";
        return "IF addresses NOT REGEXP '^[0-9a-f.:,]*$' THEN "
            + "SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'This is no list of IP addresses'; END IF; "
            + $"SET GLOBAL init_connect = CONCAT(IF(addresses = '', '', REPLACE('{check.Replace("'", "''")}', '<list>', addresses)), "
            + $"SUBSTRING_INDEX(@@GLOBAL.init_connect, '{End}', -1));";
    }
}
