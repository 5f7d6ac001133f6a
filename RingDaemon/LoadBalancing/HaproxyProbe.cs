namespace Connect.RingDaemon.LoadBalancing;

/// <summary>Keeps HAProxy's quick probe running (docs/adr/0081-quick-probe.md). Its backend gets the addresses, states and weights that
/// the daemons have set for the boards.</summary>
/// <param name="boards">Controls the backend of the boards.</param>
public sealed partial class HaproxyProbe(HaproxyRuntime boards, ILogger logger)
{
    /// <summary>The backend in config/haproxy.cfg.</summary>
    public const string Backend = "probed";

    /// <summary>HAProxy probes for so long after a renewal. Without a daemon, the states would grow old.</summary>
    private const int LeaseSeconds = 10;

    /// <summary>If boards get traffic but none passes the probe for so long, the probe protects nobody. One minute.</summary>
    private static readonly TimeSpan InVainAfter = TimeSpan.FromMinutes(1);

    private long? _failsSince;
    private volatile bool _isInVain;
    private bool _runs;
    private bool _isMissing;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Boards get traffic, but none has passed the probe for a minute. Thread-safe.</summary>
    public bool IsInVain => _isInVain;

    /// <summary>Must be called each second. The probe runs while a request has another node to go to.</summary>
    /// <exception cref="LoadBalancerException">HAProxy does not answer.</exception>
    public async Task KeepAsync(CancellationToken cancel)
    {
        // The copies first: if another daemon takes a node out meanwhile, this one does not put it back.
        var answer = await boards.CommandAsync($"show servers state {Backend}", cancel);
        var wasMissing = _isMissing;
        _isMissing = !answer.Contains('#', StringComparison.Ordinal);
        if (_isMissing)
        {
            if (!wasMissing)
                LogMissing(logger);
            (_runs, _failsSince, _isInVain) = (false, null, false);
            return;
        }
        var copies = HaproxyRuntime.Parse(answer);
        var nodes = await boards.StatesAsync(cancel);
        var runs = nodes.Count(node => node.State != TrafficState.Maintenance) > 1;
        // Several daemons can share one HAProxy. One that has just started must not stop the probe of the others.
        if (!runs && !_runs)
            return;
        await boards.OrderAsync($"experimental-mode on; set var proc.probe_until {(runs ? $"date({LeaseSeconds})" : "int(0)")}", cancel);
        foreach (var node in nodes)
        {
            var copy = copies.FirstOrDefault(c => c.Node == node.Node);
            await CopyAsync(runs ? node : node with { State = TrafficState.Maintenance }, copy, cancel);
        }
        if (runs != _runs)
            LogChanged(logger, runs ? "runs" : "has stopped");
        _runs = runs;
        var fails = runs && nodes.Any(node => node.TakesTraffic) && !copies.Any(copy => copy.Up);
        _failsSince = fails ? _failsSince ?? Time.GetTimestamp() : null;
        _isInVain = _failsSince is { } since && Time.GetElapsedTime(since) >= InVainAfter;
    }

    private async Task CopyAsync(Backend node, Backend? copy, CancellationToken cancel)
    {
        var server = $"set server {Backend}/{node.Node}";
        if (copy?.Host != node.Host || copy.Port != node.Port)
            await boards.CommandAsync($"{server} addr {node.Host} port {node.Port}", cancel);
        if (copy?.Weight != node.Weight)
            await boards.CommandAsync($"{server} weight {node.Weight}", cancel);
        if (copy?.State != node.State)
            await boards.CommandAsync($"{server} state {HaproxyRuntime.WordOf(node.State)}", cancel);
    }

    [LoggerMessage(306, LogLevel.Information, "Load balancer: the quick probe {What}")]
    private static partial void LogChanged(ILogger logger, string what);

    [LoggerMessage(
        307,
        LogLevel.Warning,
        "Load balancer: there is no quick probe, because HAProxy has another configuration or no Lua. A frozen node delays requests longer."
    )]
    private static partial void LogMissing(ILogger logger);
}
