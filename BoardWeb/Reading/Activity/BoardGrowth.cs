using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Search;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Activity;

/// <summary>Counts the posts in the search index. Only published posts in channels count, so private conversations change no
/// figure.</summary>
public sealed class BoardGrowth(
    SearchIndexer indexer,
    TopicDirectory directory,
    MergedAccounts merged,
    IAnsweredTopics answered,
    IDoneTopics done,
    TimeProvider time
)
{
    /// <summary>Figures of more posts than this are kept for <see cref="KeptFor"/>, so that a request does not read them all.</summary>
    private const int MaxReadAgain = 500;

    /// <summary>The number of topics whose answers one query reads.</summary>
    private const int TopicsAtOnce = 1000;

    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(5);

    /// <summary>With the timestamp of their reading.</summary>
    private readonly Cache<GrowthPeriod, (Growth? Growth, long At)> _kept = new(4 * GrowthPeriod.Choices.Count);

    /// <summary>False while the figures lack some posts.</summary>
    public bool IsComplete => indexer.IsComplete;

    /// <summary>For administrators. Null while the index is not available.</summary>
    public async Task<Growth?> OfAsync(GrowthPeriod period, CancellationToken cancel)
    {
        if (_kept.Last(period) is ({ } kept, var at) && time.GetElapsedTime(at) < KeptFor)
            return kept;
        var (began, isComplete) = (time.GetTimestamp(), IsComplete);
        var times = SearchScope.Everything with
        {
            From = new DateTimeOffset(period.First.AddDays(-period.Days), TimeSpan.Zero),
            Until = new DateTimeOffset(period.Today.AddDays(1), TimeSpan.Zero),
        };
        var growth = (await TallyAsync(period.PointOf, Viewer.Staff, times, cancel))?.Result(period.Points);
        if (isComplete && growth is not null && growth.Posts.Value + growth.Posts.Before > MaxReadAgain)
            _kept.Put(period, (growth, began));
        return growth;
    }

    /// <summary>All posts that a reader can see. The points are the <see cref="CalendarMonth.Number"/> of their times. Null while the index
    /// is not available.</summary>
    /// <param name="channels">Empty for all.</param>
    public Task<PostTally?> ByMonthAsync(Viewer viewer, IReadOnlyList<Guid> channels, CancellationToken cancel) =>
        TallyAsync(at => CalendarMonth.Of(at).Number, viewer, new(null, channels, []), cancel);

    /// <summary>The topics with an accepted answer or the status <c>done</c>, whoever can see them.</summary>
    public async Task<HashSet<Guid>> SolvedAsync(CancellationToken cancel)
    {
        var solved = new HashSet<Guid>();
        foreach (var some in (await directory.CurrentAsync(cancel)).AllIds().Chunk(TopicsAtOnce))
            solved.UnionWith(some.Where(done.Contains).Concat((await answered.AcceptingRowsAsync(some, cancel)).Keys));
        return solved;
    }

    private async Task<PostTally?> TallyAsync(
        Func<DateTimeOffset, int?> pointOf,
        Viewer viewer,
        SearchScope within,
        CancellationToken cancel
    )
    {
        if (indexer.Index is not { } index)
            return null;
        await directory.CurrentAsync(cancel);
        var scope = within with { Gate = new(directory, viewer with { OnlyPublished = true }), Lag = await indexer.LagAsync(cancel) };
        try
        {
            return await index.ReadAsync(reader => Read(reader, scope, new(pointOf), cancel), cancel);
        }
        catch (ObjectDisposedException)
        {
            return null; // the index is being replaced
        }
    }

    private PostTally Read(IndexReader index, SearchScope scope, PostTally tally, CancellationToken cancel)
    {
        var withdrawn = scope.Lag.WithdrawnIn(index).ToHashSet();
        foreach (var entry in index.Between(scope.From ?? DateTimeOffset.UnixEpoch, scope.Until ?? time.GetUtcNow().AddDays(1)))
        {
            cancel.ThrowIfCancellationRequested();
            if (withdrawn.Contains(entry.Row) || !scope.Admits(entry))
                continue;
            if (scope.TopicOf(entry.Topic) is { Hidden: false, HeldFor: null } topic)
                tally.Add(topic.Channel, entry.Topic, merged.Resolve(entry.Author), Uuid7.TimeOf(entry.Id), entry.IsFirst);
        }
        return tally;
    }
}
