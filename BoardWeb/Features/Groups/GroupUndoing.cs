using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>How a rewind treats the settings and the members of groups.</summary>
internal sealed class GroupUndoing(GroupDirectory groups, GroupWriter settings, MemberWriter members, AccountReader accounts) : IUndoRule
{
    private static readonly string[] Settings =
    [
        GroupProperty.Name,
        GroupProperty.Description,
        GroupProperty.Visibility,
        GroupProperty.MemberList,
        GroupProperty.Mention,
        GroupProperty.Deleted,
    ];

    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var (steps, table) = (new List<UndoStep>(), await groups.CurrentAsync(cancel));
        foreach (var entries in scope.With([.. Settings, GroupProperty.Members]).GroupBy(entry => entry.Subject))
        {
            if (table.Find(entries.Key) is not { } group)
                continue;
            var isOfMembers = entries.ToLookup(entry => entry.Property == GroupProperty.Members);
            var created = entries.Any(entry => entry.Id == group.Id) ? UndoScope.OfCreation(isOfMembers[false]) : [];
            if (created.Count > 0)
                steps.Add(UndoStep.Impossible(created, T["Rewind.Not.Created"]));
            var all = await scope.ReverseAsync(isOfMembers[false].Except(created), cancel);
            Func<UndoWork, Task> plan = work => PlanSettingsAsync(work, group, all.FindAll(undo => undo.State == UndoState.Possible));
            steps.AddRange(all.Select(undo => undo.ToStep(plan)));
            if (isOfMembers.Contains(true))
                steps.AddRange(await OfMembersAsync(scope, group, [.. isOfMembers[true]], cancel));
        }
        return steps;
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
            Reason: work.Reason
        );
        if (wanted.Deleted == false || all.Exists(undo => Group.AudienceNamed(undo.Before) < Group.AudienceNamed(undo.Current)))
            work.AddsRights(T["Rewind.Ask.Group", group.Name]);
        work.Calls.Add(() => settings.SaveAsync(work.User, group.Id, wanted, CancellationToken.None));
        return Task.CompletedTask;

        string? Of(string property) => all.Find(undo => undo.Property == property)?.Before;
    }

    /// <summary>One step for all people with the same outcome. A person who has left by themselves is not added again.</summary>
    private async Task<IEnumerable<UndoStep>> OfMembersAsync(UndoScope scope, Group group, List<Decision> entries, CancellationToken cancel)
    {
        var sql = $"""
            SELECT m.id, m.account_id, m.author_id, m.present FROM group_member m WHERE m.group_id = 0x{group.Id:N} AND {ValidId.Is("m.id")}
              AND m.account_id IN (SELECT o.account_id FROM group_member o WHERE o.group_id = 0x{group.Id:N} AND {scope.Covers("o")})
            ORDER BY m.id
            """;
        var rows = await scope.Database.ReadAsync(c => c.QueryOnce<(byte[] Id, byte[] Account, byte[] By, bool Present)>(sql), cancel);
        var all = rows.GroupBy(row => Ids.Of(row.Account), row => scope.ValueOf(Ids.Of(row.Id), Ids.Of(row.By), row.Present ? "1" : ""))
            .Select(history => Reversal.Of(history.Key, GroupProperty.Members, history))
            .OfType<Reversal>()
            .Where(undo => undo.Subject != scope.Person || undo.Before.Length == 0)
            .ToList();
        var target = $"{group.Id} {string.Join(' ', all.Select(undo => undo.Target))}";
        return all.GroupBy(undo => (undo.State, By: undo.State == UndoState.Replaced ? undo.LaterBy : null, Joins: undo.Before.Length > 0))
            .Select(same => new UndoStep(same.Key.State, target, entries)
            {
                LaterBy = same.Key.By,
                Note = same.Key.Joins ? T["Rewind.Removed", same.Count()] : T["Rewind.Added", same.Count()],
                Plan = work => PlanMembersAsync(work, group, same.Select(undo => undo.Subject), same.Key.Joins),
            });
    }

    private async Task PlanMembersAsync(UndoWork work, Group group, IEnumerable<Guid> people, bool join)
    {
        if (join)
            work.AddsRights(T["Rewind.Ask.Members", group.Name]);
        foreach (var some in people.Chunk(UndoScope.ReadAtOnce))
        {
            var found = await accounts.FindAsync(some, CancellationToken.None);
            List<string?> ids = [.. found.Where(account => !account.IsClosed).Select(account => $"{account.Id}")];
            var wanted = new GroupMembersBody(Add: join ? ids : null, Remove: join ? null : ids, Reason: work.Reason);
            work.Calls.Add(() => ChangeAsync(work, group.Id, wanted));
        }
    }

    private async Task<Outcome> ChangeAsync(UndoWork work, Guid group, GroupMembersBody wanted)
    {
        var (result, refusal) = await members.ChangeAsync(work.User, group, wanted, CancellationToken.None);
        return new(result?.Write, refusal);
    }
}
