using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Acts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Moderation.Holds;

/// <summary>A grant that must not count.</summary>
/// <param name="Cause">The act that took the right, or the held one that gave it.</param>
/// <param name="Rows">They take it back.</param>
public sealed record Hold(Act Grant, Act Cause, List<NewRow> Rows);

/// <summary>Applies the <see cref="HoldRule"/> to stored acts. Either the grant or the revocation can arrive last.</summary>
public sealed class HoldSearch(ActReader acts, GrantReversal reversal, AccountCache accounts, TopicDirectory directory, TimeProvider time)
{
    /// <summary>The grants that must be held because of these acts, with all that followed from them.</summary>
    public async Task<List<Hold>> FindAsync(List<Act> arrived, CancellationToken cancel)
    {
        var doubts = new PriorityQueue<(Act Grant, Act Cause), Guid>();
        var grants = arrived
            .Where(act => act.Gives)
            .SelectMany(act => act.Basis, (act, basis) => (act, basis))
            .ToLookup(x => x.basis, x => x.act);
        foreach (var revocation in await acts.TakingFromAsync(grants.Select(of => of.Key), cancel))
            Doubt(await EndedAsync(revocation, [.. grants[revocation.Subject!.Value]], cancel));
        foreach (var revocation in arrived.Where(act => act.Takes))
            Doubt(await EndedAsync(revocation, among: null, cancel));

        var (holds, held) = (new List<Hold>(), new HashSet<Guid>());
        // A long chain of tokens of one account needs one query.
        var later = new Dictionary<(Guid?, long), (long Turn, List<Act> Grants)>();
        while (doubts.TryDequeue(out var doubt, out var row))
        {
            var (grant, key) = (doubt.Grant, (doubt.Grant.Subject, doubt.Grant.Origin));
            // The state is read last, so that the rows of another node's hold do not look like a later decision.
            if (
                held.Contains(row)
                || await reversal.TakeBackAsync(grant, held, cancel) is not { } rows
                || await acts.StateOfAsync(row, cancel) is not null
            )
                continue;
            held.Add(row);
            holds.Add(new(grant, doubt.Cause, rows));
            if (!later.TryGetValue(key, out var known) || known.Turn > grant.Turn)
                later[key] = known = (grant.Turn, await acts.AfterAsync(grant, until: null, cancel));
            Doubt(await WhereAsync(HoldRule.Follows, grant, known.Grants, cancel));
        }
        return holds;

        void Doubt(List<(Act Grant, Act Cause)> found) => found.ForEach(each => doubts.Enqueue(each, each.Grant.Row.Id));
    }

    /// <param name="among">Null for the stored grants that have not seen the revocation.</param>
    private async Task<List<(Act Grant, Act Cause)>> EndedAsync(Act revocation, List<Act>? among, CancellationToken cancel)
    {
        if (revocation.Row.Table == CoreTables.HeldGrant)
            return await FollowersAsync(revocation, among?.FindAll(grant => !grant.Saw(revocation)), cancel);
        var ended = await WhereAsync(HoldRule.Ends, revocation, among ?? await acts.BesideAsync(revocation, cancel), cancel);
        if (ended.Count == 0 || revocation.Row.Table.Key.Count == 0)
            return ended;
        var history = await acts.HistoryAsync(revocation.Row, cancel);
        return ended.FindAll(each => !HoldRule.IsGivenBack(revocation, each.Grant, history));
    }

    private async Task<List<(Act Grant, Act Cause)>> FollowersAsync(Act hold, List<Act>? among, CancellationToken cancel) =>
        among is not []
        && await acts.FindAsync([hold.Row.IdIn("act_id")], cancel) is [var held]
        && await acts.StateOfAsync(held.Row.Id, cancel) != NewHold.Confirmed
            ? await WhereAsync(HoldRule.Follows, held, among ?? await acts.AfterAsync(held, hold, cancel), cancel)
            : [];

    private async Task<List<(Act Grant, Act Cause)>> WhereAsync(
        Func<Act, Act, bool, bool> rule,
        Act cause,
        List<Act> grants,
        CancellationToken cancel
    )
    {
        var found = new List<(Act, Act)>();
        foreach (var grant in grants.Where(grant => rule(cause, grant, true)))
            if (rule(cause, grant, await HasLostChannelAsync(grant, cancel)))
                found.Add((grant, cause));
        return found;
    }

    private async Task<bool> HasLostChannelAsync(Act grant, CancellationToken cancel) =>
        HoldRule.NeedsChannel(grant)
        && grant is { Subject: { } topic, Account: { } id }
        && directory.Known.Contains(topic)
        && await accounts.FindAsync(id, cancel) is { } account
        && !directory
            .Known.ChannelsModeratedBy(Viewer.Of(Identity.Of(account, Act.Holding, time.GetUtcNow())))
            .Contains(directory.Known.ChannelOf(topic));
}
