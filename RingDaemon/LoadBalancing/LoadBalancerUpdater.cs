using System.Diagnostics;
using System.Net.Sockets;
using Connect.Node;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.LoadBalancing;

/// <summary>Sets this node's states in the load balancer: at once after a change, and every second if the load balancer has other states,
/// for example after a restart.</summary>
/// <param name="me">The name of this node.</param>
public sealed partial class LoadBalancerUpdater(
    ILoadBalancer balancer,
    LoadBalancerStarter starter,
    HttpClient http,
    string me,
    ILogger<LoadBalancerUpdater> log
) : BackgroundService, ITrafficControl
{
    private static readonly TimeSpan Compare = TimeSpan.FromSeconds(1);

    /// <summary>The time between checks of a board that should get traffic but is not ready.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(50);

    /// <summary>After this time without an answer the load balancer counts as frozen. Each command has a deadline of 0.5 s, and on a busy
    /// machine some of them are answered.</summary>
    private static readonly TimeSpan FrozenAfter = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>How long requests to a node may take after it was taken out of service. A post waits up to 2 s for its copy. Five
    /// seconds.</summary>
    private static readonly TimeSpan RequestsTake = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _changed = new(0, 1);
    private volatile WantedState? _wanted;
    private readonly ReadOnlyTraffic _readOnlyTraffic = new();
    private readonly long _began = Stopwatch.GetTimestamp();
    private string? _fault;
    private long _answered = Stopwatch.GetTimestamp();
    private readonly Dictionary<string, long> _letReadAt = [];

    /// <summary>The nodes that can only be read. HAProxy reports their state as maintenance.</summary>
    private readonly HashSet<string> _onlyRead = [];

    /// <inheritdoc cref="Node.Settings.LoadBalancerSettings.BoardPort"/>
    public int BoardPort { get; init; }

    /// <summary>The zone whose nodes the load balancer prefers; null if it belongs to none, like one that all nodes share.</summary>
    public string? Zone { get; init; }

    /// <inheritdoc cref="Node.Settings.NodeSettings.Reach"/>
    public Func<string, string> Reach { get; init; } = url => url;

    /// <summary>Null if the load balancer gets the hosts as they are announced.</summary>
    public HaproxyAddresses? Addresses { get; init; }

    /// <summary>Null unless this node has an HAProxy of its own.</summary>
    public HaproxyStateFile? StateFile { get; init; }

    /// <summary>Null unless the load balancer is HAProxy.</summary>
    public HaproxyProbe? Probe { get; init; }

    public void Want(IReadOnlyDictionary<string, TrafficState> states, View view, bool reserve = false)
    {
        var servers = states
            .Where(s => view.Find(s.Key) is not null)
            .Select(s => (Member: view.Find(s.Key)!, State: s.Value))
            .Select(s => new WantedServer(s.Member.Name, s.Member.Facts.WebUrl, s.State, ZonePreference.WeightOf(s.Member, Zone)))
            .ToArray();
        string[] unseen = reserve ? [.. view.Members.Where(m => m.Liveness == Liveness.Unreachable).Select(m => m.Name)] : [];
        if (_wanted is { } wanted && wanted.Servers.SequenceEqual(servers) && wanted.Unseen.SequenceEqual(unseen))
            return;
        _wanted = new(servers, unseen, view.Members.Count(m => m.Liveness != Liveness.Left && string.CompareOrdinal(m.Name, me) > 0));
        _changed.Wake();
    }

    public async Task TakeOutAsync(string member, CancellationToken cancel)
    {
        try
        {
            if ((await balancer.StatesAsync(cancel)).All(s => s.Node != member || s.State == TrafficState.Maintenance))
                return;
            if (await balancer.SetStateAsync(member, TrafficState.Maintenance, cancel))
                Log.TakenOut(log, member);
        }
        catch (Exception e) when (e is IOException or LoadBalancerException or TimeoutException or SocketException)
        {
            Log.Unreachable(log, e.Message);
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (balancer is NoLoadBalancer)
            return;
        while (!stoppingToken.IsCancellationRequested)
        {
            var complete = _wanted is not { } wanted || await ApplyAsync(wanted, stoppingToken);
            await ((Task)_changed.WaitAsync(complete ? TimeProvider.System.UntilTick(Compare) : Soon, stoppingToken)).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing
            );
        }
    }

    /// <returns>False if another attempt is needed soon.</returns>
    private async Task<bool> ApplyAsync(WantedState wanted, CancellationToken cancel)
    {
        var complete = true;
        try
        {
            var there = (await balancer.StatesAsync(cancel)).ToDictionary(s => s.Node, StringComparer.Ordinal);
            _answered = Stopwatch.GetTimestamp();
            starter.Answers();
            // First, because each question to a frozen board takes half a second.
            if (there.Values.Any(s => !s.TakesTraffic))
                await CutAsync();
            var hasChanged = false;
            foreach (var server in wanted.Servers.Select(s => wanted.Unseen.Length > 0 ? InReserve(s, wanted, there) : s))
            {
                var now = there.GetValueOrDefault(server.Name);
                // HAProxy sends traffic at once after "ready" and checks later. So it is told only when the board reports that it is ready.
                if (
                    server.State == TrafficState.Ready
                    && now?.State != TrafficState.Ready
                    && !await AnswersAsync(server, "/health/ready", cancel)
                )
                {
                    complete &= server.Name != me; // other members are asked only once a second
                    await LetReadAsync(server, cancel);
                    continue;
                }
                var host = server.State == TrafficState.Ready ? HostOf(server) : null;
                if (host is not null && (now is null || now.Host != host || now.Port != PortOf(server)))
                    await balancer.RegisterAsync(server.Name, host, PortOf(server), cancel);
                else if (now is null)
                    continue; // the load balancer does not know the node, so it sends no traffic to it
                if (Zone is not null && now?.Weight != server.Weight)
                    await balancer.SetWeightAsync(server.Name, server.Weight, cancel);
                if (now?.State == server.State && !_onlyRead.Contains(server.Name))
                    continue;
                if (!await balancer.SetStateAsync(server.Name, server.State, cancel))
                    continue;
                _onlyRead.Remove(server.Name);
                hasChanged = true;
                Log.Changed(log, server.Name, now?.State, server.State);
            }
            if (Probe is not null)
                await Probe.KeepAsync(cancel);
            if (hasChanged && wanted.Servers.Any(s => s.State != TrafficState.Ready))
                await CutAsync();
            // Requests on a frozen node go to another one only when they are cut, so do not miss the moment when it is removed.
            complete &= !there.Values.Any(s => s is { TakesTraffic: true, FailedLastCheck: true });
            if (StateFile is not null)
                await StateFile.SaveAsync(cancel);
            if (_fault is not null)
                Log.Back(log);
            _fault = null;
        }
        catch (Exception e) when (e is IOException or LoadBalancerException or TimeoutException or SocketException)
        {
            if (_fault != e.Message)
                Log.Unreachable(log, _fault = e.Message);
            var why =
                e is LoadBalancerException { HasEnded: true } ? "nothing listens at its runtime socket"
                : Stopwatch.GetElapsedTime(_answered) > FrozenAfter ? $"it has not answered for {FrozenAfter.TotalSeconds:0} s"
                : null;
            // A restarted load balancer knows no nodes, so register them at once.
            if (why is not null && await starter.EndedAsync(why, cancel))
                complete = false;
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            // The service is stopping.
        }
        return complete;

        Task CutAsync() => balancer.CutAsync(RequestsTake, node => IsSilentAsync(wanted, node, cancel), cancel);
    }

    private async Task<bool> IsSilentAsync(WantedState wanted, string node, CancellationToken cancel) =>
        Array.Find(wanted.Servers, s => s.Name == node) is { } server && !await AnswersAsync(server, "/health/live", cancel);

    private string? HostOf(WantedServer server) => Addresses is null ? server.Web.IdnHost : Addresses.Of(server.Name, server.Web);

    private int PortOf(WantedServer server) => BoardPort > 0 ? BoardPort : server.Web.Port;

    private WantedServer InReserve(WantedServer server, WantedState wanted, Dictionary<string, Backend> there)
    {
        if (server.State != TrafficState.Ready)
            return server;
        var stands = there.GetValueOrDefault(server.Name)?.State == TrafficState.Ready;
        var others = wanted.Unseen.Any(name => there.GetValueOrDefault(name) is { TakesTraffic: true });
        return _readOnlyTraffic.Judge(Stopwatch.GetElapsedTime(_began), stands, others, wanted.Rank)
            ? server
            : server with
            {
                State = TrafficState.Maintenance,
            };
    }

    /// <summary>A node that cannot save posts can still be read. HAProxy forgets this when it restarts, so it is told again each
    /// second.</summary>
    private async Task LetReadAsync(WantedServer server, CancellationToken cancel)
    {
        if (Stopwatch.GetElapsedTime(_letReadAt.GetValueOrDefault(server.Name)) < Compare)
            return;
        _letReadAt[server.Name] = Stopwatch.GetTimestamp();
        if (!await AnswersAsync(server, "/health/readable", cancel) || HostOf(server) is not { } host)
            return;
        await balancer.LetReadAsync(server.Name, host, PortOf(server), cancel);
        _onlyRead.Add(server.Name);
    }

    private async Task<bool> AnswersAsync(WantedServer server, string path, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(ReadyTimeout);
        try
        {
            using var answer = await http.GetAsync(new Uri(new Uri(Reach(server.WebUrl)), path), deadline.Token);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return false;
        }
    }

    private sealed record WantedServer(string Name, string WebUrl, TrafficState State, int Weight)
    {
        public Uri Web { get; } = new(WebUrl);
    }

    /// <param name="Servers">The state of each server.</param>
    /// <param name="Unseen">The members on the other side, if this node is read-only.</param>
    /// <param name="Rank">The number of members whose names sort after this node's.</param>
    private sealed record WantedState(WantedServer[] Servers, string[] Unseen, int Rank);

    private static partial class Log
    {
        [LoggerMessage(300, LogLevel.Information, "Load balancer: {Server} is {To} now (was {From})")]
        public static partial void Changed(ILogger logger, string server, TrafficState? from, TrafficState to);

        [LoggerMessage(303, LogLevel.Information, "Load balancer: {Server} is removed, because a part of it is down")]
        public static partial void TakenOut(ILogger logger, string server);

        [LoggerMessage(301, LogLevel.Warning, "The load balancer cannot be reached: {Reason}")]
        public static partial void Unreachable(ILogger logger, string reason);

        [LoggerMessage(302, LogLevel.Information, "The load balancer answers again")]
        public static partial void Back(ILogger logger);
    }
}
