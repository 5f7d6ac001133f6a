using Connect.Node.Pools;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Pools;

/// <summary>What the controller sends to all members with <c>POST /v1/pools/sync</c>.</summary>
/// <param name="Report">Its history has only the newest sample.</param>
public sealed record PoolSync(PoolReport Report, CacheLayout Layout);

/// <summary>The answer of a member.</summary>
/// <param name="Settings">Its copy. It can be newer than that of a controller that was away.</param>
/// <param name="Usage">The work of its board since the last answer.</param>
public sealed record PoolSyncAnswer(PoolSettings Settings, Usage Usage);

/// <summary>What every daemon knows about the pools. So any of them can become the controller, and tell its board where the cache is.
/// Thread-safe.</summary>
public sealed class PoolCopy(NodeSettings node, TimeProvider time, ILogger<PoolCopy> log)
{
    /// <summary>How long the controller's last message counts. It sends one at least every 10 s. 30 s.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(30);

    /// <summary>Work that no controller has fetched for this many seconds is dropped, because it says nothing about the present.</summary>
    private const int MaxUsageSeconds = 30;

    private readonly Lock _gate = new();
    private readonly StateFile<PoolSettings> _file = new(node.Resolve(node.StateFolder), "pools.json");
    private readonly List<PoolSample> _history = [];
    private PoolSettings? _settings;
    private (PoolSync Sync, long At)? _last;
    private Usage _usage = Usage.None;

    public PoolSettings Settings
    {
        get
        {
            lock (_gate)
                return _settings ??= IsValid(_file.Current) ? _file.Current! : PoolSettings.Default;
        }
    }

    /// <summary>The pools as the controller last described them.</summary>
    public PoolReport Report
    {
        get
        {
            lock (_gate)
                return (Fresh?.Report ?? new(null, Settings, PoolState.Empty, PoolState.Empty, [])) with
                {
                    Settings = Settings,
                    History = [.. _history],
                };
        }
    }

    private PoolSync? Fresh => _last is var (sync, at) && time.GetElapsedTime(at) < MaxAge ? sync : null;

    /// <summary>Keeps these settings if they are newer and valid.</summary>
    public void Merge(PoolSettings? settings)
    {
        lock (_gate)
        {
            if (!IsValid(settings) || settings!.Version <= Settings.Version)
                return;
            _settings = settings;
            try
            {
                _file.Write(settings);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                log.LogWarning("The settings of the pools cannot be saved here. The other members have them. {Reason}", e.Message);
            }
        }
    }

    /// <summary>Takes a report of this node's board.</summary>
    public UsageReceived Receive(Usage usage)
    {
        lock (_gate)
        {
            _usage = _usage.Seconds > MaxUsageSeconds ? usage : _usage.Plus(usage);
            return new(Settings.IsOn, Fresh?.Layout ?? CacheLayout.None);
        }
    }

    /// <summary>Takes a message of the controller.</summary>
    public PoolSyncAnswer Receive(PoolSync sync)
    {
        lock (_gate)
        {
            Merge(sync.Report.Settings);
            _last = (sync, time.GetTimestamp());
            if (sync.Report.History is [var sample] && (_history.Count == 0 || _history[^1].At != sample.At))
            {
                _history.RemoveAll(old => old.At >= sample.At || old.At <= sample.At - (PoolSample.Kept * PoolSample.EverySeconds));
                _history.Add(sample);
            }
            (var usage, _usage) = (_usage, Usage.None);
            return new(Settings, usage);
        }
    }

    private static bool IsValid(PoolSettings? settings) => settings is { Cache: not null, Board: not null } && !settings.Faults().Any();
}
