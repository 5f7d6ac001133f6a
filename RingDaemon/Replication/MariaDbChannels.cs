using System.Data.Common;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>
/// Reads the status of the own server's channels and stops them, but never both at once: before 10.11.19 and 12.3.3, <c>SHOW SLAVE
/// STATUS</c> during <c>STOP SLAVE</c> can crash MariaDB (MDEV-40298). A stop can take long, and a server whose status is late would count
/// as silent. So during a stop, the answer is the status at its beginning. If the stop outlasts the driver's time-out, nobody knows how
/// old that will become, and all channels count as stopped.
/// </summary>
internal sealed class MariaDbChannels
{
    private const string ShowAll = "SHOW ALL SLAVES STATUS";

    /// <summary>Held during each query of the status. The driver's time-out limits that.</summary>
    private readonly Lock _gate = new();

    /// <summary>The channels at the beginning of a stop that may still run; null if none can.</summary>
    private IReadOnlyList<ReplicaRow>? _beforeStop;

    private bool _awaitsStop;

    /// <summary>Null if the channel has no source.</summary>
    public ReplicaRow? Read(DbConnection connection, bool second = false)
    {
        lock (_gate)
        {
            if (DuringStop(connection) is { } rows)
                return rows.FirstOrDefault(row => row["Connection_name"] == (second ? ReplicaRow.SecondChannel : ""));
            return ReplicaRow.Read(connection, second ? ShowAll : "SHOW SLAVE STATUS", second);
        }
    }

    /// <summary>Runs <paramref name="stop"/>, which stops channels on this connection. Only one thread may call this.</summary>
    public void Stop(DbConnection connection, Action stop)
    {
        lock (_gate)
        {
            _beforeStop = DuringStop(connection) ?? ReplicaRow.ReadAll(connection, ShowAll);
            _awaitsStop = true;
        }
        var hasEnded = false;
        try
        {
            stop();
            hasEnded = true;
        }
        finally
        {
            lock (_gate)
            {
                _awaitsStop = false;
                // After a time-out of the driver, the server goes on with the statement.
                _beforeStop = hasEnded ? null : [.. _beforeStop.Select(row => row.WithoutReceiver("STOP SLAVE does not end"))];
            }
        }
    }

    /// <inheritdoc cref="Stop(DbConnection, Action)"/>
    public void Stop(DbConnection connection, string statement) => Stop(connection, () => connection.Execute(statement));

    /// <remarks>It asks the server in any case, so that an old status does not hide a server that has frozen.</remarks>
    private IReadOnlyList<ReplicaRow>? DuringStop(DbConnection connection)
    {
        const string Stops = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'STOP %'";
        if (_beforeStop is not null && connection.ExecuteScalar<int>(Stops) == 0 && !_awaitsStop)
            _beforeStop = null;
        return _beforeStop;
    }
}
