using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Notifies people who have lost their seats, or whose rides were cancelled. Every node that notices it writes the notification,
/// so it does not depend on one of them. Readers show only the first one.</summary>
public sealed class RideNotices(
    ChangeFeed feed,
    RideReader rides,
    ChannelReader channels,
    BoardDatabase database,
    WriteBatcher writes,
    TimeProvider time,
    ILogger<RideNotices> log
) : BackgroundService
{
    public static readonly NoticeKind SeatLost = new(
        "seat-lost",
        () => T["ChannelTab.rides"],
        () => T["NotifiedSeatLost"],
        (channel, ride) => $"/c/{channel:N}/rides/{Uri.EscapeDataString(ride)}"
    );

    public static readonly NoticeKind Cancelled = SeatLost with { Name = "ride-off", Text = () => T["NotifiedRideCancelled"] };

    /// <summary>The least time between two checks, because each reads all coming rides of the changed channels. 2 s.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>The notifications that a ride needs, also those that were written already. Each gets its id later.</summary>
    public static IEnumerable<(Guid Request, Func<Guid, NewRow> Row)> Of(Guid channel, Ride ride) =>
        from r in ride.Refused.Concat(ride.IsCancelled ? ride.Passengers : [])
        let kind = ride.Refused.Contains(r) ? SeatLost : Cancelled
        select (r.Id, new Func<Guid, NewRow>(id => new NewMention(id, r.Id, r.Id, channel, r.Account, ride.Driver, kind.Name, ride.Id)));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        for (var checkedAt = 0L; ; await Task.Delay(Pause, time, stoppingToken))
        {
            // A channel can arrive after its rides. It comes with a decision.
            await feed.WaitAsync(checkedAt, [CoreTables.Document, CoreTables.Decision], Timeout.InfiniteTimeSpan, stoppingToken);
            if (writes.WhyNotWritable(CoreTables.Document.Step) is not null)
                continue;
            try
            {
                var now = feed.Versions.Now;
                foreach (var channel in await channels.OfKindAsync(RidesFeature.Kind, Identity.Staff, stoppingToken))
                    if (VersionOf(channel.Id) > checkedAt)
                        await NotifyAsync(channel.Id, stoppingToken);
                checkedAt = now;
            }
            catch (Exception e) when (e is DatabaseUnavailableException or DbException)
            {
                log.LogDebug("Rides cannot be checked: {Reason}", e.Message);
            }
        }
    }

    private long VersionOf(Guid channel) =>
        Math.Max(feed.Versions.Of(Ride.CollectionOf(channel), CoreTables.Document), feed.Versions.Of(channel, CoreTables.Decision));

    private async Task NotifyAsync(Guid channel, CancellationToken cancel)
    {
        const string Told = "SELECT text_id FROM mention WHERE text_id IN @ids";
        string? after = null;
        do
        {
            (var page, after) = await rides.FindAsync(channel, new(After: after) { WithRemoved = true }, DocumentStore.MaxPage, cancel);
            var due = page.SelectMany(ride => Of(channel, ride)).ToDictionary();
            var told = await database.ReadAsync(c => c.Query<byte[]>(Told, new { ids = due.Keys.Select(Ids.Bytes) }), cancel);
            foreach (var some in due.Keys.Except(told.Select(Ids.Of)).Chunk(RideWriter.MaxSeats))
                await writes.WriteAsync(new(next => [.. some.Select(request => due[request](next()))]));
        } while (after is not null);
    }
}
