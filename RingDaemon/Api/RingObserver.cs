using System.Net.Security;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Api;

/// <summary>Asks every member about its state and creates the status of the whole ring.</summary>
public sealed class RingObserver(
    NodeSettings settings,
    IMembership membership,
    RingAgent agent,
    NodeObserver self,
    MemberClient members,
    LoadBalancerProbe balancer,
    RetentionWatch retention,
    DnsKeeper dns,
    RingCommands commands,
    SslClientAuthenticationOptions trust,
    TimeProvider time
)
{
    private static readonly TimeSpan MemberTimeout = TimeSpan.FromMilliseconds(800);

    /// <summary>The time in which all members must reach the position that any of them had at first. After that, the ring does not count as
    /// converged.</summary>
    private static readonly TimeSpan ConvergeTimeout = TimeSpan.FromMilliseconds(1000);

    /// <summary>Shorter than the time that the command line waits for this node's own answer.</summary>
    private static readonly TimeSpan RingTimeout = TimeSpan.FromMilliseconds(2500);

    /// <summary>How long <c>GET /v1/nodes/{name}</c> waits for that member.</summary>
    private static readonly TimeSpan WitnessTimeout = TimeSpan.FromMilliseconds(400);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The status of the ring.</summary>
    /// <param name="alone">A node that has not joined reports only itself. Otherwise it also asks the members in its settings.</param>
    /// <param name="cancel">Ends the call.</param>
    public Task<RingReport> StatusAsync(bool alone, CancellationToken cancel) => StatusAsync(alone, ConvergeTimeout, cancel);

    /// <summary>The status after asking each member only once. While posts are written, it is seldom converged.</summary>
    public Task<RingReport> QuickStatusAsync(CancellationToken cancel) => StatusAsync(alone: false, TimeSpan.Zero, cancel);

    private async Task<RingReport> StatusAsync(bool alone, TimeSpan convergeTimeout, CancellationToken cancel)
    {
        var sampling = balancer.LookAsync(cancel);
        var report = membership.Current.Find(settings.Name) is null
            ? await FromOutsideAsync(alone, cancel)
            : await FromInsideAsync(sampling, convergeTimeout, cancel);
        var sample = await sampling;
        var kind = Words.Find<LoadBalancerKind>(settings.LoadBalancer.Kind) ?? LoadBalancerKind.Unknown;
        var isOneCopy = settings.Posts.Acknowledge == Acknowledgement.Zone && report.ByZone().Count < 2;
        return (
            report with
            {
                LoadBalancer = new(kind, sample.Fault is null) { Stale = sample.IsStale },
                Acknowledge = isOneCopy ? Acknowledgement.One : settings.Posts.Acknowledge,
                Commands = commands.Form,
                Warnings = [.. report.Warnings, .. sample.Warnings, .. ForeignDataWarnings.Of(report.Nodes)],
            }
        ).Judged(sample.Fault, commands, settings.LoadBalancer.PerNode ? settings.Name : null);
    }

    /// <summary>Asks another member for its report. Null if it is unknown or does not answer.</summary>
    public async Task<NodeReport?> ReportOfAsync(string name, CancellationToken cancel) =>
        membership.Current.Find(name) is { } member
            ? await members.GetAsync<NodeReport>(member.Facts.DaemonUrl, "/v1/node?position=false", WitnessTimeout, cancel)
            : null;

    private string Board => settings.Web.PublicUrl.Length > 0 ? settings.Web.PublicUrl : settings.Web.LinksBegin;

    private async Task<RingReport> FromOutsideAsync(bool alone, CancellationToken cancel)
    {
        var asked = alone ? [] : settings.Daemon.Join.Where(url => url != settings.Daemon.Url);
        var answers = Task.WhenAll(asked.Select(url => members.GetAsync<RingReport>(url, "/v1/status?alone=true", RingTimeout, cancel)));
        var own = await self.ReportAsync(withPosition: false, cancel);
        var me = RingStatus.Outsider(settings, own);
        // The findings are computed again, because this node is one of the nodes now.
        return RingStatus.FromOutside(Board, me, [.. (await answers).OfType<RingReport>()]) with
        {
            Problems = [.. own.Problems.Where(p => p.IsCause)],
            Warnings = [],
        };
    }

    private async Task<RingReport> FromInsideAsync(Task<LoadBalancerSample> sampling, TimeSpan convergeTimeout, CancellationToken cancel)
    {
        var started = time.GetTimestamp();
        var view = membership.Current;
        var order = RingPlanner.Plan(view, settings.Name, agent.Report.Source, new Dictionary<string, string>()).Order;
        var silent = SilentAsync(view);
        var lost = ExplainAsync(view.Members.Where(m => m.Liveness is Liveness.Suspect or Liveness.Unreachable), areAlive: false);
        var answers = await AnswersAsync(view.Members, cancel);
        // One lost packet can delay a new connection by a second.
        Member[] again = [.. view.Members.Where(m => m.Liveness == Liveness.Alive && !answers.ContainsKey(m.Name))];
        var late = ExplainAsync(again, areAlive: true);
        foreach (var (name, answer) in await AnswersAsync(again, cancel))
            answers[name] = answer;
        var live = answers.Values.Where(a => a.MysqlUp).ToArray();
        var engine = settings.Database.Engine;
        // While posts are written, positions that are read one after the other always differ. So the ring is converged if all members reach
        // the position that any of them had at first.
        var goal = RingStatus.UnionOf(engine, live);
        var converged = false;
        while (goal is not null)
        {
            var behind = answers
                .Values.Where(a => a.MysqlUp && !(a.Position is { } p && GtidSet.Parse(engine, p).Contains(goal)))
                .ToArray();
            converged = behind.Length == 0;
            if (converged || time.GetElapsedTime(started) >= convergeTimeout)
                break;
            await Task.Delay(RetryInterval, time, cancel);
            foreach (var (name, answer) in await AnswersAsync(view.Members, cancel))
                answers[name] = answer;
        }
        // All members can have executed all transactions and still have different rows, if somebody changed a row by hand.
        converged &= DifferingRows.Of(answers.Values.Select(a => (a.Name, a.Compared))) is null;
        var outlooks = retention.Outlooks.ToDictionary(o => o.Name, StringComparer.Ordinal);
        var report = RingStatus.Of(Board, view, order, answers, (await sampling).Backends, converged).WithSilent(await silent);
        report = report with
        {
            DnsName = dns.Settings?.Name,
            Problems = ProblemsOf(answers.Values),
            Warnings = SkippedRowWarnings.Merge(answers.Values),
            Nodes = [.. report.Nodes.Select(n => n.WithHeartbeats(answers) with { Logs = outlooks.GetValueOrDefault(n.Name) })],
        };
        NodeBackup[] backups = [.. answers.Values.Select(a => a.Backup).OfType<NodeBackup>()];
        report = report.WithBackups(backups, time.GetUtcNow()).WithBackupProblems(backups, settings.AlertAfterSeconds, commands);
        report = report.WithTakeover(settings.IsSilent(), settings.Takeover(), backups, commands);
        // An explanation is out of date if gossip has lost or found its member since.
        return (await late)
            .Concat(await lost)
            .OfType<RingProblem>()
            .Where(found => !answers.ContainsKey(found.Node) && IsAlive(view, found.Node) == IsAlive(membership.Current, found.Node))
            .Aggregate(report, (ring, missing) => ring.WithUnreached(missing, settings.Name));
    }

    private static bool IsAlive(View view, string name) => view.Find(name) is { Liveness: Liveness.Alive };

    private Task<RingProblem?[]> ExplainAsync(IEnumerable<Member> which, bool areAlive) =>
        Task.WhenAll(
            which.Select(m => MissingReport.ExplainAsync(m.Name, settings.Name, settings.Reach(m.Facts.DaemonUrl), areAlive, trust, time))
        );

    /// <summary>Members that gossip does not reach. Often only their daemons have failed, and status must not say more.</summary>
    private async Task<Dictionary<string, SilentMember>> SilentAsync(View view)
    {
        var silent = view.Members.Where(m => m.Liveness is Liveness.Suspect or Liveness.Unreachable);
        var found = await Task.WhenAll(silent.Select(async m => (m.Name, Answers: await SilentMember.LookAsync(m.Facts, trust, time))));
        return found.ToDictionary(f => f.Name, f => f.Answers, StringComparer.Ordinal);
    }

    /// <summary>Several nodes can find the same problem. What a node says about itself is more exact. It can have several of the same name,
    /// like two wrong settings. For lost rows, each node names its own binary logs, so the one with the oldest logs counts.</summary>
    internal static IReadOnlyList<RingProblem> ProblemsOf(IEnumerable<NodeReport> answers) =>
        [
            .. answers
                .SelectMany(a => a.Problems, (a, problem) => (Finder: a, Problem: problem))
                .GroupBy(p => (p.Problem.Node, p.Problem.Problem))
                .SelectMany(same =>
                    same.Key.Problem == ProblemKind.RowsLost.Name
                        ? same.OrderBy(p => p.Finder.Phase != NodePhase.Serving).ThenBy(p => p.Finder.Purged).Take(1)
                        : same.GroupBy(p => p.Finder.Name).MaxBy(found => found.Key == same.Key.Node)!
                )
                .Select(p => p.Problem),
        ];

    private async Task<Dictionary<string, NodeReport>> AnswersAsync(IEnumerable<Member> which, CancellationToken cancel)
    {
        var asked = await Task.WhenAll(
            which
                .Where(m => m.Liveness != Liveness.Left)
                .Select(async m =>
                    m.Name == settings.Name
                        ? await self.ReportAsync(withPosition: true, cancel)
                        : await members.GetAsync<NodeReport>(m.Facts.DaemonUrl, "/v1/node", MemberTimeout, cancel)
                )
        );
        return asked.OfType<NodeReport>().DistinctBy(a => a.Name).ToDictionary(a => a.Name, StringComparer.Ordinal);
    }
}
