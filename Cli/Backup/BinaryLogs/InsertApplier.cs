using System.Data.Common;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.Cli.Backup;

/// <summary>
/// Reads printed binary logs, and applies the inserts into the board's tables that are newer than a backup. Nothing else is applied. The
/// programs print comments that describe events, followed by a statement <c>BINLOG '…'</c> with these events.
/// </summary>
internal sealed partial class InsertApplier
{
    /// <summary>MariaDB counts a transaction as executed shortly before a snapshot can see it. So the last ones of each origin are applied
    /// again. One group commit has fewer transactions than this.</summary>
    private const int Overlap = 100;

    private const string End = "/*!*/;";

    private readonly DbConnection _connection;
    private readonly GtidSet _backedUp;

    /// <summary>The board's tables as the comments name them.</summary>
    private readonly HashSet<string> _tables;
    private readonly Dictionary<string, (long Last, long Count)> _newer = [];
    private readonly HashSet<uint> _serverIds = [];

    /// <summary>The statements of the current transaction. They are applied when it commits.</summary>
    private readonly List<string> _inserts = [];
    private StringBuilder? _statement;
    private Events _events;
    private bool _isWanted;

    /// <param name="connection">A session with all rights on a server that has the rows of the backup.</param>
    /// <param name="withRing">Also applies inserts into the table <c>ring</c>, which a restore must not have.</param>
    public InsertApplier(DbConnection connection, BackupPosition position, bool withRing = false)
    {
        (_connection, _backedUp) = (connection, GtidSet.Parse(position.Engine, position.Executed));
        _tables = [.. BoardSchema.Tables.Where(table => withRing || table != "ring").Select(table => $"`{connection.Database}`.`{table}`")];
        connection.Execute(
            position.Engine == Engine.MariaDB ? "SET GLOBAL slave_exec_mode = IDEMPOTENT" : "SET rbr_exec_mode = IDEMPOTENT"
        );
    }

    /// <summary>What the comments since the last statement have announced.</summary>
    [Flags]
    private enum Events
    {
        None = 0,

        /// <summary>The format of the following events. The server needs it first.</summary>
        Format = 1,
        BoardTable = 2,
        Insert = 4,
    }

    /// <summary>The time of the newest transaction that was read.</summary>
    public DateTimeOffset LastTime { get; private set; }

    /// <summary>The servers that wrote these transactions.</summary>
    public IReadOnlyCollection<uint> ServerIds => _serverIds;

    /// <summary>Each origin numbers its transactions without gaps. This is how many numbers after the backup did not occur.</summary>
    public long Missing => _newer.Sum(origin => Math.Max(0, origin.Value.Last - LastBackedUp(origin.Key) - origin.Value.Count));

    /// <summary>Takes the next line.</summary>
    public void Take(string line)
    {
        if (_statement is not null)
            Continue(line);
        else if (line == "BINLOG '")
            _statement = new("BINLOG '\n");
        else if (Event().Match(line) is { Success: true } comment)
            Announce(comment);
        else if (MySqlGtid().Match(line) is { Success: true } gtid)
            Begin(gtid);
        else if (line == "COMMIT" + End)
            Commit();
    }

    [GeneratedRegex(@"^#(?<time>\d{6} +\d+:\d\d:\d\d) server id (?<server>\d+) +end_log_pos [^\t]*\t(?<what>.*)")]
    private static partial Regex Event();

    [GeneratedRegex(@"^GTID (?<origin>\d+)-\d+-(?<number>\d+)")]
    private static partial Regex MariaDbGtid();

    [GeneratedRegex(@"^SET @@SESSION\.GTID_NEXT= '(?<origin>[^']+):(?<number>\d+)'")]
    private static partial Regex MySqlGtid();

    private long LastBackedUp(string origin) => _backedUp[origin] is [.., var last] ? last.Last : 0;

    private void Announce(Match comment)
    {
        var what = comment.Groups["what"].Value;
        if (what.StartsWith("Start: binlog", StringComparison.Ordinal))
            _events |= Events.Format;
        else if (what.Split(' ') is ["Table_map:", var table, ..] && _tables.Contains(table))
            _events |= Events.BoardTable;
        else if (what.StartsWith("Write_rows", StringComparison.Ordinal))
            _events |= Events.Insert;
        else if (MariaDbGtid().Match(what) is { Success: true } gtid)
            Begin(gtid);
        else if (what.StartsWith("Xid", StringComparison.Ordinal))
            NoteCommit(comment);
    }

    private void NoteCommit(Match comment)
    {
        const DateTimeStyles Styles = DateTimeStyles.AllowInnerWhite | DateTimeStyles.AssumeUniversal;
        var time = DateTimeOffset.ParseExact(comment.Groups["time"].Value, "yyMMdd H:mm:ss", CultureInfo.InvariantCulture, Styles);
        LastTime = time > LastTime ? time : LastTime;
        _serverIds.Add(uint.Parse(comment.Groups["server"].Value, CultureInfo.InvariantCulture));
    }

    private void Begin(Match gtid)
    {
        var (origin, number) = (gtid.Groups["origin"].Value, long.Parse(gtid.Groups["number"].Value, CultureInfo.InvariantCulture));
        _inserts.Clear();
        _isWanted = number > LastBackedUp(origin) - Overlap;
        if (number <= LastBackedUp(origin))
            return;
        var (last, count) = _newer.GetValueOrDefault(origin);
        _newer[origin] = (Math.Max(last, number), count + 1);
    }

    private void Continue(string line)
    {
        if (line != "'" + End)
        {
            _statement!.Append(line).Append('\n');
            return;
        }
        var statement = _statement!.Append('\'').ToString();
        if (_events.HasFlag(Events.Format))
            // After this event, MySQL expects a GTID.
            _connection.Execute(_backedUp.Engine == Engine.MySQL ? $"{statement}; SET gtid_next = 'AUTOMATIC'" : statement);
        else if (_isWanted && _events == (Events.BoardTable | Events.Insert))
            _inserts.Add(statement);
        (_statement, _events) = (null, Events.None);
    }

    private void Commit()
    {
        foreach (var insert in _inserts)
            _connection.Execute(insert);
        _inserts.Clear();
    }
}
