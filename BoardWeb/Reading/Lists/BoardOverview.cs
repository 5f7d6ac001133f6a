using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Reading.Presence;
using Connect.Node.Presence;

namespace Connect.BoardWeb.Reading.Lists;

/// <summary>What is beside every list of topics.</summary>
/// <param name="Unread">Empty for guests.</param>
/// <param name="Here">Who has a page of the board open; null if the settings hide it.</param>
public sealed record BoardOverview(
    IReadOnlyList<ChannelView> Channels,
    UnreadSummary Unread,
    IReadOnlyList<TopicView> Popular,
    TopicPresence? Here
);

/// <summary>Reads the overview of the board for one reader.</summary>
public sealed class BoardOverviewReader(
    ChannelReader channels,
    Unread unread,
    WeekActivity week,
    ChannelLevels levels,
    PresenceWatch readers
)
{
    public async Task<BoardOverview> ReadAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        var all = await channels.AllAsync(user, cancel);
        var choices = await levels.OfAsync(Identity.AccountOf(user), cancel);
        return new(
            all,
            await unread.SummaryAsync(user, cancel),
            [.. (await week.PopularTopicsAsync(user, cancel)).Where(t => !choices.Mutes(t.Id, t.Channel))],
            readers.IsOn ? readers.Known(PresenceWatch.Board) : null
        );
    }
}
