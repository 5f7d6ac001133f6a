using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Convergence.Locks;

/// <summary>Locks documents for this node's board on all nodes that serve, and grants the locks of other nodes (docs/adr/0060). All nodes
/// ask the members in the order of their names, so two requests never wait for each other.</summary>
/// <param name="client">With connections of its own, because these calls wait.</param>
public sealed class DocumentLocks(
    IMembership membership,
    MemberClient client,
    ILatestRevisions revisions,
    NodeSettings settings,
    TimeProvider time
)
{
    public const string TakePath = "/v1/locks/member/take",
        ReleasePath = "/v1/locks/member/release";

    /// <summary>Time for the answer of a member after it has waited. 250 ms.</summary>
    private static readonly TimeSpan AnswerMargin = TimeSpan.FromMilliseconds(250);

    private static readonly LockGrant Busy = LockGrant.Refused("another request is changing it");

    private readonly LockTable _table = new(time);

    /// <summary>Gets the lock from all nodes that serve. One may be silent, because an acknowledged revision is on two.</summary>
    public async Task<LockGrant> TakeAsync(DocumentLock request)
    {
        var (began, view) = (time.GetTimestamp(), membership.Current);
        List<string> serving = [settings.Name, .. view.ServingExcept(settings.Name).Select(member => member.Name)];
        if (request.Majority && !IsMajority(view, serving))
            return NoMajority(view, serving);
        // A single member beside a ring counts as the silent one. It gets no traffic, and its revisions may not arrive.
        List<string> granted = [],
            silent = RingOrder.Of(view).ApartFrom(settings.Name) is [var one] && serving.Count > 2 && serving.Contains(one) ? [one] : [];
        Guid? latest = null;
        foreach (var name in serving.Except(silent).Order(StringComparer.Ordinal).ToArray())
        {
            var left = request.WaitMilliseconds - (int)time.GetElapsedTime(began).TotalMilliseconds;
            if (left <= 0)
                return GiveUp(silent.Count > 0 ? NoAnswer() : Busy);
            var grant = await AskAsync(view, name, request with { WaitMilliseconds = left });
            (grant is null ? silent : granted).Add(name);
            if (grant?.Refusal is not null)
                return GiveUp(grant);
            latest = Nullable.Compare(grant?.Latest, latest) > 0 ? grant!.Latest : latest;
        }
        if (silent.Count > 1 || granted.Count <= silent.Count)
            return GiveUp(NoAnswer());
        if (request.Majority && !IsMajority(view, granted))
            return GiveUp(NoMajority(view, granted));
        _ = ReleaseAsync(new(request, silent, null)); // it may have granted the lock too late
        return new(null, granted, latest);

        LockGrant NoAnswer() => LockGrant.Refused($"it got no answer from {string.Join(" and ", silent)}");

        LockGrant GiveUp(LockGrant refusal)
        {
            _ = ReleaseAsync(new(request, [.. granted, .. silent], null));
            return refusal;
        }
    }

    /// <summary>Releases the lock on all nodes that granted it, and says whether it has held.</summary>
    public async Task<LockOutcome> ReleaseAsync(LockRelease release)
    {
        var view = membership.Current;
        var answers = await Task.WhenAll(release.Members.Select(async name => (Name: name, Outcome: await TellAsync(view, name, release))));
        var confirmed = answers.Where(answer => answer.Outcome?.IsConfirmed == true).Select(answer => answer.Name).ToList();
        return new(
            answers.Any(answer => answer.Outcome?.IsLost == true),
            release.Lock.Majority ? IsMajority(view, confirmed) : 2 * confirmed.Count > answers.Length
        );
    }

    /// <summary>This node's part of the lock of another node. It reads the revision after the earlier holder has ended.</summary>
    public async Task<LockGrant> GrantAsync(DocumentLock request, CancellationToken cancel)
    {
        var isGranted = false;
        try
        {
            if (!await _table.TakeAsync(request, cancel))
                return Busy;
            var latest = await revisions.ReadAsync(request.Collection, request.Key, cancel);
            isGranted = !cancel.IsCancellationRequested;
            return isGranted ? new(null, [settings.Name], latest) : Busy;
        }
        finally
        {
            if (!isGranted)
                _table.Release(request.Id);
        }
    }

    /// <summary>This node's part of the release of another node.</summary>
    public async Task<LockOutcome> EndAsync(LockRelease release, CancellationToken cancel)
    {
        var outcome = End(release.Lock);
        if (outcome.IsLost || release is not { Lock.Majority: true, Revision: { } revision })
            return outcome;
        return outcome with { IsConfirmed = await revisions.ReadAsync(release.Lock.Collection, release.Lock.Key, cancel) >= revision };
    }

    private LockOutcome End(DocumentLock request) => _table.Release(request.Id) ? new(false, true) : new(true, false);

    /// <summary>The board reads the revision of its own node itself.</summary>
    /// <returns>Null if the member did not answer.</returns>
    private async Task<LockGrant?> AskAsync(View view, string name, DocumentLock request)
    {
        if (name == settings.Name)
            return await _table.TakeAsync(request, CancellationToken.None) ? new(null, [name], null) : Busy;
        var deadline = TimeSpan.FromMilliseconds(request.WaitMilliseconds) + AnswerMargin;
        return await client.PostAsync<LockGrant>(view.Find(name)!.Facts.DaemonUrl, TakePath, request, deadline, CancellationToken.None);
    }

    private async Task<LockOutcome?> TellAsync(View view, string name, LockRelease release)
    {
        if (name == settings.Name)
            return End(release.Lock);
        return view.Find(name)?.Facts.DaemonUrl is { } url
            ? await client.PostAsync<LockOutcome>(url, ReleasePath, release, DocumentLock.ReleaseDeadline, CancellationToken.None)
            : null;
    }

    private List<string> MembersOf(View view) =>
        [.. view.Members.Where(m => m.Liveness != Liveness.Left).Select(m => m.Name).Union([settings.Name]).Order(StringComparer.Ordinal)];

    private bool IsMajority(View view, List<string> nodes)
    {
        var members = MembersOf(view);
        return new Quorum(nodes.Count, members.Count, members[0], nodes.Contains(members[0])).Holds;
    }

    private LockGrant NoMajority(View view, List<string> nodes) =>
        new(
            $"This collection accepts conditional changes only with a majority of the nodes, and {settings.Name} has "
                + $"{nodes.Count} of {MembersOf(view).Count}. Nothing was changed. Try again later, or through another node.",
            [],
            null
        );
}
