using System.Globalization;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Which rides to find.</summary>
/// <param name="From">Words of the name of the start (<see cref="TypedPlace"/>); null for all.</param>
/// <param name="To">The same for the destination.</param>
/// <param name="Date">The day of departure; null for all that have not departed.</param>
/// <param name="After">The cursor of the previous page.</param>
public sealed record RideSearch(string? From = null, string? To = null, DateOnly? Date = null, string? After = null);

/// <summary>Reads the rides of a channel from the data service. Lists are in the order of the departures, and have also full and cancelled
/// rides. They come with the cursor of the next page; a page before the end can be short or empty.</summary>
public sealed class RideReader(DocumentStore store, BoardDatabase database, ChangeFeed feed, TimeProvider time)
{
    /// <summary>The number of pages of documents that one call reads. They are more than all events of the largest ride.</summary>
    private const int MaxPages = 20;

    /// <summary>The memory for moved rides and those of notifications, 8 MiB, and the number of counts for open pages.</summary>
    private const int MaxBytes = 8 << 20,
        MaxCounts = 10_000;

    /// <summary>At the end of summer time, a coming ride can have an earlier local time than the clocks.</summary>
    private static readonly TimeSpan LongestShift = TimeSpan.FromHours(2);

    private readonly Cache<(Guid Channel, string Id), Ride?> _known = new(MaxBytes, feed.Versions, (key, _) =>
        Math.Max(feed.Versions.Of(Ride.CollectionOf(key.Channel), CoreTables.Document), feed.Versions.Of(CoreTables.Decision))
    )
    {
        SizeOf = ride => 2000 + (200 * (ride?.Requests.Values.Sum() ?? 0)),
    };

    private readonly Cache<(Guid Channel, string? Id), long> _counts = new(MaxCounts, feed.Versions, (key, _) =>
        feed.Versions.Of(Ride.CollectionOf(key.Channel), CoreTables.Document)
    );

    /// <summary>Null if there is no such ride.</summary>
    public async Task<Ride?> FindAsync(Guid channel, string id, CancellationToken cancel)
    {
        var (documents, after) = (new List<Document>(), Ride.DepartureOf(id) is null ? null : "");
        for (var pages = 0; after is not null && pages < MaxPages; pages++)
        {
            var page = await store.ListAsync(Ride.CollectionOf(channel), new(DocumentStore.MaxPage, after, id), cancel);
            documents.AddRange(page.Items);
            after = page.Next;
        }
        return Ride.Of(id, documents);
    }

    /// <summary>The offer of a ride in one of its versions; null if there is no such version.</summary>
    public async Task<RideOffer?> OfferAsync(Guid channel, string id, Guid version, CancellationToken cancel) =>
        (await store.RevisionsAsync(Ride.CollectionOf(channel), id, null, RideEditor.MaxEdits + 1, cancel))
            .Find(revision => revision.Revision == version)
            ?.As<RideOffer>();

    /// <summary>The departure that a ride had at this time.</summary>
    public async Task<DateTime> DepartureAtAsync(Guid channel, Ride ride, DateTimeOffset at, CancellationToken cancel)
    {
        var before = Uuid7.LowestAt(at.AddMilliseconds(1));
        var revisions = await store.RevisionsAsync(Ride.CollectionOf(channel), ride.Id, before, 1, cancel);
        return revisions.FirstOrDefault()?.As<RideOffer>()?.Departure ?? Ride.DepartureOf(ride.Id)!.Value;
    }

    /// <summary>A ride as of the last step of the feed, mostly without a query.</summary>
    public ValueTask<Ride?> KnownAsync(Guid channel, string id, CancellationToken cancel) =>
        _known.GetAsync((channel, id), () => FindAsync(channel, id, CancellationToken.None), cancel);

    /// <summary>The number of rows, as of the last step of the feed. It grows with each change, and is the same on all nodes.</summary>
    /// <param name="id">A ride; null for all rides of the channel.</param>
    public ValueTask<long> CountChangesAsync(Guid channel, string? id, CancellationToken cancel)
    {
        var ofRide = id is null ? "" : "AND doc_key >= @id AND doc_key < CONCAT(@id, ';')";
        var sql = $"SELECT COUNT(*) FROM document WHERE collection = @collection {ofRide}";
        return _counts.GetAsync(
            (channel, id),
            () => database.ReadAsync(c => c.ExecuteScalar<long>(sql, new { collection = Ride.CollectionOf(channel), id })),
            cancel
        );
    }

    /// <summary>Finds rides by route and day. A place matches whole words, or their beginnings if no ride has the whole words.</summary>
    public async Task<(List<Ride> Rides, string? Next)> FindAsync(
        ChannelView channel,
        RideSearch search,
        int limit,
        CancellationToken cancel
    )
    {
        var clock = RideClock.Of(channel, time);
        var day = search.Date?.ToString("yyyyMMdd", CultureInfo.InvariantCulture) ?? "";
        var first = search.Date is null ? Ride.KeyOf(clock.LocalNow - LongestShift) : "";
        var (from, to) = (await MatchAsync(search.From), await MatchAsync(search.To));
        return await ReadAsync(
            channel.Id,
            KeyAfter(search.After) ?? first,
            day,
            r => IsListed(r) && from(r.Offer.From) && to(r.Offer.To),
            limit,
            cancel
        );

        bool IsListed(Ride ride) => !ride.IsRemoved && (search.Date is not null || !clock.HasDeparted(ride));

        async Task<Func<string, bool>> MatchAsync(string? typed)
        {
            var place = new TypedPlace(typed);
            var whole = place.IsEmpty || (await ReadAsync(channel.Id, first, day, HasWords, 0, cancel)).Rides.Count > 0;
            return name => place.IsIn(name, whole);

            bool HasWords(Ride ride) => IsListed(ride) && (place.IsIn(ride.Offer.From, true) || place.IsIn(ride.Offer.To, true));
        }
    }

    /// <summary>The coming rides and those of about the last day, in any time zone. Also those that moderators have removed.</summary>
    public Task<(List<Ride> Rides, string? Next)> RecentAsync(
        Guid channel,
        string? after,
        Func<Ride, bool> isWanted,
        int limit,
        CancellationToken cancel
    ) => ReadAsync(channel, KeyAfter(after) ?? Ride.KeyOf(RecentSince), "", isWanted, limit, cancel);

    /// <summary>The local time at which <see cref="RecentAsync"/> begins.</summary>
    public DateTime RecentSince => time.GetUtcNow().UtcDateTime.AddDays(-1);

    /// <summary>A semicolon follows the colon, so this key is after all events of the ride.</summary>
    private static string? KeyAfter(string? cursor) => string.IsNullOrEmpty(cursor) ? null : cursor + ";";

    /// <param name="limit">0 ends at the first wanted ride, and returns it.</param>
    private async Task<(List<Ride> Rides, string? Next)> ReadAsync(
        Guid channel,
        string? after,
        string prefix,
        Func<Ride, bool> isWanted,
        int limit,
        CancellationToken cancel
    )
    {
        var (rides, unfinished, last, isCurrent) = (new List<Ride>(), new List<Document>(), (string?)null, false);
        for (var pages = 0; after is not null && pages < MaxPages; pages++)
        {
            var page = await store.ListAsync(Ride.CollectionOf(channel), new(DocumentStore.MaxPage, after, prefix), cancel);
            var groups = unfinished.Concat(page.Items).GroupBy(d => Ride.IdOf(d.Key)).ToList();
            // The events of the last ride can continue on the next page.
            var complete = page.Next is null ? groups : [.. groups.SkipLast(1)];
            (after, unfinished) = (page.Next, [.. groups.Skip(complete.Count).SelectMany(group => group)]);
            foreach (var group in complete)
            {
                var moved = group.Key.Split(Ride.PositionSign) is [_, var id] ? id : null;
                if (moved is not null && !isCurrent)
                    await feed.LatestAsync(cancel);
                isCurrent |= moved is not null;
                var ride = moved is null ? Ride.Of(group.Key, [.. group]) : await KnownAsync(channel, moved, cancel);
                if (ride is not null && ride.Position == group.Key && isWanted(ride))
                    rides.Add(ride);
                if (rides.Count > limit)
                    return limit == 0 ? (rides, null) : (rides[..limit], rides[limit - 1].Position);
                last = group.Key;
            }
        }
        return (rides, after is null ? null : last);
    }
}
