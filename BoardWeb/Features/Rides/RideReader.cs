using System.Globalization;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Which rides to find.</summary>
/// <param name="From">A part of the name of the start, compared as in the search of posts; null for all.</param>
/// <param name="To">The same for the destination.</param>
/// <param name="Date">The day of departure; null for all that have not departed.</param>
/// <param name="After">The cursor of the previous page.</param>
public sealed record RideSearch(string? From = null, string? To = null, DateOnly? Date = null, string? After = null)
{
    /// <summary>Also finds the rides that moderators have removed.</summary>
    public bool WithRemoved { get; init; }
}

/// <summary>Reads the rides of a channel from the data service.</summary>
public sealed class RideReader(DocumentStore store, TimeProvider time)
{
    /// <summary>The number of pages of documents that one call reads. They are more than all events of the largest ride.</summary>
    private const int MaxPages = 20;

    /// <summary>Null if there is no such ride.</summary>
    public async Task<Ride?> FindAsync(Guid channel, string id, CancellationToken cancel) =>
        Ride.DepartureOf(id) is null ? null : (await ReadAsync(channel, "", id, _ => true, 1, cancel)).Rides.FirstOrDefault();

    /// <summary>Rides in the order of their departures, also full and cancelled ones.</summary>
    /// <returns>The rides, and the cursor of the next page. A page before the end can be short or empty.</returns>
    public Task<(List<Ride> Rides, string? Next)> FindAsync(Guid channel, RideSearch search, int limit, CancellationToken cancel)
    {
        var day = search.Date?.ToString("yyyyMMdd", CultureInfo.InvariantCulture);
        var first = day is null ? Ride.Earliest(time).ToString(Ride.TimeFormat, CultureInfo.InvariantCulture) : "";
        // A semicolon follows the colon, so this key is after all events of that ride.
        var after = search.After is { } ride ? ride + ";" : first;
        return ReadAsync(channel, after, day ?? "", IsWanted, limit, cancel);

        bool IsWanted(Ride r) => (search.WithRemoved || !r.IsRemoved) && Has(r.Offer.From, search.From) && Has(r.Offer.To, search.To);

        static bool Has(string place, string? wanted) =>
            string.IsNullOrEmpty(wanted) || Folded(place).Contains(Folded(wanted), StringComparison.Ordinal);

        static string Folded(string text) => string.Join(' ', SearchWords.Of(text).Select(word => word.Text));
    }

    private async Task<(List<Ride> Rides, string? Next)> ReadAsync(
        Guid channel,
        string? after,
        string prefix,
        Func<Ride, bool> isWanted,
        int limit,
        CancellationToken cancel
    )
    {
        var (rides, unfinished, last) = (new List<Ride>(), new List<Document>(), (string?)null);
        for (var pages = 0; after is not null && pages < MaxPages; pages++)
        {
            var page = await store.ListAsync(Ride.CollectionOf(channel), new(DocumentStore.MaxPage, after, prefix), cancel);
            var groups = unfinished.Concat(page.Items).GroupBy(d => Ride.IdOf(d.Key)).ToList();
            // The events of the last ride can continue on the next page.
            var complete = page.Next is null ? groups : [.. groups.SkipLast(1)];
            (after, unfinished) = (page.Next, [.. groups.Skip(complete.Count).SelectMany(group => group)]);
            rides.AddRange(complete.Select(group => Ride.Of(group.Key, [.. group])).OfType<Ride>().Where(isWanted));
            last = complete.LastOrDefault()?.Key ?? last;
            if (rides.Count > limit)
                return (rides[..limit], rides[limit - 1].Id);
        }
        return (rides, after is null ? null : last);
    }
}
