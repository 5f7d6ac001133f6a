using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.BoardWeb.Data;

/// <summary>
/// The last transaction that this process has committed on MariaDB. The server logs a transaction before its rows are visible, and makes
/// them visible in the order of the log. So all transactions up to this one are known to be visible. Thread-safe.
/// </summary>
public sealed class OwnCommits(Engine engine)
{
    private volatile string _last = "";
    private volatile bool _isWanted;

    /// <summary>Empty before the first commit, and on MySQL.</summary>
    public GtidSet Last => GtidSet.Parse(Engine.MariaDB, _last);

    /// <param name="gtid"><c>@@last_gtid</c> after the commit.</param>
    public void Note(string gtid) => _last = engine == Engine.MariaDB ? gtid : "";

    /// <summary>Makes the next <see cref="NoteIfWanted"/> ask the server.</summary>
    public void Want() => _isWanted = engine == Engine.MariaDB;

    /// <summary>Notes the last commit of a connection. An idle board sends no statement for it.</summary>
    public void NoteIfWanted(DbConnection connection)
    {
        if (!_isWanted)
            return;
        _isWanted = false;
        Note(connection.ExecuteScalar<string>("SELECT @@last_gtid") ?? "");
    }
}
