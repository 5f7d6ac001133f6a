using Connect.Cli.Local;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;

namespace Connect.Cli.Upgrades;

/// <summary>The nodes that the ring had at the start of an upgrade, and the calls to their daemons.</summary>
internal sealed class UpgradeMembers
{
    /// <summary>Each status asks all nodes, so it is not read more often.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>The first page of a board that has just started can take seconds.</summary>
    private static readonly HttpClient Boards = new(
        new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectTimeout = TimeSpan.FromSeconds(5),
        }.WrapSocketErrors()
    )
    {
        Timeout = TimeSpan.FromSeconds(30),
    };

    private readonly RingConnection _ring;
    private readonly IReadOnlyList<NodeStatus> _nodes;

    private UpgradeMembers(RingConnection ring, IReadOnlyList<NodeStatus> nodes, TimeSpan wait) =>
        (_ring, _nodes, Wait) = (ring, nodes, wait);

    /// <summary>The longest wait for one step.</summary>
    public TimeSpan Wait { get; }

    /// <summary>In ring order.</summary>
    public IReadOnlyList<string> Names => [.. _nodes.Select(node => node.Name)];

    public RingCommands Commands => _ring.Commands;

    /// <exception cref="DaemonUnreachableException">No daemon answers.</exception>
    public static async Task<UpgradeMembers> FindAsync(RingConnection ring, TimeSpan wait, CancellationToken cancel) =>
        new(ring, [.. (await ring.StatusAsync(cancel)).Value.Nodes.Where(node => node.State != NodeState.Left)], wait);

    public DaemonClient Daemon(string name) => _ring.Daemon(_nodes.First(node => node.Name == name).Daemon.Url);

    public string BoardOf(string name)
    {
        var announced = _nodes.First(node => node.Name == name).Web.Url;
        return _ring.Installed?.Reach(announced) ?? announced;
    }

    /// <returns>The HTTP status of a path on the board of a node; null if the board does not answer.</returns>
    public async Task<int?> AskBoardAsync(string name, string path, CancellationToken cancel)
    {
        try
        {
            using var answer = await Boards.GetAsync(new Uri(new Uri(BoardOf(name)), path), cancel);
            return (int)answer.StatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Makes the health check of load balancers, because the status says nothing about those that Connect does not manage.
    /// If a firewall keeps this command from the board, it is enough that the daemon reaches it.</summary>
    /// <returns>What is missing; null if nothing is.</returns>
    public async Task<string?> WhyNotReadyAsync(string name, CancellationToken cancel)
    {
        // Before the board is asked, because it can start between the two calls.
        var isUp = (await NodeAsync(name, cancel)).WebUp;
        return await AskBoardAsync(name, "/health/ready", cancel) switch
        {
            503 => $"the board of {name} is not ready (/health/ready at {BoardOf(name)} says why)",
            _ when !isUp => $"the board of {name} does not answer",
            _ => null,
        };
    }

    public async Task<NodeReport> NodeAsync(string name, CancellationToken cancel) =>
        (await Daemon(name).GetAsync("/v1/node?position=false", cancel)).Read<NodeReport>();

    public async Task<UpgradeReport> ReportAsync(string name, CancellationToken cancel) =>
        (await Daemon(name).GetAsync("/v1/upgrade", cancel)).Read<UpgradeReport>();

    /// <returns>Null if the daemon does not answer.</returns>
    public Task<UpgradeReport?> TryReportAsync(string name, CancellationToken cancel) =>
        TryAsync<UpgradeReport>(name, "/v1/upgrade", cancel);

    /// <summary>The reports of the nodes that answer, in ring order.</summary>
    public Task<IReadOnlyList<UpgradeReport>> ReportsAsync(CancellationToken cancel) => AllAsync<UpgradeReport>("/v1/upgrade", cancel);

    /// <summary>The status as each answering node sees it. Each one can have its own load balancer.</summary>
    public Task<IReadOnlyList<RingReport>> StatusesAsync(CancellationToken cancel) => AllAsync<RingReport>("/v1/status", cancel);

    /// <summary>Repeats a check until it finds nothing. It is also repeated if a daemon does not answer.</summary>
    /// <param name="missing">Returns what is still missing, without a full stop; null if nothing is.</param>
    /// <param name="wait">The longest wait; null for <see cref="Wait"/>.</param>
    /// <exception cref="UpgradeException">The time is over.</exception>
    public async Task UntilAsync(Func<Task<string?>> missing, CancellationToken cancel, TimeSpan? wait = null)
    {
        string? last = null;
        if (!await Eventually.TrueAsync(async _ => (last = await CheckAsync()) is null, wait ?? Wait, Pause, cancel))
            throw new UpgradeException($"after {(wait ?? Wait).TotalSeconds:0} s, {last}");

        async Task<string?> CheckAsync()
        {
            try
            {
                return await missing();
            }
            catch (Exception e) when (IsSilence(e))
            {
                return e.Message.TrimEnd('.');
            }
        }
    }

    /// <summary>Whether an exception means that a daemon is down or busy.</summary>
    public static bool IsSilence(Exception e) => e is DaemonUnreachableException or DaemonRefusedException { Status: >= 500 };

    private async Task<IReadOnlyList<T>> AllAsync<T>(string path, CancellationToken cancel)
        where T : class => [.. (await Task.WhenAll(Names.Select(name => TryAsync<T>(name, path, cancel)))).OfType<T>()];

    private async Task<T?> TryAsync<T>(string name, string path, CancellationToken cancel)
        where T : class
    {
        try
        {
            return (await Daemon(name).GetAsync(path, cancel)).Read<T>();
        }
        catch (Exception e) when (IsSilence(e))
        {
            return null;
        }
    }
}
