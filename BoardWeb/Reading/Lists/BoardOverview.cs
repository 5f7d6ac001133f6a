using System.Security.Claims;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Reading.Presence;
using Connect.Node.Presence;

namespace Connect.BoardWeb.Reading.Lists;

/// <summary>What is beside every list of topics.</summary>
/// <param name="Unread">Empty for guests.</param>
/// <param name="Here">Who has a page of the board open; null if the settings hide it.</param>
public sealed record BoardOverview(IReadOnlyList<ChannelView> Channels, UnreadSummary Unread, TopicPresence? Here);

/// <summary>Reads the overview of the board for one reader.</summary>
public sealed class BoardOverviewReader(ChannelReader channels, Unread unread, PresenceWatch readers)
{
    public async Task<BoardOverview> ReadAsync(ClaimsPrincipal user, CancellationToken cancel) =>
        new(
            await channels.AllAsync(user, cancel),
            await unread.SummaryAsync(user, cancel),
            readers.IsOn ? readers.Known(PresenceWatch.Board, user) : null
        );
}
