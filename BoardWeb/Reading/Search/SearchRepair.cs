using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>
/// Compares all posts with the <see cref="SearchIndex"/> when a <see cref="RowsVersion"/> has ended, also while the board was not running,
/// and indexes those that differ. Searches go on meanwhile. It runs in short turns between the updates of <see cref="SearchIndexer"/>.
/// </summary>
internal sealed class SearchRepair(BoardDatabase database, SearchIndex index, TimeProvider time, ILogger log)
{
    private const int AtOnce = SearchIndexer.PostsAtOnce;

    /// <summary>How long new posts wait for one turn. 1 s.</summary>
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    /// <summary>The version at the last turn. An empty index is about to be built from the current one.</summary>
    private RowsVersion? _seen = index.Before(long.MaxValue, 1).Count == 0 && !index.IndexedUpTo().Origins.Any() ? database.Rows : null;

    private Pass? _pass;
    private bool _needsPass;

    /// <summary>Works for one turn. Returns true if there is more to do.</summary>
    public async Task<bool> ContinueAsync(CancellationToken cancel)
    {
        var (rows, began) = (database.Rows, time.GetTimestamp());
        if (rows.Name is null)
            return false;
        if (_seen is null ? index.ComparedFor != rows.Name : _seen != rows)
        {
            (index.ComparedFor, _needsPass) = (null, true);
            // A running pass is finished first, or none would end during a long repair. The latest changes do not wait for that.
            await CompareAsync(await database.ReadAsync(LatestChanges, cancel), cancel);
        }
        _seen = rows;
        if (_needsPass && _pass is null)
            (_pass, _needsPass) = (new(), false);
        while (_pass is not null && time.GetElapsedTime(began) < Turn)
        {
            await StepAsync(_pass, cancel);
            await Task.Delay(SearchIndexer.BatchPause, time, cancel);
        }
        var hasMore = _needsPass || _pass is not null;
        if (index.FinishPurge() && !hasMore && index.ComparedFor != rows.Name)
            index.ComparedFor = rows.Name;
        return hasMore;
    }

    private async Task StepAsync(Pass pass, CancellationToken cancel)
    {
        if (pass.Row is { } before)
        {
            var posts = await IdsAsync($"id < @before ORDER BY id DESC LIMIT {AtOnce}", new { before = Ids.Bytes(before) }, cancel);
            await CompareAsync(posts, cancel);
            pass.Row = posts.Count == AtOnce ? posts[^1] : null;
        }
        else if (index.Before(pass.Entry, AtOnce) is { Count: > 0 } entries)
        {
            var there = await IdsAsync("id IN @ids", new { ids = entries.Select(e => Ids.Bytes(e.Id)) }, cancel);
            var gone = entries.Select(e => e.Id).Except(there);
            index.Write([.. gone.Select(id => new IndexedPost(id, IndexedPost.Gone, default, default, "", null))], null);
            pass.Entry = entries[^1].Number;
        }
        else
        {
            // Also if nothing differed: a restart may have interrupted the pass that removed words.
            index.Purge();
            _pass = null;
        }
    }

    private async Task CompareAsync(List<Guid> ids, CancellationToken cancel)
    {
        var posts = await database.ReadAsync(c => SearchIndexer.Read(c, ids), cancel);
        SearchIndexer.AddValid(index.Write, posts.FindAll(post => !index.Matches(post)), null, log);
    }

    private Task<List<Guid>> IdsAsync(string condition, object parameters, CancellationToken cancel) =>
        database.ReadAsync(c => c.Query<byte[]>($"SELECT id FROM post WHERE {condition}", parameters).Select(Ids.Of).ToList(), cancel);

    private static List<Guid> LatestChanges(DbConnection connection)
    {
        var latest = $"WHERE id <= @last ORDER BY id DESC LIMIT {AtOnce / 2}";
        var sql = $"(SELECT id FROM post {latest}) UNION (SELECT post_id FROM post_revision {latest})";
        return [.. connection.Query<byte[]>(sql, new { last = ValidId.LastArrived }).Select(Ids.Of)];
    }

    /// <summary>How far a comparison is. It reads all rows, and then all entries of the index, both from the newest.</summary>
    private sealed class Pass
    {
        public Guid? Row { get; set; } = Ids.Of(ValidId.LastArrived);

        public long Entry { get; set; } = long.MaxValue;
    }
}
