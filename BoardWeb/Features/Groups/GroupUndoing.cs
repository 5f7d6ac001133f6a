using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>How a rewind treats the settings, members, owners and requests of groups.</summary>
internal sealed class GroupUndoing(
    GroupDirectory groups,
    GroupWriter settings,
    MemberWriter members,
    OwnerWriter owners,
    AccountReader accounts
) : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var (steps, table) = (new List<UndoStep>(), await groups.CurrentAsync(cancel));
        foreach (var entries in scope.With(Undo.Group).GroupBy(entry => entry.Subject))
        {
            if (table.Find(entries.Key) is not { } group)
                continue;
            var ofSettings = entries.Where(entry => GroupProperty.Settings.Contains(entry.Property)).ToList();
            var ofMembers = entries.Where(entry => entry.Property == GroupProperty.Members).ToList();
            var created = entries.Any(entry => entry.Id == group.Id) ? UndoScope.OfCreation(ofSettings) : [];
            if (created.Count > 0)
                steps.Add(UndoStep.Impossible(created, T["Rewind.Not.Created"]));
            var all = (await scope.ReverseAsync(ofSettings.Except(created), cancel)).ConvertAll(undo => undo.OrInitially());
            Func<UndoWork, Task> plan = work => PlanSettingsAsync(work, group, all.FindAll(undo => undo.State == UndoState.Possible));
            steps.AddRange(all.Select(undo => undo.ToStep(plan)));
            var (memberships, formerOwners) = await MembershipsAsync(scope, group, cancel);
            if (ofMembers.Count > 0)
                steps.AddRange(OfMembers(group, ofMembers, memberships, formerOwners));
            var returning = memberships.FindAll(u => u is { State: UndoState.Possible, Before.Length: > 0 }).ConvertAll(u => u.Subject);
            foreach (var undo in await scope.ReverseAsync(entries.Except(ofSettings).Except(ofMembers), cancel))
                if (NamedPeople.AccountOf(undo.Current) is { } account && (account != scope.Person || IsAboutOwner(undo)))
                    steps.Add(OfPerson(undo, account, table, group, account != scope.Person, returning.Contains(account)));
        }
        return steps;
    }

    private static bool IsAboutOwner(Reversal undo) => NamedPeople.IsProperty(undo.Property, GroupProperty.OfOwners);

    /// <summary>The memberships that the person has changed, and those among them who were owners until then. A person who has left by
    /// themselves is not added again.</summary>
    private static async Task<(List<Reversal>, HashSet<Guid>)> MembershipsAsync(UndoScope scope, Group group, CancellationToken cancel)
    {
        var sql = $"""
            SELECT m.id, m.account_id, m.author_id, m.present FROM group_member m WHERE m.group_id = 0x{group.Id:N} AND {ValidId.Is("m.id")}
              AND m.account_id IN (SELECT o.account_id FROM group_member o WHERE o.group_id = 0x{group.Id:N} AND {scope.Covers("o")})
            ORDER BY m.id
            """;
        var rows = await scope.Database.ReadAsync(c => c.QueryOnce<(byte[] Id, byte[] Account, byte[] By, bool Present)>(sql), cancel);
        var of = rows.ToLookup(row => Ids.Of(row.Account), row => scope.ValueOf(Ids.Of(row.Id), Ids.Of(row.By), row.Present ? "1" : ""));
        var all = of.Select(history => Reversal.Of(history.Key, GroupProperty.Members, history))
            .OfType<Reversal>()
            .Where(undo => undo.Subject != scope.Person || undo.Before.Length == 0)
            .ToList();
        return (all, all.Where(WasOwner).Select(undo => undo.Subject).ToHashSet());

        bool WasOwner(Reversal undo) =>
            group.Appointments.TryGetValue(undo.Subject, out var appointed)
            && of[undo.Subject].FirstOrDefault(value => value.Row > appointed).Row == undo.Rows.First
            && !scope.Entries.Any(entry => entry.Id == appointed);
    }

    /// <summary>The step for an owner, or for a request to join.</summary>
    /// <param name="isOther">False for the rewound person, who gets no right back.</param>
    /// <param name="returns">The rewind adds the account to the group again.</param>
    private UndoStep OfPerson(Reversal found, Guid account, GroupTable table, Group group, bool isOther, bool returns)
    {
        var none = $"{NamedPeople.Removed}{DecisionProperty.IdText(account)}";
        var undo = found.OrInitially(none);
        if (!IsAboutOwner(undo))
            return undo.ToStep(PlanRequestAsync);
        // Leaving the group ends an appointment without a decision.
        undo = table.IsOwner(group, account) ? undo : undo with { Current = none };
        if (undo.Before == none)
            return undo.ToStep(PlanDismissalAsync);
        var whyNot = table.MembershipOf(group.Id, account).IsPresent || returns ? null : T["Rewind.Not.Left"];
        return undo.ToStep(work => PlanOwnersAsync(work, group, [$"{account}"]), isOther ? whyNot : T["Rewind.Not.Own"]);

        Task PlanRequestAsync(UndoWork work)
        {
            work.Plan.Changes.Add(new(group.Id, undo.Property, undo.Before));
            return Task.CompletedTask;
        }

        // First, because only a member can be dismissed.
        Task PlanDismissalAsync(UndoWork work)
        {
            var wanted = new GroupMembersBody(Remove: [$"{account}"], Reason: work.Reason);
            work.FirstCalls.Add(() => owners.ChangeAsync(work.User, group.Id, wanted, CancellationToken.None));
            return Task.CompletedTask;
        }
    }

    private Task PlanOwnersAsync(UndoWork work, Group group, List<string?> ids)
    {
        work.AddsRights(T["Rewind.Ask.Owners", group.Name]);
        work.Calls.Add(() => owners.ChangeAsync(work.User, group.Id, new(Add: ids, Reason: work.Reason), CancellationToken.None));
        return Task.CompletedTask;
    }

    private Task PlanSettingsAsync(UndoWork work, Group group, List<Reversal> all)
    {
        var wanted = new GroupBody(
            Name: Of(GroupProperty.Name),
            Description: Of(GroupProperty.Description),
            Visibility: Of(GroupProperty.Visibility),
            MemberList: Of(GroupProperty.MemberList),
            Mention: Of(GroupProperty.Mention),
            Deleted: Of(GroupProperty.Deleted) is { } deleted ? deleted.Length > 0 : null,
            Reason: work.Reason,
            Joining: Of(GroupProperty.Joining),
            Messages: Of(GroupProperty.Messages),
            Title: Of(GroupProperty.Title),
            AllowMoreReaders: work.IsAllowed
        );
        if (all.Exists(undo => undo.Grants))
            work.AddsRights(T["Rewind.Ask.Group", group.Name]);
        work.Plan.Announced.AddRange(all.Select(undo => undo.ToChange()));
        work.Calls.Add(() => settings.SaveAsync(work.User, group.Id, wanted, CancellationToken.None));
        return Task.CompletedTask;

        string? Of(string property) => all.Find(undo => undo.Property == property)?.Before;
    }

    /// <summary>One step for all people with the same outcome.</summary>
    private IEnumerable<UndoStep> OfMembers(Group group, List<Decision> entries, List<Reversal> all, HashSet<Guid> formerOwners)
    {
        var target = $"{group.Id} {string.Join(' ', all.Select(undo => undo.Target))}";
        return all.GroupBy(undo => (undo.State, By: undo.State == UndoState.Replaced ? undo.LaterBy : null, Joins: undo.Before.Length > 0))
            .Select(same => new UndoStep(same.Key.State, target, entries)
            {
                LaterBy = same.Key.By,
                Note = same.Key.Joins ? T["Rewind.Removed", same.Count()] : T["Rewind.Added", same.Count()],
                Plan = work => PlanMembersAsync(work, group, [.. same.Select(undo => undo.Subject)], same.Key.Joins, formerOwners),
            });
    }

    private async Task PlanMembersAsync(UndoWork work, Group group, List<Guid> people, bool join, HashSet<Guid> formerOwners)
    {
        if (join)
            work.AddsRights(people.Exists(formerOwners.Contains) ? T["Rewind.Ask.Both", group.Name] : T["Rewind.Ask.Members", group.Name]);
        foreach (var some in people.Chunk(UndoScope.ReadAtOnce))
        {
            var found = await accounts.FindAsync(some, CancellationToken.None);
            List<string?> ids = [.. found.Where(account => !account.IsClosed).Select(account => $"{account.Id}")];
            var wanted = new GroupMembersBody(Add: join ? ids : null, Remove: join ? null : ids, Reason: work.Reason);
            work.Calls.Add(() => ChangeAsync(work, group.Id, wanted));
            List<string?> appointed = [.. found.Where(a => !a.IsClosed && formerOwners.Contains(a.Id)).Select(account => $"{account.Id}")];
            if (join && appointed.Count > 0)
                await PlanOwnersAsync(work, group, appointed);
        }
    }

    private async Task<Outcome> ChangeAsync(UndoWork work, Guid group, GroupMembersBody wanted)
    {
        var (result, refusal) = await members.ChangeAsync(work.User, group, wanted, CancellationToken.None);
        return new(result?.Write, refusal);
    }
}
