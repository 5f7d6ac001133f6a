using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Messages;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>Where the notifications of one reader can come from.</summary>
/// <param name="Conversations">Their latest private conversations.</param>
/// <param name="InChannels">For each followed channel with new posts: after which id they count, and their topics.</param>
internal sealed record NotificationScope(
    Viewer Viewer,
    IgnoreList Ignored,
    ChannelChoices Channels,
    List<Guid> Conversations,
    List<(Guid Since, List<Guid> Topics)> InChannels
);

/// <summary>Finds the <see cref="NotificationScope"/> in memory, as of the feed's last step.</summary>
public sealed class NotificationScopes(
    TopicDirectory directory,
    IgnoredPeople ignoring,
    ChannelLevels levels,
    ReaderTopics reader,
    Inbox inbox,
    Versions versions
)
{
    /// <summary>The maximum number of topics of followed channels that are checked: those with the latest posts.</summary>
    public const int MaxInChannels = 100;

    /// <summary>When the reader's choices or mentions, or one of their latest conversations last changed.</summary>
    internal long VersionOf(Viewer viewer) =>
        directory
            .Known.ConversationsOf(viewer, null, Unread.MaxConversations)
            .Select(c => versions.Of(c.Topic, CoreTables.Post, CoreTables.Participant))
            .Append(versions.Of(viewer.Account!.Value, CoreTables.Mention, CoreTables.Attention, CoreTables.Participant))
            .Append(viewer.IsModerator ? versions.Of(Conversations.Moderators, CoreTables.Mention) : 0)
            .Append(ignoring.VersionOf(viewer.Account.Value))
            .Max();

    internal async Task<NotificationScope> OfAsync(Viewer viewer, CancellationToken cancel)
    {
        var (me, table) = (viewer.Account!.Value, directory.Known);
        var channels = await levels.OfAsync(me, cancel);
        var marks = await reader.OfAsync(channels.Followed.Keys.Select(channel => (me, channel)), cancel);
        var active =
            from channel in channels.Followed
            let since = new[] { channel.Value, marks[(me, channel.Key)].Mark }.Max()
            from place in table.Pinned(channel.Key, viewer, MaxInChannels).Concat(table.Recent(channel.Key, viewer, null, MaxInChannels))
            where place.Latest > since
            orderby place.Latest descending
            select (Since: since, place.Topic);
        return new(
            viewer,
            await ignoring.OfAsync(me, cancel),
            channels,
            (await inbox.LatestAsync(viewer, null, Unread.MaxConversations, cancel)).ConvertAll(c => c.Topic),
            [.. active.Take(MaxInChannels).GroupBy(t => t.Since, t => t.Topic).Select(g => (g.Key, g.ToList()))]
        );
    }

    /// <summary>Those of these topics that a muted channel or an ignored person keeps away from the reader.</summary>
    internal async Task<HashSet<Guid>> SilentAsync(NotificationScope scope, IEnumerable<Guid> topics, CancellationToken cancel)
    {
        var channels = topics.Distinct().ToDictionary(topic => topic, directory.Known.ChannelOf);
        return
        [
            .. channels.Where(t => scope.Channels.Mutes(t.Key, t.Value)).Select(t => t.Key),
            .. await inbox.UnwantedAsync(scope.Viewer, channels.Where(t => t.Value == Conversations.Channel).Select(t => t.Key), cancel),
        ];
    }
}
