using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing.Gate;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>The readers that places had when a rewind found nothing to ask. A time cannot stand for them, because an earlier opening can
/// still arrive from another node.</summary>
/// <param name="began">An id from before the rewind, for places that only its own writes bring in.</param>
public sealed class ComparedReaders(RowReaders rowReaders, ReadAccess access, Guid began)
{
    private readonly Dictionary<Guid, TopicReaders> _known = [];

    /// <inheritdoc cref="RowReaders.OfAsync"/>
    public async Task<Refusal?> CompareAsync(Viewer actor, IReadOnlyList<NewRow> rows)
    {
        foreach (var place in (await rowReaders.PlacesOfAsync(rows)).Where(place => !_known.ContainsKey(place)))
            _known[place] = (await access.HistoryAsync(place, default)).Now;
        return await rowReaders.OfAsync(actor, rows);
    }

    /// <summary>True if a place of the rows has further readers now.</summary>
    public async Task<bool> WasOpenedAsync(IReadOnlyList<NewRow> rows)
    {
        foreach (var place in await rowReaders.PlacesOfAsync(rows))
        {
            var history = await access.HistoryAsync(place, default);
            var earlier = _known.TryGetValue(place, out var compared) ? [compared] : history.When(began);
            if (earlier.Any(history.Now.IsMoreOpenThan))
                return true;
        }
        return false;
    }
}
