using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Groups, rights in channels, and subchannels.</summary>
internal static class GroupActions
{
    [Action(2)]
    public static async Task CreateGroup(Scene s)
    {
        var (name, word, visibility) = ($"team{s.Model.Subjects.Count}", s.Model.NewWord(), Visibility(s));
        s.Changes("/groups", "/api/v1/groups", "/people");
        var call = s.Either($"POST /api/v1/groups", $"POST /new-group");
        var answer = await s.SendAsync(s.Administrator, call, ("name", name), ("description", word), ("visibility", visibility));
        var group = s.Add(new Group(answer.Id) { Name = name, Visibility = visibility });
        s.Model.Allow(word, group.IsShownTo);
        s.Model.Expect(word, "/groups", group.IsShownTo);
    }

    [Action(1, Needs.TwoSides)]
    public static async Task TakeOneGroupNameTwice(Scene s)
    {
        await CreateGroup(s);
        s.ChangeSides();
        await s.SendAsync(s.Administrator, $"POST /api/v1/groups", ("name", s.All<Group>()[^1].Name));
    }

    [Action(1, After = nameof(CreateGroup))]
    public static async Task ChangeGroup(Scene s)
    {
        var (group, visibility) = (s.Any<Group>(), Visibility(s));
        var description = (await s.GetAsync(s.Administrator, $"/api/v1/groups/{group.Id}"))["description"];
        var (name, call) = ($"{group.Name}b", s.Either($"PATCH /api/v1/groups/{group.Id}", $"POST /g/{group.Id}/settings"));
        await s.SendAsync(s.Administrator, call, ("name", name), ("description", description), ("visibility", visibility));
        (group.Name, group.Visibility) = (name, visibility);
    }

    [Action(1, After = nameof(CreateGroup))]
    public static async Task DeleteOrRestoreGroup(Scene s)
    {
        var group = WithChannel(s, s.Any<Group>());
        FormattableString form = $"POST /g/{group.Id}/settings?handler=delete&deleted={!group.IsDeleted}";
        var delete = s.Either(form, $"DELETE /api/v1/groups/{group.Id}"); // also when restoring, so that both routes count as offered
        await s.SendAsync(s.Administrator, group.IsDeleted ? form : delete, ("allowMoreReaders", group.IsDeleted ? "true" : null));
        group.IsDeleted = !group.IsDeleted;
    }

    [Action(4, After = nameof(CreateGroup))]
    public static async Task AddToGroup(Scene s)
    {
        var group = WithChannel(s, s.Any<Group>());
        Person[] people = [s.User(), s.User()];
        await ChangeMembers(s, s.Either($"PATCH /api/v1/groups/{group.Id}/members", $"POST /g/{group.Id}?handler=add"), "add", people);
        group.People.UnionWith(people);
    }

    [Action(2, After = nameof(AddToGroup))]
    public static async Task RemoveFromGroup(Scene s)
    {
        var group = WithChannel(s, s.Any<Group>(g => g.People.Count > 0));
        var who = s.Any<Person>(group.People.Contains);
        var call = s.Either($"PATCH /api/v1/groups/{group.Id}/members", $"POST /g/{group.Id}?handler=remove");
        await ChangeMembers(s, call, "remove", who);
        group.People.Remove(who);
    }

    [Action(1, After = nameof(AddToGroup))]
    public static async Task LeaveGroup(Scene s)
    {
        var group = WithChannel(
            s,
            s.Any<Group>(g => g is { IsDeleted: false, Visibility: not "moderators" } && g.People.Any(p => p.Writes))
        );
        var who = s.Writer(group.People.Contains);
        await s.SendAsync(who, s.Either($"DELETE /api/v1/groups/{group.Id}/membership", $"POST /g/{group.Id}?handler=leave"));
        group.People.Remove(who);
    }

    [Action(1, After = nameof(CreateGroup))]
    public static async Task JoinGroup(Scene s)
    {
        var group = await VisibleGroup(s, "joining", "open");
        var who = s.Writer(p => !group.People.Contains(p));
        await s.SendAsync(who, s.Either($"PUT /api/v1/groups/{group.Id}/membership", $"POST /g/{group.Id}?handler=join"));
        group.People.Add(who);
    }

    /// <summary>The request stays open, or is withdrawn or declined.</summary>
    [Action(1, After = nameof(CreateGroup))]
    public static async Task AskToJoinGroup(Scene s)
    {
        var group = await VisibleGroup(s, "joining", "request");
        var who = s.Writer(p => !group.People.Contains(p));
        var end = s.Either($"DELETE /api/v1/groups/{group.Id}/requests/{who.Id}", $"POST /g/{group.Id}?handler=decline&account={who.Id}");
        s.Changes("/notifications", "/admin/groups");
        await s.SendAsync(who, $"PUT /api/v1/groups/{group.Id}/membership");
        if (s.Chance(70))
            await s.SendAsync(s.Chance() ? who : s.Administrator, end);
    }

    [Action(1, After = nameof(CreateGroup))]
    public static async Task AppointOwnerOfGroup(Scene s)
    {
        var (group, who) = (await VisibleGroup(s, "messages", "group"), s.Writer(p => p != s.Administrator));
        var dismiss = s.Either($"POST /g/{group.Id}?handler=removeOwner");
        var call = s.Either($"PATCH /api/v1/groups/{group.Id}/owners", $"POST /g/{group.Id}?handler=addOwner");
        await s.SendAsync(s.Administrator, call, call.Format.Contains("/api/") ? ("add", new[] { who.Id }) : ("owners", (object)who.Id));
        group.People.Add(who);
        var description = (await s.GetAsync(s.Administrator, $"/api/v1/groups/{group.Id}"))["description"];
        await s.SendAsync(who, $"POST /g/{group.Id}?handler=describe", ("description", description));
        if (s.Chance())
            await s.SendAsync(who, dismiss, ("owners", who.Id));
    }

    [Action(1, After = nameof(CreateGroup))]
    public static async Task ChooseTitleOfGroup(Scene s)
    {
        var (group, who) = (await VisibleGroup(s, "title", "Skipper"), s.Writer(p => p != s.Administrator));
        await ChangeMembers(s, $"PATCH /api/v1/groups/{group.Id}/members", "add", who);
        group.People.Add(who);
        await s.SendAsync(who, $"POST /groups?handler=title", ("group", s.Chance(70) ? group.Id : $"{Guid.Empty}"));
    }

    [Action(2, Needs.Nothing, After = nameof(AddToGroup))]
    public static Task MentionGroup(Scene s)
    {
        var (group, topic) = (s.Any<Group>(), s.Any<Topic>());
        s.Touched.AddRange(s.All<Person>(group.People.Contains));
        s.Changes("/notifications", "/api/v1/notifications");
        return PostActions.Write(s, topic, s.Writer(topic.IsOpenTo), $"@{group.Name}");
    }

    [Action(4, After = nameof(CreateGroup))]
    public static async Task GiveChannelToGroup(Scene s)
    {
        var (channel, group) = (BoardActions.WithTopic(s), s.Any<Group>(g => !g.IsDeleted));
        await Change(s, channel, ("audience", "people"), ("people", Array.Empty<string>()), ("groups", new[] { group.Id }));
        (channel.Audience, channel.People, channel.Groups) = ("people", [], [group, .. channel.Groups.Where(g => g.IsDeleted)]);
    }

    [Action(3, After = nameof(BoardActions.CreateChannel))]
    public static async Task ChooseParent(Scene s)
    {
        var channel = BoardActions.WithTopic(s);
        var parent = channel.Parent is not null && s.Chance() ? null : s.Any<Channel>(c => c != channel);
        await Change(s, channel, ("parent", parent?.Slug ?? ""));
        channel.Parent = parent;
    }

    [Action(2, After = nameof(CreateGroup))]
    public static async Task ChooseWriters(Scene s)
    {
        var (channel, group) = (s.Any<Channel>(c => c.Slug != "general"), s.Any<Group>(g => !g.IsDeleted));
        var (field, audience) = (s.OneOf("start", "reply"), s.OneOf("everybody", "people", "people", "moderators"));
        Group[] groups = audience == "people" ? [group] : [];
        await Change(s, channel, (field, new { audience, groups = groups.Select(g => g.Id) }));
        channel.Rights[field] = (audience, [.. groups, .. channel.Rights.GetValueOrDefault(field).Groups?.Where(g => g.IsDeleted) ?? []]);
    }

    /// <summary>The board must refuse it.</summary>
    [Action(2, After = nameof(ChooseWriters))]
    public static async Task WriteWithoutTheRight(Scene s)
    {
        var channel = s.Any<Channel>(c => c.Rights.Count > 0);
        var field = s.OneOf<string>([.. channel.Rights.Keys.Order()]);
        var who = s.Writer(p => channel.IsOpenTo(p) && !channel.Allows(field, p));
        if (field == "start")
            await PostActions.Open(s, channel, who, "everybody");
        else
            await PostActions.Write(s, s.Any<Topic>(t => t.Channel == channel), who);
        throw new WrongAnswerException($"{who.Name} could {field} in {channel.Slug} without the right.");
    }

    private static string Visibility(Scene s) => s.OneOf("everybody", "members", "group", "moderators");

    /// <summary>Changes a setting of a group, and shows the group to members.</summary>
    private static async Task<Group> VisibleGroup(Scene s, string setting, string value)
    {
        var group = WithChannel(s, s.Any<Group>(g => !g.IsDeleted));
        FormattableString call = $"PATCH /api/v1/groups/{group.Id}";
        await s.SendAsync(s.Administrator, call, (setting, value), ("visibility", "members"), ("allowMoreReaders", true));
        group.Visibility = "members";
        return group;
    }

    private static Task<Answer> Change(Scene s, Channel channel, params (string, object?)[] fields) =>
        s.SendAsync(s.Administrator, $"PATCH /api/v1/channels/{channel.Slug}", [.. fields, ("allowMoreReaders", true)]);

    private static Task<Answer> ChangeMembers(Scene s, FormattableString call, string how, params Person[] people)
    {
        var ids = Array.ConvertAll(people, p => p.Id);
        return s.SendAsync(s.Administrator, call, call.Format.Contains("/api/") ? (how, ids) : ("people", (object)string.Join(',', ids)));
    }

    private static Group WithChannel(Scene s, Group group)
    {
        s.Touched.AddRange(s.All<Channel>(c => c.Groups.Contains(group)).Take(1));
        s.Touched.AddRange(s.All<Topic>(t => (t.Channel?.Parent ?? t.Channel)?.Groups.Contains(group) == true).Take(1));
        return group;
    }
}
