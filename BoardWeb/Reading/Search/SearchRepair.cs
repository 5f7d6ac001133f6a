using Connect.BoardWeb.Data;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>
/// Compares all posts with the <see cref="SearchIndex"/> when a <see cref="RowsVersion"/> has ended, also while the board was not running,
/// and indexes those that differ. Searches go on meanwhile. It runs in short turns between the updates of <see cref="SearchIndexer"/>.
/// </summary>
internal sealed class SearchRepair(SearchIndex index, SearchUpdate update, RowsVersion opened, TimeProvider time)
{
    private const int AtOnce = SearchUpdate.PostsAtOnce;

    /// <summary>How long new posts wait for one turn. 1 s.</summary>
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    /// <summary>The version at the last turn. An empty index is about to be built from the current one.</summary>
    private RowsVersion? _seen = index.IsEmpty ? opened : null;

    private Pass? _pass;
    private bool _needsPass;

    /// <summary>Asks for a comparison although no rows were repaired. A restart does not cancel it.</summary>
    public void Request()
    {
        index.ComparedFor = null;
        _needsPass = true;
    }

    /// <summary>Works for one turn. Returns true if there is more to do.</summary>
    public async Task<bool> ContinueAsync(RowsVersion rows, CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        if (rows.Name is null)
            return false;
        if (_seen is null ? index.ComparedFor != rows.Name : _seen != rows)
        {
            (index.ComparedFor, _needsPass) = (null, true);
            // A running pass is finished first, or none would end during a long repair. The latest changes do not wait for that.
            var latest = $"WHERE id <= @last ORDER BY id DESC LIMIT {AtOnce / 2}";
            var sql = $"(SELECT id FROM post {latest}) UNION (SELECT post_id FROM post_revision {latest})";
            await update.CompareAsync(await update.QueryAsync(sql, new { last = Uuid7.ToBytes(ValidId.Last) }, cancel), cancel);
        }
        _seen = rows;
        if (_needsPass && _pass is null)
            (_pass, _needsPass) = (new(), false);
        while (_pass is not null && time.GetElapsedTime(began) < Turn)
            await StepAsync(_pass, cancel);
        var hasMore = _needsPass || _pass is not null;
        if (index.Purge.IsDone && !hasMore && index.ComparedFor != rows.Name)
            index.ComparedFor = rows.Name;
        return hasMore;
    }

    private async Task StepAsync(Pass pass, CancellationToken cancel)
    {
        if (pass.Row is { } before)
        {
            var posts = await update.BeforeAsync(before, cancel);
            await update.CompareAsync(posts, cancel);
            pass.Row = posts.Length == AtOnce ? posts[^1] : null;
        }
        else if (index.Before(pass.Entry, AtOnce) is { Count: > 0 } entries)
        {
            index.Remove(entries.Except(await update.IdsAsync("SELECT id FROM post WHERE id IN @ids", entries, cancel)));
            pass.Entry = entries[^1];
        }
        else
        {
            // Also if nothing differed: a restart may have interrupted the pass that removed words.
            index.Purge.Request(IndexPart.All);
            _pass = null;
        }
    }

    /// <summary>How far a comparison is. It reads all rows, and then all entries of the index, both from the newest.</summary>
    private sealed class Pass
    {
        public Guid? Row { get; set; } = ValidId.Last;

        public Guid Entry { get; set; } = Guid.AllBitsSet;
    }
}
