using System.Collections.Concurrent;
using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Ring;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Presence;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Reading.Presence;

/// <summary>
/// Tracks who has which topic open. Every <see cref="UpdateInterval"/> it sends the readers of this node to the daemon, gets those of the
/// other nodes, and updates the pages whose readers have changed. It does nothing while no page is open. All data is in memory only. After
/// an error the list of readers can be incomplete for a short time.
/// </summary>
public sealed class PresenceWatch(
    PresenceVisibility visibility,
    IRingDaemonClient daemon,
    NodeSettings settings,
    ILogger<PresenceWatch> log
) : IJobSource
{
    /// <summary>Stands for the whole board: everybody who has a list or a topic open.</summary>
    public static readonly Guid Board = Guid.Empty;

    /// <summary>The time between two updates. 2 s.</summary>
    public static readonly TimeSpan UpdateInterval = TimeSpan.FromSeconds(2);

    /// <summary>The pages that were opened or closed since the last update.</summary>
    private readonly ConcurrentQueue<Subscription> _moved = new();

    /// <summary>Only the updates change them.</summary>
    private readonly ConcurrentDictionary<Guid, Place> _places = new() { [Board] = new(Board) };
    private readonly WakeSignal _wake = new();
    private volatile List<TopicPresence> _sent = [];
    private int _pages;

    /// <summary>The <see cref="PresenceVisibility.Version"/> of the names under which all pages count; null if some lack one.</summary>
    private long? _namesVersion;

    /// <summary>The setting that shows readers on pages.</summary>
    public bool IsOn => settings.Web.ShowReaders;

    /// <summary>The number of updates.</summary>
    public long Updates { get; private set; }

    public IEnumerable<Job> Jobs =>
        [Job.Every("presence", UpdateInterval, UpdateAsync) with { RunsAtStart = true, WaitForWork = OpenedAsync }];

    private bool IsIdle => _moved.IsEmpty && _pages == 0 && _sent.Count == 0;

    /// <summary>Adds a reader of a topic, or of <see cref="Board"/> for a list, until the result is disposed.</summary>
    public Subscription Subscribe(Guid topic, ClaimsPrincipal user)
    {
        var subscription = new Subscription(this, topic, Identity.AccountOf(user));
        Move(subscription);
        return subscription;
    }

    /// <summary>The readers that a page shows: the last known ones, if the topic is open on this node.</summary>
    public TopicPresence Known(Guid topic, ClaimsPrincipal reader) =>
        _places.GetValueOrDefault(topic)?.Line.OnPageOf(reader).Here ?? TopicPresence.Empty(topic);

    /// <summary>The current readers of a topic on all nodes.</summary>
    public async Task<TopicPresence> NowAsync(Guid topic, ClaimsPrincipal reader, CancellationToken cancel) =>
        new PresenceLine(await AskAsync(topic, cancel)).For(reader).Here;

    private async Task<TopicPresence> AskAsync(Guid topic, CancellationToken cancel)
    {
        var sent = _sent;
        try
        {
            return TopicPresence.Merge(
                topic,
                sent.Concat(TopicPresence.Sanitize((await daemon.ExchangePresenceAsync(new(sent, [topic]), cancel)).Topics))
                    .Where(t => t.Topic == topic)
            );
        }
        catch (RingDaemonException e)
        {
            log.LogDebug("The readers of a topic on other nodes are not available: {Reason}", e.Message);
            return TopicPresence.Merge(topic, sent.Where(t => t.Topic == topic));
        }
    }

    private Task OpenedAsync(CancellationToken cancel) => IsIdle ? _wake.WaitAsync().WaitAsync(cancel) : Task.CompletedTask;

    private void Move(Subscription page)
    {
        if (!IsOn)
            return;
        _moved.Enqueue(page);
        _wake.Wake();
    }

    private async Task UpdateAsync(CancellationToken cancel)
    {
        if (IsIdle)
            return;
        var opened = TakeMoved();
        await NameAsync(opened, cancel);
        var places = _places.Values.OrderByDescending(place => place.Own.Readers.Count).ThenBy(place => place.Topic).ToList();
        var largest = places.Take(TopicPresence.MaxTopics).Select(place => place.Own.Readers).ToList();
        // An empty list is sent only once. If it is lost, the daemon removes the readers after a timeout.
        _sent = largest.FindAll(own => !own.IsEmpty);
        Updates++;
        var others = await ExchangeAsync(new(_sent, largest.ConvertAll(own => own.Topic)), cancel);
        foreach (var place in places)
        {
            var own = place.Own.Readers;
            place.Show(others.TryGetValue(place.Topic, out var elsewhere) ? TopicPresence.Merge(place.Topic, [own, elsewhere]) : own);
        }
        foreach (var page in opened)
            page.Push(_places[page.TopicId].Line);
    }

    /// <returns>The pages that are new.</returns>
    private HashSet<Subscription> TakeMoved()
    {
        var opened = new HashSet<Subscription>();
        for (var left = _moved.Count; left > 0 && _moved.TryDequeue(out var page); left--)
        {
            var place = _places.GetOrAdd(page.TopicId, topic => new(topic));
            if (!page.IsClosed && place.Pages.Add(page))
            {
                opened.Add(page);
                _pages++;
                Count(page, 1);
            }
            else if (page.IsClosed && place.Pages.Remove(page))
            {
                opened.Remove(page);
                _pages--;
                Count(page, -1);
            }
            if (place.Pages.Count == 0 && place.Topic != Board)
                _places.TryRemove(place.Topic, out _);
        }
        return opened;
    }

    /// <summary>Finds the names of the new pages, or of all if a name has changed. If the server does not answer, unknown accounts are not
    /// shown.</summary>
    private async Task NameAsync(IEnumerable<Subscription> opened, CancellationToken cancel)
    {
        var version = visibility.Version;
        var unnamed = version == _namesVersion ? opened : _places.Values.SelectMany(place => place.Pages);
        var pages = unnamed.Where(page => page.Account is not null).ToList();
        _namesVersion = null;
        try
        {
            var names = await visibility.NamesAsync(pages.Select(page => page.Account!.Value), cancel);
            foreach (var page in pages)
                Rename(page, names.GetValueOrDefault(page.Account!.Value));
            _namesVersion = version;
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            log.LogDebug("The visibility settings of readers cannot be read: {Reason}", e.Message);
        }
    }

    private void Rename(Subscription page, string? name)
    {
        if (name == page.Person?.Name)
            return;
        Count(page, -1);
        page.Person = name is null ? null : new(page.Account!.Value, name);
        Count(page, 1);
    }

    private void Count(Subscription page, int pages)
    {
        if (page is { Account: not null, Person: null })
            return;
        _places[Board].Own.Add(page.Person, pages);
        if (page.TopicId != Board)
            _places[page.TopicId].Own.Add(page.Person, pages);
    }

    /// <returns>The readers on other nodes, by topic.</returns>
    private async Task<Dictionary<Guid, TopicPresence>> ExchangeAsync(PresenceRequest request, CancellationToken cancel)
    {
        try
        {
            return TopicPresence.Sanitize((await daemon.ExchangePresenceAsync(request, cancel)).Topics).ToDictionary(t => t.Topic);
        }
        catch (RingDaemonException e)
        {
            log.LogDebug("The readers on other nodes are not available: {Reason}", e.Message);
            return [];
        }
    }

    /// <summary>A topic that is open on this node, or the board.</summary>
    private sealed class Place(Guid topic)
    {
        public Guid Topic { get; } = topic;

        /// <summary>The pages that show its readers. For the board, these are the lists.</summary>
        public HashSet<Subscription> Pages { get; } = [];

        public PresenceTally Own { get; } = new(topic);

        /// <summary>The readers on all nodes.</summary>
        public PresenceLine Line { get; private set; } = new(TopicPresence.Empty(topic));

        public void Show(TopicPresence readers)
        {
            if (readers.Equals(Line.Here))
                return;
            Line = new(readers);
            foreach (var page in Pages)
                page.Push(Line);
        }
    }

    /// <summary>One open page of a topic.</summary>
    public sealed class Subscription : IDisposable
    {
        private readonly PresenceWatch _watch;
        private volatile PresenceLine? _line;
        private PresenceLine? _taken;

        internal Subscription(PresenceWatch watch, Guid topic, Guid? account) => (_watch, TopicId, Account) = (watch, topic, account);

        /// <summary>Raised when <see cref="HasNews"/> becomes true.</summary>
        public event Action? Pushed;

        public Guid TopicId { get; }

        /// <summary>Null for guests.</summary>
        public Guid? Account { get; }

        public bool HasNews => _line != _taken;

        /// <summary>Null for guests, and for people who are not shown.</summary>
        internal PresentPerson? Person { get; set; }

        internal bool IsClosed { get; private set; }

        /// <summary>The latest list of readers; null if it has not changed since the last call.</summary>
        public PresenceLine? Take(ClaimsPrincipal reader) => HasNews ? (_taken = _line)?.OnPageOf(reader) : null;

        public void Dispose()
        {
            IsClosed = true;
            _watch.Move(this);
        }

        internal void Push(PresenceLine line)
        {
            if (line == _line)
                return;
            _line = line;
            Pushed?.Invoke();
        }
    }
}
