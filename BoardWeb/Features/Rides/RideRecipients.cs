using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>People hear of a ride only while they can read its channel.</summary>
public sealed class RideRecipients(ChannelReader channels, CommitmentEnds endings)
{
    /// <summary>The notices whose recipients can.</summary>
    public async Task<List<RideNotice>> FilterAsync(Guid channel, List<RideNotice> due, CancellationToken cancel)
    {
        if (due.Count == 0 || await channels.FindAsync(channel, Viewer.Staff, cancel) is not { } place)
            return [];
        var readers = await endings.ReadersAsync(due.Select(notice => notice.To), place.IsOpenTo, cancel);
        return due.FindAll(notice => readers.Contains(notice.To));
    }
}
