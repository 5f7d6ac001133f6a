using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Api;

/// <summary>Reads the audit logs and explanations of members for the console, and tells members what operators have done.</summary>
public sealed class MemberReports(NodeSettings settings, IMembership membership, MemberClient members)
{
    /// <summary>The most entries in a merged audit log.</summary>
    public const int MaxEntries = 200;

    /// <summary>How many entries of each node are searched for requests of operators. A daemon returns no more.</summary>
    private const int Searched = 1000;

    /// <summary>A member reads up to 8 MiB of its audit log. A frozen one delays the answer by this time until gossip notices it.</summary>
    private static readonly TimeSpan MemberTimeout = TimeSpan.FromSeconds(1.5);

    /// <summary>The addresses of the other members' daemons that may answer.</summary>
    public IReadOnlyList<string> OtherDaemons =>
        [
            .. membership
                .Current.Members.Where(m => m.Name != settings.Name && m.Liveness is Liveness.Alive or Liveness.Suspect)
                .Select(m => m.Facts.DaemonUrl),
        ];

    /// <summary>Sends news to daemons once. Those that do not answer in time miss it.</summary>
    public Task TellAsync(IEnumerable<string> daemons, string path, object news) =>
        Task.WhenAll(daemons.Select(url => members.PostAsync<object>(url, path, news, MemberTimeout, CancellationToken.None)));

    /// <summary>The address of a node's daemon; null if it is not a member. This node has one also before it joins.</summary>
    public string? DaemonOf(string node)
    {
        if (node == settings.Name)
            return settings.Daemon.Url;
        return membership.Current.Find(node) is { Liveness: not Liveness.Left } member ? member.Facts.DaemonUrl : null;
    }

    /// <summary>Why a node uses its source; null if it does not answer.</summary>
    public Task<ExplainReport?> ExplainAsync(string node, CancellationToken cancel) => AskAsync<ExplainReport>(node, "/v1/explain", cancel);

    /// <summary>The newest entries of all members in one list.</summary>
    /// <param name="limit">1 to <see cref="MaxEntries"/>.</param>
    /// <param name="node">Only this node's entries; null for all.</param>
    /// <param name="requested">Only what an operator requested.</param>
    /// <param name="cancel">Ends the call.</param>
    public async Task<MergedAuditReport> AuditAsync(int limit, string? node, bool requested, CancellationToken cancel)
    {
        limit = Math.Clamp(limit, 1, MaxEntries);
        var all = membership.Current.Members.Where(m => m.Liveness != Liveness.Left).Select(m => m.Name).Union([settings.Name]);
        var path = $"/v1/audit?limit={(requested ? Searched : limit)}";
        var logs = await Task.WhenAll(
            (node is null ? all : [node]).Select(async name => (Name: name, Log: await AskAsync<AuditReport>(name, path, cancel)))
        );
        var entries = logs.SelectMany(l => l.Log?.Items ?? []).Where(e => !requested || e.Operator is not null);
        return new([.. entries.OrderByDescending(e => e.At).Take(limit)], [.. logs.Where(l => l.Log is null).Select(l => l.Name)]);
    }

    private async Task<T?> AskAsync<T>(string node, string path, CancellationToken cancel)
        where T : class =>
        DaemonOf(node) is { } url && membership.Current.Find(node) is not { Liveness: Liveness.Unreachable }
            ? await members.GetAsync<T>(url, path, MemberTimeout, cancel)
            : null;
}
