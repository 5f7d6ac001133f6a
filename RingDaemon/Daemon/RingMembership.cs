using System.Threading.Channels;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon;

/// <summary>
/// Starts gossip with the first <see cref="SetFacts"/>, when the node has joined and knows the identity of its server. Before that, the
/// view is empty.
/// </summary>
public sealed class RingMembership(NodeSettings settings, IClusterKeys keys, IExchangeClient client, ILoggerFactory logs, TimeProvider time)
    : IMembership,
        IAsyncDisposable
{
    private static readonly View Nobody = new(0, []);

    private readonly Channel<View> _views = Channel.CreateBounded<View>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest }
    );
    private readonly string[] _expected = [.. settings.Daemon.Join.Where(url => url != settings.Daemon.Url)];
    private MembershipHost? _host;
    private string[] _remembered = [];
    private volatile string[] _peers = [];
    private MemberFacts? _said;

    public View Current => _host?.Current ?? Nobody;

    public ChannelReader<View> Views => _views.Reader;

    public bool Discovered
    {
        get
        {
            var view = Current;
            var heard = view.Members.Where(m => view.HasHeard(m.Name)).Select(m => m.Facts.DaemonUrl).ToHashSet(StringComparer.Ordinal);
            return _host is not null && _expected.Concat(_remembered).All(heard.Contains);
        }
    }

    public bool KnowsSeeds => _host is not null && _expected.All(url => Current.Members.Any(m => m.Facts.DaemonUrl == url));

    /// <summary>Null before gossip has started.</summary>
    public MembershipStats? Stats => _host?.Stats;

    public void Remember(MemberFacts member)
    {
        var store = new MembershipStore(settings.Resolve(settings.StateFolder));
        store.Save(MemberReport.Add(store.Load(out _), member));
    }

    public void SetFacts(MemberFacts facts)
    {
        if (facts == _said)
            return;
        _said = facts;
        if (_host is { } host)
            host.SetFacts(facts);
        else
            Begin(facts);
    }

    /// <summary>Looks for members among the peers of <c>connect run</c>. Unlike the seeds, they need not exist.</summary>
    public void LookAmong(IEnumerable<string> hosts)
    {
        var own = new Uri(settings.Daemon.Url);
        _peers = [.. hosts.Select(HostName.Parse).OfType<string>().Select(host => $"{own.Scheme}://{HostName.InUrl(host)}:{own.Port}")];
        _host?.LookAt(_peers);
    }

    public void HardEvidence(string member, ulong incarnation, string why) => _host?.HardEvidence(member, incarnation, why);

    public void SignOfLife(string member) => _host?.SignOfLife(member);

    public void Forget(string member) => _host?.Forget(member);

    public Task LeaveAsync(TimeSpan deadline) => _host?.LeaveAsync(deadline) ?? Task.CompletedTask;

    /// <summary>The server side of a full exchange of states; null if the body is from another cluster, or gossip has not
    /// started.</summary>
    public byte[]? HandleExchange(byte[] sealedBody) => _host?.HandleExchange(sealedBody);

    public async ValueTask DisposeAsync()
    {
        // The container registers it as two services and disposes both.
        if (Interlocked.Exchange(ref _host, null) is { } host)
            await host.DisposeAsync();
    }

    private void Begin(MemberFacts facts)
    {
        var host = new MembershipHost(
            new MembershipSetup
            {
                Facts = facts,
                Cluster = settings.Cluster,
                Keys = keys,
                Listen = settings.DaemonListensAt(),
                StateFolder = settings.Resolve(settings.StateFolder),
            },
            client,
            logs.CreateLogger<MembershipHost>(),
            time
        );
        _remembered =
        [
            .. host.Current.Members.Where(m => m.Name != settings.Name && m.Liveness != Liveness.Left).Select(m => m.Facts.DaemonUrl),
        ];
        _host = host;
        host.Start();
        host.Join(_expected);
        host.LookAt(_peers);
        _ = PumpAsync(host.Subscribe());
    }

    private async Task PumpAsync(ChannelReader<View> views)
    {
        await foreach (var view in views.ReadAllAsync())
            _views.Writer.TryWrite(view);
    }
}
