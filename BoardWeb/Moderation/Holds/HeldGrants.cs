using Connect.BoardWeb.Data.Acts;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Moderation.Holds;

/// <summary>A grant that waits for an administrator.</summary>
/// <param name="Cause">The id of the act that took the right, or of the held one that gave it.</param>
public sealed record HeldGrant(Act Grant, Guid Cause);

/// <summary>Reads and writes the state of held grants.</summary>
public sealed class HeldGrants(ActReader acts, GrantReversal reversal, WriteBatcher writes)
{
    /// <summary>The number of grants in one write.</summary>
    public const int AtOnce = 100;

    /// <summary>The earliest first.</summary>
    /// <param name="first">The lowest id.</param>
    public async Task<List<HeldGrant>> WaitingAsync(Guid first, int limit, CancellationToken cancel)
    {
        var waiting = await acts.WaitingAsync(first, limit, cancel);
        var found = await acts.FindAsync(waiting.Select(each => each.Act), cancel);
        return [.. waiting.Join(found, each => each.Act, act => act.Id, (each, act) => new HeldGrant(act, each.Cause))];
    }

    /// <summary>Of the first grants that wait, it discards those on which somebody has decided in the usual way, and those whose rows an
    /// operator has deleted.</summary>
    internal async Task DiscardReplacedAsync(CancellationToken cancel)
    {
        var replaced = new List<(Guid Act, Guid Cause)>();
        foreach (var each in await acts.WaitingAsync(Guid.Empty, AtOnce, cancel))
            if (
                await acts.FindAsync([each.Act], cancel) is not [var grant]
                || await reversal.GiveAgainAsync(grant, Guid.Empty, cancel) is null
            )
                replaced.Add(each);
        // A confirmation can have arrived meanwhile.
        if (replaced.Count > 0 && replaced.Intersect(await acts.WaitingAsync(Guid.Empty, AtOnce, cancel)).ToList() is [_, ..] left)
            await writes.WriteAsync(new(next => [.. left.Select(each => new NewHold(next(), each.Act, NewHold.Discarded, each.Cause))]));
    }

    /// <summary>Writes again what people have chosen for the keys of these acts, if the board has overruled it without knowing.</summary>
    internal async Task KeepChoicesAsync(List<Act> arrived, CancellationToken cancel)
    {
        foreach (var act in arrived.Where(act => act.Row.Table.Key.Count > 0 && act.Row.Table != CoreTables.HeldGrant))
            if (await reversal.OverruledAsync(act.Row, cancel) is [_, ..] rows)
                await writes.WriteAsync(new(next => [.. rows.Select(row => Numbered(next(), row, Act.HoldingReason))]));
    }

    internal async Task HoldAsync(List<Hold> holds)
    {
        foreach (var some in holds.Chunk(AtOnce))
            await writes.WriteAsync(new(next => [.. Rows(next, some)]));

        static bool Waits(Hold hold) => hold.Rows.Count > 0 && !GrantReversal.IsFinal(hold.Grant);

        static IEnumerable<NewRow> Rows(Func<Guid> next, Hold[] some)
        {
            foreach (var hold in some)
            {
                foreach (var row in hold.Rows)
                    yield return Numbered(next(), row, Act.HoldingReason);
                var state = Waits(hold) ? NewHold.Held : NewHold.Discarded;
                yield return new NewHold(next(), hold.Grant.Id, state, hold.Cause.Id) { Holder = hold.Grant.Subject };
            }
            foreach (var account in AccountsOf(some.Where(Waits).Select(hold => hold.Grant)))
                yield return new NewDecision(next(), account, CredentialKinds.HeldGrant, NewHold.Held, account, Act.HoldingReason);
        }
    }

    /// <summary>Saves the answer of an administrator, with an entry in the log.</summary>
    /// <param name="rows">They give the grants again.</param>
    internal Task<WriteResult> AnswerAsync(Guid by, List<HeldGrant> grants, string state, List<NewRow> rows) =>
        writes.WriteAsync(
            new(next =>
                [
                    .. rows.Select(row => Numbered(next(), row, "")),
                    .. grants.Select(each => new NewHold(next(), each.Grant.Id, state, each.Cause)),
                    .. AccountsOf(grants.Select(each => each.Grant))
                        .Select(account => new NewDecision(next(), account, CredentialKinds.HeldGrant, state, by, "")),
                ]
            )
            {
                Everywhere = true,
            }
        );

    private static IEnumerable<Guid> AccountsOf(IEnumerable<Act> grants) => grants.Select(grant => grant.Account).OfType<Guid>().Distinct();

    /// <summary>Reasons are not copied, because their erasure would miss the copy.</summary>
    private static NewRow Numbered(Guid id, NewRow row, string reason) =>
        new(id, row.Table, (row.Table == CoreTables.Decision ? row.With("reason", reason) : row).Values);
}
