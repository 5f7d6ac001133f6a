using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Checks;

/// <summary>Asks the other nodes what they find on their own servers.</summary>
public sealed class OtherNodes(NodeSettings settings, IMembership membership, MemberClient members)
{
    private static readonly TimeSpan MemberTimeout = TimeSpan.FromMilliseconds(800);

    /// <summary>There are no other members.</summary>
    public bool IsAlone => membership.Discovered && Others.All(m => m.Liveness == Liveness.Left);

    /// <summary>The server id of this node; 0 if it is not in the ring.</summary>
    public uint ServerId => membership.Current.Find(settings.Name)?.Facts.ServerId ?? 0;

    private IEnumerable<Member> Others => membership.Current.Members.Where(m => m.Name != settings.Name);

    /// <returns>The answers by name.</returns>
    public Task<Dictionary<string, NodeReport>> AskAsync(CancellationToken cancel) => AskAsync("", cancel);

    /// <summary>What is different in the tables of the nodes that answer. They read the definitions for this.</summary>
    public async Task<IReadOnlyDictionary<string, TableDifferences>> TablesAsync(CancellationToken cancel) =>
        (await AskAsync("&tables=true", cancel))
            .Where(a => a.Value.Tables is not null)
            .ToDictionary(a => a.Key, a => a.Value.Tables!, StringComparer.Ordinal);

    /// <summary>What makes the rows of a member unfit for this node, whose own tables are as expected; null if nothing does.</summary>
    public async Task<string?> WrongTablesAsync(string name, TableDifferences? mine, CancellationToken cancel) =>
        mine is { Damaging: "" } && (await TablesAsync(cancel)).GetValueOrDefault(name) is { Damaging: not "" } theirs
            ? theirs.Damaging
            : null;

    private async Task<Dictionary<string, NodeReport>> AskAsync(string also, CancellationToken cancel)
    {
        var answers = await Task.WhenAll(
            Others
                .Where(m => m.Liveness is Liveness.Alive or Liveness.Suspect)
                .Select(m => members.GetAsync<NodeReport>(m.Facts.DaemonUrl, "/v1/node?position=false" + also, MemberTimeout, cancel))
        );
        return answers
            .OfType<NodeReport>()
            .Where(a => a.Name != settings.Name)
            .DistinctBy(a => a.Name)
            .ToDictionary(a => a.Name, StringComparer.Ordinal);
    }
}
