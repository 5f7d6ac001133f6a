using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Daemon;

/// <summary>
/// What is known about this node's own database server. It combines a check of its port, SQL queries and the free space of its disk into
/// one result: <see cref="Fault"/>.
/// </summary>
public sealed class OwnServerWatch(IReplicationServer server, DatabaseSettings settings, TimeProvider time)
{
    /// <summary>If SQL queries get no answer for this time while the port still answers, the server cannot be used.</summary>
    private static readonly TimeSpan SqlTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Checks run in parallel with the loop that reports other results.</summary>
    private readonly Lock _gate = new();

    /// <summary>How long the purged transactions are reused. Logs are purged a few times a day, and a replica also asks the server
    /// itself.</summary>
    private static readonly TimeSpan LogsCacheTime = TimeSpan.FromSeconds(5);

    /// <summary>On a quiet server, the end of the log and the purged transactions are read only this often. A reset, a purge and a post
    /// each end the quiet.</summary>
    private static readonly TimeSpan QuietLogEndEvery = TimeSpan.FromSeconds(3),
        QuietLogsEvery = TimeSpan.FromSeconds(10);

    private Finding _port = Finding.Unknown;
    private int _life;
    private long _lastSql = time.GetTimestamp();
    private long _logsReadAt;
    private long _logEndReadAt;
    private string? _sqlFault = "not checked yet";
    private bool _sqlFailed;
    private bool _isRefused;
    private string? _settingsFault;
    private string? _tableFault;
    private bool _identityIsOld = true;

    public IReplicationServer Server => server;

    /// <summary>The checks of its data. A server that has started is used only after them. Null in the simulator.</summary>
    public DataWatch? Data { get; init; }

    /// <summary>Whether anything happens on it. In the simulator, it is never quiet.</summary>
    public ServerActivity Activity { get; init; } = new(time);

    /// <summary>Null before the server was up for the first time, and after <see cref="Changed"/> until the next check.</summary>
    public ServerIdentity? Identity { get; private set; }

    public ReplicaStatus Replica { get; private set; } = ReplicaStatus.None;

    /// <summary>Its purged transactions, and how long it keeps logs; null while that is unknown.</summary>
    public OwnLogs? Logs { get; private set; }

    /// <summary>Makes the next check renew <see cref="Logs"/>.</summary>
    public void ReadLogsAgain() => Volatile.Write(ref _logsReadAt, 0);

    /// <summary>The end of its binary log at the last check; null if that check did not read it.</summary>
    public LogEnd? LogEnd { get; private set; }

    /// <summary>Why it cannot use its disk; null if it can.</summary>
    public DiskFault? Disk { get; private set; }

    /// <summary>How the board's tables differ from what this version expects; null if they were not read yet.</summary>
    public TableDifferences? Tables { get; private set; }

    /// <summary>It accepts connections, but cannot be used. Starting it does not help then, because it runs.</summary>
    public bool NeedsRestart => _port == Finding.Up && (_sqlFailed || HasWrongSetting);

    /// <summary>It was started with a setting that endangers the ring.</summary>
    public bool HasWrongSetting => _settingsFault is not null;

    /// <summary>Why the server cannot be used; null if it can.</summary>
    public string? Fault { get; private set; } = "not checked yet";

    /// <summary>The same for programs.</summary>
    public ProblemCause Cause { get; private set; }

    /// <summary>The same without the definitions of its tables. Whether differences matter is only known after the other nodes were
    /// asked.</summary>
    public string? FaultBesidesTables { get; private set; } = "not checked yet";

    /// <summary>How often a setting was repaired that open sessions keep.</summary>
    public int SessionRenewals { get; private set; }

    /// <summary>Makes this program and the board open new sessions, because a setting was repaired that open ones keep.</summary>
    public void RenewSessions()
    {
        SessionRenewals++;
        Database.RenewSessions();
    }

    /// <summary>Stores the result of a check of its port.</summary>
    public void Found(Finding finding)
    {
        lock (_gate)
        {
            _port = finding;
            // The next server at this port may have other data, so all earlier results are invalid.
            if (finding != Finding.Up)
                Forget("it has returned and has not been checked yet");
            Judge();
        }
    }

    /// <summary>Stores the result of a comparison of the board's tables with their expected definitions.</summary>
    /// <param name="tables">The differences.</param>
    /// <param name="fault">Why the server must not be used with them; null if it can be used.</param>
    public void Compared(TableDifferences tables, string? fault)
    {
        lock (_gate)
        {
            (Tables, _tableFault) = (tables, fault);
            Judge();
        }
    }

    /// <summary>Must be called after the daemon has changed its identity or position. All earlier results are invalid then.</summary>
    public void Changed()
    {
        lock (_gate)
        {
            (Identity, Logs) = (null, null);
            Forget("it was changed and has not been checked since");
            Judge();
        }
    }

    /// <summary>Checks the server with SQL queries. Errors of the server do not throw.</summary>
    public async Task LookAsync(CancellationToken cancel)
    {
        int life;
        bool identityIsOld;
        lock (_gate)
        {
            LogEnd = null;
            Judge();
            if (_port is Finding.Refused or Finding.Silent)
                return;
            (life, identityIsOld) = (_life, _identityIsOld);
        }
        try
        {
            var identity = identityIsOld ? await server.IdentityAsync(cancel) : null;
            if (identity is not null && Data is not null)
            {
                await Data.LookAsync(identity, returns: true, cancel);
                if (Data.OtherRing is not null)
                    identity = null; // it is not this node's, so it must not be announced or replaced
            }
            // A wrong setting may have been repaired since.
            var checkSettings = identityIsOld || _settingsFault is not null;
            var settingFaults = checkSettings ? await server.CheckSettingsAsync(cancel) : null;
            var isQuiet = !identityIsOld && Activity.IsQuiet;
            var (replica, logEnd) = await StatusAsync(isQuiet, cancel);
            // After a change, the logs may be those of another server.
            var readLogs = identityIsOld || Logs is null || time.GetElapsedTime(_logsReadAt) > (isQuiet ? QuietLogsEvery : LogsCacheTime);
            var logs = readLogs ? await LogsAsync(cancel) : null;
            lock (_gate)
            {
                if (life != _life)
                    return; // the server was changed or restarted during this check, so some results are outdated
                if (identity is not null)
                    (Identity, _identityIsOld) = (identity, false);
                if (settingFaults is not null)
                {
                    var faults = settingFaults.Where(f => !f.IsMinor).ToArray();
                    _settingsFault = faults.Length == 0 ? null : string.Join("; ", faults.AsEnumerable());
                }
                if (readLogs)
                    (Logs, _logsReadAt) = (logs, time.GetTimestamp());
                (Replica, LogEnd, _lastSql, _sqlFault, _sqlFailed) = (replica, logEnd, time.GetTimestamp(), null, false);
                Judge();
            }
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // This can also be an answer that cannot be read. The loop that calls this must not end then.
            lock (_gate)
            {
                if (life != _life)
                    return;
                if (Identity is null || time.GetElapsedTime(_lastSql) > SqlTimeout)
                    (_sqlFault, _sqlFailed) = ($"it does not answer SQL statements: {e.Message}", true);
                _isRefused = ProblemCauses.RefusesAccount(e);
                Judge();
            }
        }
    }

    /// <summary>Finds what was done to the data up to now. Must be called before a node that is out of service can become a
    /// source.</summary>
    /// <inheritdoc cref="DataWatch.LookAsync" path="/exception"/>
    public Task CheckDataAsync(CancellationToken cancel) =>
        Data is not null && FaultBesidesTables is null && Identity is { } identity
            ? Data.LookAsync(identity, returns: true, cancel)
            : Task.CompletedTask;

    private async Task<(ReplicaStatus, LogEnd?)> StatusAsync(bool isQuiet, CancellationToken cancel)
    {
        if (isQuiet && time.GetElapsedTime(_logEndReadAt) < QuietLogEndEvery)
            return (await server.StatusAsync(cancel), null);
        _logEndReadAt = time.GetTimestamp();
        return await server.LookAsync(cancel);
    }

    private void Forget(string why)
    {
        _life++;
        (_identityIsOld, _sqlFault, _sqlFailed) = (true, why, false);
    }

    /// <summary>Null if the server cannot tell. The server can still be used, and replicas ask it directly.</summary>
    private async Task<OwnLogs?> LogsAsync(CancellationToken cancel)
    {
        try
        {
            return await server.LogsAsync(cancel);
        }
        catch (DbException)
        {
            return null;
        }
    }

    private void Judge()
    {
        Disk = DiskWatch.Fault(settings.DataFolder, settings.MinFreeBytes);
        var disk = Disk is { IsFull: true } ? $"its disk is full: {Disk.Reason}" : Disk?.Reason;
        // A full disk can be the reason: MySQL stops when it cannot write its binary log.
        FaultBesidesTables = _port switch
        {
            Finding.Refused => disk is null ? "it refuses connections" : $"it refuses connections, and {disk}",
            Finding.Silent => disk is null ? "it does not answer" : $"it does not answer, and {disk}",
            _ => disk ?? _sqlFault ?? _settingsFault,
        };
        Fault = FaultBesidesTables ?? Data?.Fault ?? (_identityIsOld ? "not checked yet" : _tableFault);
        Cause = FindCause();
    }

    /// <summary>In the same order as <see cref="Fault"/>, so that a lesser cause does not explain a server that is down.</summary>
    private ProblemCause FindCause()
    {
        if (_port is Finding.Refused or Finding.Silent || Disk is not null)
            return ProblemCause.Unknown;
        if (_sqlFault is not null)
            return _sqlFailed && _isRefused ? ProblemCause.ChangedAccount : ProblemCause.Unknown;
        if (_settingsFault is not null)
            return ProblemCause.WrongSetting;
        return Data?.Fault is null && !_identityIsOld && _tableFault is not null ? ProblemCause.ChangedTables : ProblemCause.Unknown;
    }
}
