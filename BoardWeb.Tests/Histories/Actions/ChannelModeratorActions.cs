using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Moderators of single channels.</summary>
internal static class ChannelModeratorActions
{
    [Action(4, After = nameof(BoardActions.CreateChannel))]
    public static async Task NameChannelModerators(Scene s)
    {
        var channel = BoardActions.WithTopic(s);
        Person[] people = s.Chance(80) ? [s.Writer(p => !p.Moderates && channel.IsOpenTo(p))] : [];
        Group[] groups = s.Chance(30) ? [.. s.All<Group>(g => !g.IsDeleted).Take(1)] : [];
        var moderators = new { people = people.Select(p => p.Id), groups = groups.Select(g => g.Id) };
        s.Changes("/moderation", "/admin/channels", "/api/v1/channels");
        FormattableString call = $"PATCH /api/v1/channels/{channel.Slug}";
        await s.SendAsync(s.Administrator, call, ("moderators", moderators), ("allowMoreReaders", true));
        (channel.Moderators, channel.ModeratorGroups) = (people, [.. groups, .. channel.ModeratorGroups.Where(g => g.IsDeleted)]);
    }

    [Action(3, After = nameof(NameChannelModerators))]
    public static async Task HideOrShowInOwnChannel(Scene s)
    {
        var who = NamedModerator(s);
        var topic = s.Any<Topic>(t => t.IsModeratedBy(who));
        await s.SendAsync(who, $"PATCH /api/v1/topics/{topic.Id}", ("hidden", !topic.IsHidden), ("allowMoreReaders", true));
        topic.IsHidden = !topic.IsHidden;
    }

    /// <summary>The board must refuse it.</summary>
    [Action(1, After = nameof(NameChannelModerators))]
    public static async Task LockInOtherChannel(Scene s)
    {
        var who = NamedModerator(s);
        var topic = s.Any<Topic>(t => !t.IsModeratedBy(who));
        await s.SendAsync(who, $"PATCH /api/v1/topics/{topic.Id}", ("locked", true));
        throw new WrongAnswerException($"{who.Name} could lock {topic.Id} without moderating it.");
    }

    private static Person NamedModerator(Scene s) => s.Writer(p => !p.Moderates && s.All<Channel>(c => c.IsModeratedBy(p)).Count > 0);
}
