using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Replication;
using Dapper;

namespace Connect.RingDaemon.Checks;

/// <summary>The server's <c>binlog_expire_logs_seconds</c> before <see cref="LogExpiryCheck"/> set it to 0.</summary>
public sealed record PausedExpiry(uint Seconds)
{
    /// <summary>The name of the file in the state folder.</summary>
    public const string File = "log-expiry.json";
}

/// <summary>Decides when binary logs expire. They must not while they have the only copy of lost rows, or while the machine's clock may
/// be ahead. A server knows neither, so it starts without an expiry (<c>config/start-database</c>), and gets the operator's here.</summary>
/// <param name="database">This node's server.</param>
/// <param name="isChecked">The server answers, and its log was searched for losses since its start.</param>
/// <param name="changed">Called after the expiry has changed.</param>
public sealed class LogExpiryCheck(
    Database database,
    NodeSettings settings,
    LostRows lost,
    IAudit audit,
    Func<bool> isChecked,
    Action changed
) : INodeCheck
{
    /// <summary>Logs are kept for days, so a smaller error does not matter.</summary>
    private static readonly TimeSpan MaxAhead = TimeSpan.FromMinutes(30);

    private readonly StoredNote<PausedExpiry> _paused = NoteOf<PausedExpiry>(settings, PausedExpiry.File);

    /// <summary>The last start of the server that was handled. After it, an operator's <c>SET GLOBAL</c> counts.</summary>
    private readonly StoredNote<string> _start = NoteOf<string>(settings, "server-start.json");

    /// <summary>The timestamp of that start; null after its expired logs were deleted.</summary>
    private long? _startedAt;

    /// <summary>When the logs are deleted that a start has spared. By then other members have shown a wrong clock. The server itself waits
    /// until a log is full, which never happens if it is restarted often.</summary>
    public TimeSpan PurgeAfter { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The folder with the server's option file.</summary>
    public string OptionFolder { get; init; } = settings.BaseFolder;

    public TimeSpan Deadline { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Usually it asks the server nothing.</summary>
    public TimeSpan Every => TimeSpan.FromMilliseconds(500);

    private string? Data => settings.Database.DataFolder is { } folder ? settings.Resolve(folder) : null;

    private string? WhyKept =>
        lost.Current switch
        {
            { } loss => $"dropped, emptied or replaced: {string.Join(", ", loss.Tables)}",
            _ when settings.Clock.Machine - settings.Clock.Earliest > MaxAhead => "the machine's clock has jumped ahead",
            _ => null,
        };

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        if (isChecked() && LastStart() is { } start && start != _start.Current)
            await database.RunAsync(connection => Started(connection, start), Deadline, cancel);
        if (WhyKept is { } why)
            await database.RunAsync(connection => Pause(connection, why), Deadline, cancel);
        else if (isChecked() && _paused.Current is { } before)
            await database.RunAsync(connection => Resume(connection, before), Deadline, cancel);
        else if (isChecked() && _startedAt is { } at && settings.Clock.GetElapsedTime(at) >= PurgeAfter)
            await database.RunAsync(Purge, Deadline, cancel);
        return CheckResult.Passed;
    }

    private static StoredNote<T> NoteOf<T>(NodeSettings settings, string file)
        where T : class => new(new StateFile<T>(settings.Resolve(settings.StateFolder), file));

    private static uint SecondsOf(DbConnection connection) => connection.ExecuteScalar<uint>("SELECT @@GLOBAL.binlog_expire_logs_seconds");

    private string? LastStart() =>
        Data is { } data && new FileInfo(Path.Combine(data, OptionFile.ProcessFile)) is { Exists: true } file
            ? $"{file.LastWriteTimeUtc:O}"
            : null;

    private void Started(DbConnection connection, string start)
    {
        var (engine, version) = (settings.Database.Engine, connection.ExecuteScalar<string>("SELECT VERSION()")!);
        if (ConfiguredExpiry.Read(OptionFolder, Data!, engine, version) is { } configured)
        {
            var seconds = SecondsOf(connection) is > 0 and var set ? set : configured.Seconds;
            _paused.Write(WhyKept is null ? null : new(seconds));
            Set(connection, _paused.Current is null ? seconds : 0);
            if (engine == Engine.MySQL && configured.Purges)
                connection.Execute("SET GLOBAL binlog_expire_logs_auto_purge = ON");
            _startedAt = settings.Clock.GetTimestamp();
        }
        _start.Write(start);
    }

    private void Pause(DbConnection connection, string why)
    {
        if (_paused.Current is null && lost.Current?.KeptSeconds is { } ofEarlierRelease)
            _paused.Write(new(ofEarlierRelease));
        // Read each time, because an operator can have set it.
        if (SecondsOf(connection) is not (> 0 and var seconds))
            return;
        _paused.Write(new(seconds));
        Set(connection, 0);
        audit.Add("keep all binary logs", why, "they do not expire for now");
    }

    private void Resume(DbConnection connection, PausedExpiry before)
    {
        if (SecondsOf(connection) == 0)
            Set(connection, before.Seconds);
        _paused.Write(null);
        audit.Add("let binary logs expire", "the machine's clock is right, and no rows are lost", "done");
    }

    private void Purge(DbConnection connection)
    {
        _startedAt = null;
        if (Dialect.Of(settings.Database.Engine).KeepsSeconds(connection) is > 0 and var seconds)
            connection.Execute($"PURGE BINARY LOGS BEFORE NOW() - INTERVAL {seconds} SECOND");
    }

    private void Set(DbConnection connection, uint seconds)
    {
        connection.Execute($"SET GLOBAL binlog_expire_logs_seconds = {seconds}");
        changed();
    }
}
