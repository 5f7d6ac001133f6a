using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;

namespace Connect.BoardWeb.Moderation.Providers;

/// <summary>Finds the checks on which some access still depends: to the board, or to the groups of a provider.</summary>
public sealed class OpenChecks(
    BoardSettingsReader settings,
    ProviderPeople people,
    GroupDirectory groups,
    LatestRows rows,
    TimeProvider time
)
{
    private ProviderRules Rules => settings.Current.Providers;

    public async Task<List<ProviderCheck>> AllAsync(CancellationToken cancel) =>
        await OfAsync(await people.AllAsync(Rules.Required, cancel), cancel);

    /// <summary>The check as it is now; null if nothing depends on it any more.</summary>
    public async Task<ProviderCheck?> AgainAsync(ProviderCheck check, CancellationToken cancel) =>
        await people.FindAsync(check.Account, Rules.Required, cancel) is { } person
            ? (await OfAsync([person], cancel)).Find(found => found.GroupsOf == check.GroupsOf)
            : null;

    /// <summary>The rows that end the access. Somebody who is added to a group again gets a new warning.</summary>
    public Write EndOf(ProviderCheck check)
    {
        if (check.GroupsOf.Length == 0)
            return new(next => [ProviderSignIns.Suspension(next(), check.Account, isSuspended: true)]);
        var left = WarnedOf(check).ToList();
        return new(next => [.. left.SelectMany(change => change.Rows(next)), (check with { EndsAt = 0 }).ToRow(next())])
        {
            After = GroupChange.After(left),
        };
    }

    private IEnumerable<GroupChange> GroupsOf(ProviderCheck check) =>
        from mapping in Rules.Mappings
        where mapping.Rule.Provider == check.GroupsOf
        let found = groups.Known.Find(mapping.Rule.Group!.Value)
        where found is not null && groups.Known.MembershipOf(found.Id, check.Account).IsPresent
        select new GroupChange(found, check.Account, Joins: false, mapping.By, check.GroupsOf);

    /// <summary>A warning does not cover a group that the person joined later. An id from a clock that was ahead delays nothing.</summary>
    private IEnumerable<GroupChange> WarnedOf(ProviderCheck check) =>
        from change in GroupsOf(check)
        let joined = groups.Known.MembershipOf(change.Group.Id, check.Account).Id
        where !RowOrder.IsAfter(joined, check.Id) || joined > Uuid7.Horizon(time.GetUtcNow())
        select change;

    private async Task<List<ProviderCheck>> OfAsync(List<ProviderPerson> all, CancellationToken cancel)
    {
        var ofBoard = all.Where(person => person.HasAccess || !(Rules.IsOn || person.IsProgram))
            .ToDictionary(person => person.Id, person => person.Check);
        List<ProviderCheck> open = Rules.IsOn ? [.. ofBoard.Values] : [];
        var providers = Rules.Mappings.Select(mapping => mapping.Rule.Provider).ToHashSet();
        foreach (var account in Rules.Mappings.Count == 0 ? [] : ofBoard.Keys.Chunk(ProviderPeople.ReadAtOnce))
        {
            var stored = await rows.ReadAsync<ProviderCheck>(ProviderCheck.Order, new { account }, cancel);
            var unconfirmed = account.SelectMany(_ => providers, (id, provider) => new ProviderCheck(id, GroupsOf: provider));
            var found = stored
                .Select(check => WarnedOf(check).Any() ? check : check with { EndsAt = 0 })
                .UnionBy(unconfirmed, check => (check.Account, check.GroupsOf));
            // If the same provider keeps the person on the board, one warning is enough, and the suspension closes the groups too.
            open.AddRange(found.Where(c => GroupsOf(c).Any() && Rules.RequiredOf(c.GroupsOf)?.Key != ofBoard[c.Account].RuleKey));
        }
        return open;
    }
}
