using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Search;
using Connect.Node.Database;

namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>
/// The recent posts in the places that every member can read. The feed says which they are, and drops the samples that change. Texts are
/// read in groups or when a newcomer writes, so that a post alone causes no query.
/// </summary>
public sealed class RecentSamples(
    BoardDatabase database,
    SampleReader reader,
    TopicDirectory directory,
    Newcomers newcomers,
    BoardSettingsReader settings,
    SearchIndexer search,
    Versions versions,
    TimeProvider time
) : IProjection, IJobSource, IDisposable
{
    /// <summary>They limit the work for each post of a newcomer.</summary>
    public const int MaxPosts = 5000,
        Days = 30;

    /// <summary>The number of texts in one query. The job leaves fewer unread.</summary>
    public const int AtOnce = 100;

    /// <summary>A member who is named nowhere.</summary>
    internal static readonly Viewer AnyMember = Viewer.Guest with { IsMember = true };

    /// <summary>The pause after a query of the job: for new posts, which limits its work in a flood, and for those of a new fill.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2),
        PauseAfterFill = TimeSpan.FromMilliseconds(100);

    private readonly SampleWindow _window = new(versions, MaxPosts);

    /// <summary>For each query, so that callers share its result.</summary>
    private readonly SemaphoreSlim _turn = new(1, 1);

    public IEnumerable<Job> Jobs => [new("samples of posts", Pause, ReadAheadAsync)];

    /// <summary>The samples that are in memory.</summary>
    public IEnumerable<Sample> Kept => (_window.Posts(Horizon) ?? []).Select(post => post.Read?.Sample).OfType<Sample>();

    private Guid Horizon => Uuid7.Horizon(time.GetUtcNow());

    private Guid First => Uuid7.LowestAt(time.GetUtcNow().AddDays(-Days));

    /// <summary>Oldest first.</summary>
    public async Task<List<Sample>> ReadAsync(CancellationToken cancel)
    {
        var topics = await directory.CurrentAsync(cancel);
        var posts = (await PostsAsync(cancel)).FindAll(IsComparedIn(topics));
        var known = posts.ConvertAll(post => post.Read);
        foreach (var some in Enumerable.Range(0, posts.Count).Where(i => known[i] is null).Chunk(AtOnce))
        foreach (var (i, read) in some.Zip(await LoadAsync(Array.ConvertAll(some, i => posts[i]), cancel)))
            known[i] = read;
        return [.. known.Select(read => read!.Sample).OfType<Sample>()];
    }

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        _window.Apply(changes, Horizon);
        return Task.CompletedTask;
    }

    /// <summary>The versions have counted the reset, which empties the window.</summary>
    public Task ResetAsync(CancellationToken cancel) => ApplyAsync([], cancel);

    public void Dispose() => _turn.Dispose();

    /// <summary>Reads a group of texts, the latest first, so that no newcomer waits for thousands.</summary>
    private async Task<TimeSpan?> ReadAheadAsync(CancellationToken cancel)
    {
        var isComplete = _window.IsComplete(Horizon);
        // The search counts the posts of an author.
        var isWanted = settings.Current.Spam.HasRules && search.IsComplete && (!isComplete || _window.CountUnread() >= AtOnce);
        if (!isWanted || !await newcomers.CanExistAsync(cancel))
            return null;
        var posts = await PostsAsync(cancel);
        // During an import, the window is emptied again before its texts could be used.
        if (!isComplete)
            return null;
        var isCompared = IsComparedIn(await directory.DecidedAsync(cancel));
        var unread = posts.FindAll(post => post is { Read: null, IsPassedOver: false });
        unread.ForEach(post => post.IsPassedOver = !isCompared(post));
        var some = unread.Where(post => !post.IsPassedOver).TakeLast(AtOnce).ToList();
        await newcomers.PrepareAsync(some.Select(post => post.Key.Author).Distinct(), cancel);
        // A sample keeps the trust that its author had when it was read.
        foreach (var post in some)
            post.IsPassedOver = !await newcomers.IsSettledAsync(post.Key.Author, post.Key.Id, cancel);
        await LoadAsync([.. some.Where(post => !post.IsPassedOver)], cancel);
        // The same holds for a newcomer who has edited a shared post.
        foreach (var post in some.Where(post => post.Read?.Sample is { } sample && sample.Author != post.Key.Author))
            (post.Read, post.IsPassedOver) = (null, true);
        return some.Exists(post => post.IsOld) ? PauseAfterFill : null;
    }

    private Predicate<RecentPost> IsComparedIn(TopicTable topics)
    {
        var (first, last) = (First, Horizon);
        var closed = topics.ChannelsClosedTo(AnyMember).Append(Conversations.Channel).ToHashSet();
        return post =>
            post.Key.Id >= first
            && post.Key.Id <= last
            && topics.ShownEntryOf(Viewer.Staff, post.Key.Topic) is { } topic
            && topic.Audience.Includes(AnyMember)
            && !closed.Contains(topic.Channel);
    }

    private async Task<List<RecentPost>> PostsAsync(CancellationToken cancel) =>
        _window.Posts(Horizon) ?? await InTurnAsync(async () => _window.Posts(Horizon) ?? await FillAsync(), cancel);

    private async Task<List<RecentPost>> FillAsync()
    {
        var (first, last) = (First, Horizon);
        _window.BeginFill(last);
        var (posts, ahead) = await database.ReadAsync(c =>
            (ComparedPosts.Between(c, first, last, MaxPosts), ComparedPosts.FirstAfter(c, last))
        );
        return _window.Fill(posts, ahead);
    }

    private Task<ReadSample[]> LoadAsync(RecentPost[] posts, CancellationToken cancel) =>
        InTurnAsync(
            async () =>
            {
                // Somebody else may have read them meanwhile.
                var (since, known) = (versions.Now, Array.ConvertAll(posts, post => post.Read));
                var missing = Enumerable.Range(0, posts.Length).Where(i => known[i] is null).ToList();
                var found = missing.Count == 0 ? [] : await reader.ReadAsync(missing.ConvertAll(i => posts[i].Key));
                foreach (var i in missing)
                    _window.Keep(posts[i], known[i] = new(found[posts[i].Key], since));
                return Array.ConvertAll(known, read => read!);
            },
            cancel
        );

    private async Task<TResult> InTurnAsync<TResult>(Func<Task<TResult>> query, CancellationToken cancel)
    {
        if (!await database.WaitAsync(_turn, cancel))
            throw new DatabaseUnavailableException($"{database.Server} does not answer.");
        try
        {
            return await query();
        }
        finally
        {
            _turn.Release();
        }
    }
}
