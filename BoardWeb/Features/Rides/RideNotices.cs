using System.Collections.Concurrent;
using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Notifies people who have lost their seats, or whose rides were cancelled. Every node that notices it writes the notification,
/// so it does not depend on one of them. Readers show only the first one.</summary>
public sealed class RideNotices(
    DocumentWatch watch,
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

    /// <summary>How often all coming rides are checked, for rows that a repair brought and for changes while this board was down. Ten
    /// minutes.</summary>
    private static readonly TimeSpan SweepEvery = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(2);

    /// <summary>The maximum number of changed rides that wait. Further ones are left to the next check of all rides.</summary>
    private const int MaxChanged = 10_000;

    private readonly ConcurrentDictionary<(Guid Channel, string Ride), long> _changed = new();

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        watch.Changed += OnChanged;
        try
        {
            for (long? sweptAt = null; ; )
            {
                await time.NextTickAsync(Pace, stoppingToken);
                if (writes.WhyNotWritable(BoardSchema.DocumentStep) is not null)
                    continue;
                try
                {
                    await CheckChangedAsync(stoppingToken);
                    if (sweptAt is null || time.GetElapsedTime(sweptAt.Value) > SweepEvery)
                    {
                        await SweepAsync(stoppingToken);
                        sweptAt = time.GetTimestamp();
                    }
                }
                catch (Exception e) when (e is DatabaseUnavailableException or DbException)
                {
                    log.LogDebug("Rides cannot be checked: {Reason}", e.Message);
                }
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
        finally
        {
            watch.Changed -= OnChanged;
        }
    }

    private void OnChanged(string collection, string key)
    {
        if (
            collection.StartsWith(Ride.Prefix, StringComparison.Ordinal)
            && Guid.TryParse(collection.AsSpan(Ride.Prefix.Length), out var channel)
            && _changed.Count < MaxChanged
        )
            _changed.AddOrUpdate((channel, Ride.IdOf(key)), 1, (_, changes) => changes + 1);
    }

    private async Task CheckChangedAsync(CancellationToken cancel)
    {
        foreach (var changed in _changed)
        {
            if (await rides.FindAsync(changed.Key.Channel, changed.Key.Ride, cancel) is { } ride)
                await NotifyAsync(changed.Key.Channel, ride, cancel);
            _changed.TryRemove(changed); // only if it has not changed again
        }
    }

    private async Task SweepAsync(CancellationToken cancel)
    {
        foreach (var channel in await channels.OfKindAsync(RidesFeature.Kind, Identity.Staff, cancel))
        {
            string? after = null;
            do
            {
                (var page, after) = await rides.FindAsync(
                    channel.Id,
                    new(After: after) { WithRemoved = true },
                    DocumentStore.MaxPage,
                    cancel
                );
                foreach (var ride in page)
                    await NotifyAsync(channel.Id, ride, cancel);
            } while (after is not null);
        }
    }

    private async Task NotifyAsync(Guid channel, Ride ride, CancellationToken cancel)
    {
        List<(SeatRequest Request, string Kind)> due =
        [
            .. ride.Refused.Select(request => (request, SeatLost.Name)),
            .. ride.Passengers.Where(_ => ride.IsCancelled).Select(request => (request, Cancelled.Name)),
        ];
        if (due.Count == 0)
            return;
        var told = await database.ReadAsync(
            c =>
                c.Query<byte[]>("SELECT text_id FROM mention WHERE text_id IN @ids", new { ids = due.Select(d => Ids.Bytes(d.Request.Id)) })
                    .Select(Ids.Of)
                    .ToHashSet(),
            cancel
        );
        due.RemoveAll(d => told.Contains(d.Request.Id));
        if (due.Count > 0)
            await writes.WriteAsync(
                new(next =>
                    [
                        .. due.Select(d => new NewMention(
                            next(),
                            d.Request.Id,
                            d.Request.Id,
                            channel,
                            d.Request.Account,
                            ride.Driver,
                            d.Kind,
                            ride.Id
                        )),
                    ]
                )
            );
    }
}
