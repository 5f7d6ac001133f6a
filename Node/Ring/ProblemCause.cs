using System.Collections.Frozen;
using System.Text.Json.Serialization;
using Connect.Node.Database;

namespace Connect.Node.Ring;

/// <summary>What programs need to know about the cause of a problem, or of a node's absence from the ring. Reasons and fixes are only for
/// people.</summary>
[JsonConverter(typeof(WordConverter<ProblemCause>))]
public enum ProblemCause
{
    /// <summary>Any other cause, also one of another version. Nothing is repaired or hidden because of it.</summary>
    Unknown,

    /// <summary>An account of the ring was changed on the node's own server. A restart of the server restores it.</summary>
    [JsonStringEnumMemberName("changed-account")]
    ChangedAccount,

    /// <summary>The server has no free connection.</summary>
    [JsonStringEnumMemberName("no-connections")]
    NoConnections,

    /// <summary>A statement waits for a lock, or takes so long that it probably does.</summary>
    Lock,

    /// <summary>A variable of the server endangers the ring.</summary>
    [JsonStringEnumMemberName("wrong-setting")]
    WrongSetting,

    /// <summary>The definitions of the board's tables are not as expected.</summary>
    [JsonStringEnumMemberName("changed-tables")]
    ChangedTables,

    /// <summary>The node needs a resync, which waits for the end of its maintenance.</summary>
    [JsonStringEnumMemberName("deferred-resync")]
    DeferredResync,
}

/// <summary>Finds causes by the numbers of a database server's errors.</summary>
public static class ProblemCauses
{
    private const int TooManyConnections = 1040;

    /// <summary>A wait for a lock has timed out, a deadlock, a conflicting read lock, and a lock that was not to be waited for.</summary>
    private static readonly FrozenSet<int> Locks = [1205, 1213, 1223, 3572];

    /// <summary>No right for a table, for a column, for the server, and for a procedure.</summary>
    private static readonly FrozenSet<int> MissingRights = [1142, 1143, 1227, 1370];

    /// <summary>No access to the schema, wrong password, unknown host, no password, password expired (two), account locked (MySQL,
    /// MariaDB), a limit of the account was reached (two).</summary>
    private static readonly FrozenSet<int> Refusals = [1044, 1045, 1130, 1698, 1820, 1862, 3118, 4151, 1226, 1969];

    /// <param name="error">The failure of a call to the node's own server.</param>
    public static ProblemCause Of(Exception error) =>
        NumberOf(error) switch
        {
            TooManyConnections => ProblemCause.NoConnections,
            var number when Refusals.Contains(number) || MissingRights.Contains(number) => ProblemCause.ChangedAccount,
            var number when Locks.Contains(number) || error is DatabaseUnavailableException { IsTimeout: true } => ProblemCause.Lock,
            _ => ProblemCause.Unknown,
        };

    /// <summary>Whether the server refuses the account itself, and not only one of its statements.</summary>
    public static bool RefusesAccount(Exception error) => Refusals.Contains(NumberOf(error));

    private static int NumberOf(Exception error) =>
        Database.Database.ErrorNumber(error is DatabaseUnavailableException { InnerException: { } inner } ? inner : error);
}
