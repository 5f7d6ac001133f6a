using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Publishing;

/// <summary>Who should be able to do one thing in a channel. Null or missing values stay unchanged.</summary>
/// <param name="Audience">One of <see cref="Audiences.NameOf"/>.</param>
/// <param name="People">For the audience <c>people</c>: the names or ids of all accounts.</param>
/// <param name="Groups">For the audience <c>people</c>: the names or ids of all groups.</param>
public sealed record RightChoice(string? Audience = null, IReadOnlyList<string?>? People = null, IReadOnlyList<string?>? Groups = null);

/// <summary>Who moderates a channel and its subchannels. Null or missing lists stay unchanged.</summary>
/// <param name="People">The names or ids of all accounts. They must be able to see the channel.</param>
/// <param name="Groups">The names or ids of all groups. Of their members, those count who can see the channel.</param>
public sealed record ModeratorChoice(IReadOnlyList<string?>? People = null, IReadOnlyList<string?>? Groups = null);

/// <summary>What a user has entered about the readers and writers of a channel. Null keeps a value.</summary>
/// <param name="Parent">The slug or id of a channel; empty for none.</param>
public sealed record AccessChoice(RightChoice? Read = null, RightChoice? Start = null, RightChoice? Reply = null, string? Parent = null)
{
    public ModeratorChoice? Moderators { get; init; }
}

/// <summary>Checks an <see cref="AccessChoice"/> and turns it into <see cref="ChannelRules"/>, for new and existing channels.</summary>
public sealed class ChannelAccess(ChannelReader channels, ChannelPeople people, GroupDirectory groups)
{
    /// <param name="channel">Null for a new one.</param>
    /// <returns>The rules, which are valid only if no field has an error.</returns>
    public async Task<(ChannelRules Rules, (string Field, string? Error)[] Faults)> RulesAsync(
        ClaimsPrincipal user,
        ChannelView? channel,
        AccessChoice wanted,
        CancellationToken cancel
    )
    {
        var (before, table) = (channel?.Rules ?? ChannelRules.Open, await groups.CurrentAsync(cancel));
        List<(string Field, string? Error)> faults = [];
        var (parent, fault) = await ParentAsync(user, channel, wanted.Parent, cancel);
        var rules = before with
        {
            Read = await RightAsync(before.Read, wanted.Read, null),
            Start = await RightAsync(before.Start, wanted.Start, "start"),
            Reply = await RightAsync(before.Reply, wanted.Reply, "reply"),
            Parent = parent,
        };
        if (wanted.Moderators is { } named)
        {
            var moderators = await RightAsync(new(Audience.People, before.Moderators), new(null, named.People, named.Groups), "moderators");
            rules = rules with { Moderators = moderators.Named };
            faults.Add(("moderators", await WhyNotModerateAsync(rules, before, table, cancel)));
        }
        return (rules, [.. faults, ("parent", fault)]);

        // The errors of a right to write are about one field.
        async Task<ChannelRight> RightAsync(ChannelRight right, RightChoice? choice, string? field)
        {
            if (choice is null)
                return right;
            var audience = Audiences.Named(choice.Audience) ?? right.Audience;
            if (field is not null && audience == Audience.Members)
                audience = Audience.Everybody; // only members can write
            var (accounts, ofPeople) = await people.FindAsync(choice.People, cancel);
            ofPeople ??= await people.WhyAmbiguousAsync(choice.People, right.Named, table, user, cancel);
            var (chosen, ofGroups) = GroupsOf(table, choice.Groups, Viewer.Of(user));
            // The user expects a restriction.
            var hint = field is null ? T["ChannelPeopleUnused"] : T["ChannelWritersUnused"];
            var unused = audience < Audience.People ? hint : null;
            faults.Add((field ?? "audience", Audiences.Fault(choice.Audience, user, ofChannel: true)));
            faults.Add((field ?? "people", choice.People is [_, ..] ? unused ?? ofPeople : null));
            faults.Add((field ?? "groups", choice.Groups is [_, ..] ? unused ?? ofGroups : null));
            // A deleted group stays, so that its restoration gives back what it had.
            var kept = right.Named.Where(id => table.Find(id) is { } group ? chosen is null || group.IsDeleted : accounts is null);
            return new(audience, kept.Concat(accounts ?? []).Concat(chosen ?? []).ToHashSet());
        }
    }

    /// <summary>The question of <see cref="MoreReaders"/> in words that name the group, if the channel gets one that is open to
    /// join.</summary>
    public Refusal? AboutOpenGroup(ChannelView channel, ChannelAudience after)
    {
        var had = channel.Readers.Audience == Audience.People ? channel.Readers.Lists : null;
        var added = (after.Lists ?? []).SelectMany(named => named).Except((had ?? []).SelectMany(named => named));
        var open = added.Select(groups.Known.Find).FirstOrDefault(group => group?.Admission == Joining.Open);
        return open is null || after.Audience != Audience.People
            ? null
            : MoreReaders.Of(channel.Readers, after, T["Groups.MoreReaders", open.Name, channel.FullTitle]);
    }

    private static (List<Guid>? Groups, string? Fault) GroupsOf(GroupTable table, IReadOnlyList<string?>? names, Viewer viewer)
    {
        if (names is null)
            return (null, null);
        var found = new List<Guid>();
        foreach (var name in names.Select(n => (n ?? "").Trim().TrimStart('@')))
        {
            if ((Guid.TryParse(name, out var id) ? table.Find(id) : table.Named(name)) is not { } group || !table.MaySee(viewer, group))
                return (null, T["Groups.NoSuchGroup", name]);
            found.Add(group.Id);
        }
        return (found, null);
    }

    /// <summary>Naming a moderator opens no channel, so it would have no effect on somebody who is no reader. Through an open group,
    /// everybody could make themselves one.</summary>
    private async Task<string?> WhyNotModerateAsync(ChannelRules rules, ChannelRules before, GroupTable table, CancellationToken cancel)
    {
        if (rules.Moderators.Except(before.Moderators).Select(table.Find).FirstOrDefault(g => g?.Admission == Joining.Open) is { } open)
            return T["ChannelModerators.OpenGroup", open.Name];
        var parent = rules.Parent is { } above ? await channels.FindAsync(above, Viewer.Staff, cancel) : null;
        var readers = rules.Read.With(table).Within(parent?.Readers ?? default);
        var outsiders = rules
            .Moderators.Except(before.Moderators)
            .Where(id => table.Find(id) is null && !readers.Includes(Viewer.Member(id)))
            .ToHashSet();
        return outsiders.Count == 0
            ? null
            : T["ChannelModerators.NoReaders", await people.NamesAsync(new(Audience.People, outsiders), cancel)];
    }

    private async Task<(Guid? Parent, string? Fault)> ParentAsync(
        ClaimsPrincipal user,
        ChannelView? channel,
        string? wanted,
        CancellationToken cancel
    )
    {
        var (before, isId) = (channel?.Rules.Parent, Guid.TryParse(wanted, out var id));
        if (wanted is null || (isId && id == before))
            return (before, null);
        if (wanted.Length == 0)
            return (null, null);
        if (!user.May(Right.CreateChannel))
            return (null, T["Subchannels.OnlyModerators"]);
        var parent = await channels.FindAsync(wanted, user, cancel) ?? (isId ? await channels.FindAsync(id, user, cancel) : null);
        var hasSubchannels = channel is not null && (await channels.AllAsync(user, cancel)).Exists(c => c.Rules.Parent == channel.Id);
        return parent switch
        {
            not null when parent.Id == before => (before, null),
            null or { IsDeleted: true } => (null, T["NoSuchChannel"]),
            _ when parent.Id == channel?.Id => (null, T["Subchannels.NotItself"]),
            { Rules.Parent: not null } => (null, T["Subchannels.ParentHasParent", parent.Title]),
            _ when hasSubchannels => (null, T["Subchannels.HasSubchannels"]),
            _ => (parent.Id, null),
        };
    }
}
