using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Ring;
using Connect.BoardWeb.Web;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Authorization;

namespace Connect.BoardWeb.Pages.Operations;

/// <summary>
/// The status page of the ring for operators. It shows problems with the commands that fix them, but changes nothing itself.
/// </summary>
[Authorize(Roles = Roles.Administrator)]
public sealed class OpsModel(IRingDaemonClient daemon, NodeSettings settings, TimeProvider time, LastWrite lastWrite) : BoardPage(lastWrite)
{
    /// <summary>The number of shown entries of the audit log.</summary>
    private const int Entries = 20;

    /// <summary>The state of the ring; null if the daemon does not answer.</summary>
    public RingReport? Ring { get; private set; }

    /// <summary>A summary of the state.</summary>
    public static string Summary(RingReport ring)
    {
        if (!ring.Healthy)
            return T["OpsProblems"];
        return ring.Warnings.Count == 0 ? T["OpsHealthy"] : T["OpsNotes"];
    }

    /// <summary>The command that shows the same in a terminal.</summary>
    public string StatusCommand { get; } = RingCommands.Of(settings).Verb("status");

    /// <summary>The latest actions of this node's daemon, newest first.</summary>
    public IReadOnlyList<AuditEntry> Actions { get; private set; } = [];

    /// <summary>Why the state of the ring is not available.</summary>
    public string? Fault { get; private set; }

    public DateTimeOffset Now { get; } = time.GetUtcNow();

    public async Task OnGetAsync(CancellationToken cancel)
    {
        try
        {
            var (ring, done) = (daemon.RingAsync(cancel), daemon.AuditAsync(Entries, cancel));
            await Task.WhenAll(ring, done);
            (Ring, Actions) = (await ring, (await done).Items);
        }
        catch (RingDaemonException e)
        {
            Fault = e.Message;
        }
    }

    /// <summary>True if the node is alive. A failed node keeps its place in the order, but no link leads to it.</summary>
    public bool IsAlive(string name) => Ring?.Nodes.Any(n => n.Name == name && n.State == NodeState.Alive) ?? false;

    /// <summary>Describes the state of a node in one line.</summary>
    public static string Describe(NodeStatus node, LoadBalancerStatus balancer)
    {
        var parts = new List<string> { node.Source is { } source ? T["OpsSource", source, node.Replication.Word()] : T["OpsNoSource"] };
        if (node.LagSeconds is { } lag)
            parts.Add(T["OpsLag", lag]);
        if (balancer is { Kind: not LoadBalancerKind.None, Stale: false })
            parts.Add(node.InLoadBalancer ? T["OpsTraffic"] : T["OpsNoTraffic"]);
        foreach (var (isUp, name) in new[] { (node.Mysql.Up, node.Engine), (node.Web.Up, "BoardWeb"), (node.Daemon.Up, "RingDaemon") })
            parts.Add(isUp ? T["OpsUp", name] : T["OpsDown", name]);
        return string.Join(" · ", parts);
    }
}
