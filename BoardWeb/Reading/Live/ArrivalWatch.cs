using System.Data.Common;
using System.Threading.Channels;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Metrics;
using Connect.Node;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Reading.Live;

/// <summary>A new or changed post that arrived on this node, and the watermarks including it.</summary>
/// <param name="Arrived">The post.</param>
public sealed record Arrival(ArrivedPost Arrived, Watermarks Seen);

/// <summary>
/// Finds new and changed posts on this node's server, from all nodes, and sends them to the subscribers of their topics. One query serves
/// all subscribers; without subscribers it does not run. <para>The query reads the highest id of each origin, which is fast on a board of
/// any size. It does not use the replication position, because both engines can report a position before its rows are visible. Origins are
/// checked separately, because posts from another side of a partition arrive with older ids.</para>
/// </summary>
public sealed class ArrivalWatch : BackgroundService
{
    /// <summary>Stands for all topics in a subscription.</summary>
    public static readonly Guid AllTopics = Guid.Empty;

    /// <summary>The time between two polls. 25 ms.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>The time after a failed poll. 250 ms.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(1);

    /// <summary>The maximum number of changes from one origin in a poll. The next poll continues.</summary>
    private const int MaxPerPoll = 500;

    /// <summary>The maximum number of live streams on this node: 5,000 of its own, and as many of a node that has failed.</summary>
    public const int MaxSubscribers = 10_000;

    /// <summary>After a repair, the open pages of this node load themselves again at this rate.</summary>
    private const int RefreshesPerSecond = 100;

    private readonly BoardDatabase _database;
    private readonly PostReader _posts;
    private readonly TopicDirectory _directory;
    private readonly BoardMetrics _metrics;
    private readonly ILogger<ArrivalWatch> _log;
    private readonly SemaphoreSlim _wake = new(0, 1);
    private readonly Lock _gate = new();
    private readonly Dictionary<Guid, HashSet<Subscription>> _topics = [];
    private int _subscribers;
    private TaskCompletionSource<Watermarks> _started = NewStart();
    private volatile Watermarks? _marks;

    public ArrivalWatch(
        BoardDatabase database,
        PostReader posts,
        TopicDirectory directory,
        TopicRenewal renewal,
        WriteBatcher writes,
        BoardMetrics metrics,
        ILogger<ArrivalWatch> log
    )
    {
        (_database, _posts, _directory, _metrics, _log) = (database, posts, directory, metrics, log);
        writes.Committed += Wake; // posts of this node are sent immediately
        renewal.Renewed += OutdateAll;
    }

    /// <summary>
    /// Subscribes to a topic, or to <see cref="AllTopics"/>. It returns when polling has started, so that no post is missed between a
    /// database query afterwards and the first event.
    /// </summary>
    /// <exception cref="DatabaseUnavailableException">There are too many live streams on this node, or its database server does not
    /// answer.</exception>
    public async Task<Subscription> SubscribeAsync(Guid topic, CancellationToken cancel)
    {
        var subscription = new Subscription(this, topic);
        Task<Watermarks> started;
        lock (_gate)
        {
            if (_subscribers >= MaxSubscribers)
                throw new NodeBusyException(
                    $"This server has reached its limit of {MaxSubscribers} live connections. Try again in a few seconds."
                );
            _subscribers++;
            if (!_topics.TryGetValue(topic, out var others))
                _topics[topic] = others = [];
            others.Add(subscription);
            started = _started.Task;
        }
        _metrics.Subscribers.Inc();
        // Only if polling is paused. Otherwise each new stream would cause a query.
        if (!started.IsCompleted)
            Wake();
        try
        {
            var begin = await started.WaitAsync(BoardDatabase.PageDeadline, cancel);
            subscription.Begin = _marks ?? begin;
            return subscription;
        }
        catch (Exception e)
        {
            subscription.Dispose();
            if (e is TimeoutException)
                throw new DatabaseUnavailableException($"{_database.Server} does not answer.", e);
            throw;
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                if (Rest())
                {
                    await _wake.WaitAsync(stoppingToken);
                    continue;
                }
                var pace = await PollAsync(stoppingToken) ? PollInterval : RetryInterval;
                await _wake.WaitAsync(pace, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The streams end too, because they use the same cancellation.
        }
    }

    /// <summary>
    /// True if there are no subscribers. Then it resets the watermarks, because the next subscriber starts with the current state.
    /// </summary>
    private bool Rest()
    {
        lock (_gate)
        {
            if (_subscribers > 0)
                return false;
            _marks = null;
            if (_started.Task.IsCompleted)
                _started = NewStart();
            return true;
        }
    }

    private async Task<bool> PollAsync(CancellationToken cancel)
    {
        try
        {
            var before = _marks;
            var (after, posts) = await _database.Watch.RunAsync(c => Look(c, before), Deadline, cancel);
            // So that streams know who can see these posts.
            if (posts.Count > 0)
                await _directory.CurrentAsync(cancel);
            var seen = before ?? after;
            foreach (var arrived in posts)
            {
                seen = seen.With(arrived.Origin, arrived.Id);
                _metrics.Arrivals.Inc();
                _metrics.ArrivalDelay.Observe(Math.Max(0, (DateTimeOffset.UtcNow - Uuid7.TimeOf(arrived.Id)).TotalSeconds));
                var arrival = new Arrival(arrived, seen);
                foreach (var subscription in SubscribersOf(arrived.Post.Topic))
                    subscription.Push(arrival, _metrics);
            }
            _marks = after;
            _started.TrySetResult(after);
            return true;
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            _log.LogDebug("New posts cannot be read: {Reason}", e.Message);
            return false;
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancel.IsCancellationRequested)
        {
            // Skip these changes after an unexpected error, because it would probably repeat. Subscribers are told to reload the page.
            _log.LogError(e, "New posts are skipped after an unexpected error");
            _marks = null;
            lock (_gate)
                foreach (var subscription in _topics.Values.SelectMany(t => t))
                    subscription.Miss();
            return false;
        }
    }

    private (Watermarks, List<ArrivedPost>) Look(DbConnection connection, Watermarks? before)
    {
        var now = Read(connection);
        if (before is null)
            return (now, []);
        var (marks, posts) = (before, new List<ArrivedPost>());
        foreach (var (origin, id) in now.Origins.Where(o => o.Value.CompareTo(before[o.Key]) > 0))
        {
            posts.AddRange(_posts.Arrived(connection, origin, before[origin], MaxPerPoll, out var full, out var last));
            // Everything up to the highest id has been read, unless there are more changes than one poll returns.
            marks = marks.With(origin, full || last.CompareTo(id) > 0 ? last : id);
        }
        return (marks, posts);
    }

    /// <summary>
    /// The current watermarks. Read them before the posts of a page, so that no post is missed in between. Decisions are included because
    /// an approval makes a post visible.
    /// </summary>
    public static Watermarks Read(DbConnection connection) =>
        Watermarks.Newest(connection, "post", "post_revision", "reaction", "decision");

    private void OutdateAll()
    {
        lock (_gate)
            foreach (var subscription in _topics.Values.SelectMany(t => t))
                subscription.Outdate($"repaired {_subscribers * 1000 / RefreshesPerSecond}");
    }

    private void Wake()
    {
        if (Volatile.Read(ref _subscribers) > 0)
            _wake.Wake();
    }

    public override void Dispose()
    {
        _wake.Dispose();
        base.Dispose();
    }

    private Subscription[] SubscribersOf(Guid topic)
    {
        lock (_gate)
            return [.. _topics.GetValueOrDefault(topic) ?? [], .. _topics.GetValueOrDefault(AllTopics) ?? []];
    }

    private void Remove(Subscription subscription)
    {
        lock (_gate)
        {
            var all = _topics[subscription.TopicId];
            all.Remove(subscription);
            if (all.Count == 0)
                _topics.Remove(subscription.TopicId);
            _subscribers--;
        }
        _metrics.Subscribers.Dec();
    }

    private static TaskCompletionSource<Watermarks> NewStart() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>
    /// The live stream of one reader. If a reader is too slow, the oldest events are dropped, and the reader is told to reload the page.
    /// </summary>
    public sealed class Subscription : IDisposable
    {
        /// <summary>The maximum number of waiting events for a reader.</summary>
        public const int MaxWaiting = 100;

        private readonly ArrivalWatch _watch;
        private readonly Channel<Arrival> _channel;
        private int _dropped;
        private int _disposed;
        private string? _outdated;

        internal Subscription(ArrivalWatch watch, Guid topic)
        {
            (_watch, TopicId) = (watch, topic);
            _channel = Channel.CreateBounded<Arrival>(
                new BoundedChannelOptions(MaxWaiting) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true },
                _ => Interlocked.Increment(ref _dropped)
            );
        }

        /// <summary>Raised after <see cref="Arrivals"/> has got an event.</summary>
        public event Action? Pushed;

        /// <summary>Raised when <see cref="TakeOutdated"/> has a result.</summary>
        public event Action? Outdated;

        public Guid TopicId { get; }

        /// <summary>The watermarks at the start of the subscription.</summary>
        public Watermarks Begin { get; internal set; } = Watermarks.None;

        public ChannelReader<Arrival> Arrivals => _channel.Reader;

        /// <summary>The number of dropped events since the last call.</summary>
        public int TakeDropped() => Interlocked.Exchange(ref _dropped, 0);

        /// <summary>The data of a <c>reload</c> event if rows were repaired since the last call, else null: <c>repaired</c>, and the
        /// milliseconds over which pages spread their requests.</summary>
        public string? TakeOutdated() => Interlocked.Exchange(ref _outdated, null);

        internal void Outdate(string reason)
        {
            Volatile.Write(ref _outdated, reason);
            Outdated?.Invoke();
        }

        /// <summary>Counts an event that could not be sent.</summary>
        internal void Miss() => Interlocked.Increment(ref _dropped);

        internal void Push(Arrival arrival, BoardMetrics metrics)
        {
            var before = Volatile.Read(ref _dropped);
            _channel.Writer.TryWrite(arrival);
            Pushed?.Invoke();
            if (Volatile.Read(ref _dropped) > before)
                metrics.EventsDropped.Inc();
        }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _disposed, 1) == 0)
                _watch.Remove(this);
        }
    }
}
