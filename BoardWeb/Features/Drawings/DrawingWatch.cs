using System.Collections.Concurrent;
using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.Node;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>
/// Keeps the drawings that people use in memory, and adds the edits that arrive on this node's server. One query serves all drawings. It
/// runs only while a page is open or a request waits for it.
/// </summary>
public sealed class DrawingWatch(BoardDatabase database, Uuid7 ids, SkippedRows skipped, TimeProvider time, ILogger<DrawingWatch> log)
    : BackgroundService
{
    /// <summary>The memory for all drawings. Then those without open pages are closed, and further ones are refused. 512 MiB.</summary>
    public const long MaxBytes = 512L << 20;

    /// <summary>The maximum number of drawings in memory. It is more than the live streams can keep open.</summary>
    public const int MaxOpen = 20_000;

    /// <summary>The time between two polls. 25 ms.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Requests use the result of a poll that began less than this time ago. 100 ms.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a drawing stays in memory after its last use. 2 minutes.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(2);

    /// <summary>How long a request waits while a drawing is read. Reading continues afterwards. 10 s.</summary>
    private static readonly TimeSpan LoadDeadline = TimeSpan.FromSeconds(10);

    /// <summary>Polls miss the old ids that an import adds, so rows are also counted: every 5 s, and 1 s less often for
    /// every 20,000 rows.</summary>
    private static readonly TimeSpan CountEvery = TimeSpan.FromSeconds(5),
        CountLaterPerRow = TimeSpan.FromSeconds(1) / 20_000;

    private readonly ConcurrentDictionary<Guid, Entry> _open = new();
    private readonly SemaphoreSlim _wake = new(0, 1);

    /// <summary>Drawings are read one page at a time, so that they use only one of the connections for pages.</summary>
    private readonly SemaphoreSlim _reading = new(1, 1);
    private TaskCompletionSource _nextPoll = NewPoll();
    private Watermarks? _marks;
    private long _polledAt;

    /// <summary>The drawings with open pages.</summary>
    public IEnumerable<OpenDrawing> Watched => _open.Values.Select(entry => entry.Drawing).Where(drawing => drawing.Pages > 0);

    /// <summary>The drawing of a topic as of at most <see cref="MaxAge"/> ago. The caller checks who can see it.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time, or this node has no memory for it.</exception>
    public async Task<OpenDrawing> OpenAsync(Guid topic, DrawingFormat format, CancellationToken cancel)
    {
        if (!_open.TryGetValue(topic, out var entry))
        {
            MakeRoom();
            entry = _open.GetOrAdd(topic, _ => new(new(topic, format, time), LoadAsync) { Rows = database.Rows });
        }
        entry.Drawing.Touch();
        try
        {
            await entry.Loaded.WaitAsync(LoadDeadline, cancel);
        }
        catch (TimeoutException)
        {
            throw new NodeBusyException(T["Drawing.Loading"]);
        }
        // With open pages, the check runs anyway, and people who draw should not wait for it.
        if (entry.Rows.HasEnded && entry.Drawing.Pages == 0)
        {
            await entry
                .Check(CompareAsync)
                .WaitAsync(BoardDatabase.PageDeadline, cancel)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_open.GetValueOrDefault(topic) != entry)
                return await OpenAsync(topic, format, cancel);
        }
        if (time.GetElapsedTime(Volatile.Read(ref _polledAt)) > MaxAge)
            await PolledAsync(cancel);
        return entry.Drawing;
    }

    /// <summary>Waits until the open drawings have all edits that the server has now.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task PolledAsync(CancellationToken cancel)
    {
        var poll = Volatile.Read(ref _nextPoll).Task;
        Wake();
        try
        {
            await poll.WaitAsync(BoardDatabase.PageDeadline, cancel);
        }
        catch (TimeoutException e)
        {
            throw new DatabaseUnavailableException($"{database.Server} does not answer.", e);
        }
    }

    /// <summary>Must be called when a page has subscribed.</summary>
    public void Wake() => _wake.Wake();

    public override void Dispose()
    {
        _wake.Dispose();
        _reading.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                if (Watched.Any() || await _wake.WaitAsync(KeptFor, stoppingToken))
                    await PollAsync(stoppingToken);
                foreach (var entry in _open.Values)
                    Maintain(entry);
                if (_open.IsEmpty)
                    _marks = null; // the next drawing need not wait for the edits of others
                await Task.Delay(PollInterval, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    private static TaskCompletionSource NewPoll() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task PollAsync(CancellationToken cancel)
    {
        var (poll, began) = (Interlocked.Exchange(ref _nextPoll, NewPoll()), time.GetTimestamp());
        try
        {
            var newest = await database.ReadAsync(c => Watermarks.Newest(c, BoardSchema.DrawingEdit), cancel);
            _marks = _marks?.AtMost(newest) ?? newest;
            foreach (var (origin, last) in newest.Origins)
                while (_marks[origin] is var after && after < last)
                    _marks = _marks.With(
                        origin,
                        Add(await database.ReadAsync(c => DrawingTable.OfOrigin(c, origin, after), cancel)) ?? last
                    );
            Volatile.Write(ref _polledAt, began);
            poll.SetResult();
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            log.LogDebug("New edits of drawings cannot be read: {Reason}", e.Message);
            poll.SetException(e);
        }
    }

    /// <returns>The last id; null if there are no rows.</returns>
    private Guid? Add(List<EditRow> rows)
    {
        foreach (var ofTopic in rows.GroupBy(row => row.Topic))
            _open.GetValueOrDefault(ofTopic.Key)?.Drawing.Add(ofTopic);
        if (rows.Count == 0)
            return null;
        ids.Observe(rows[^1].Id); // the next edit must win over those that its author has seen
        return rows[^1].Id;
    }

    private void Maintain(Entry entry)
    {
        var drawing = entry.Drawing;
        if (drawing.Unused > KeptFor)
            Close(drawing);
        if (!entry.Loaded.IsCompletedSuccessfully)
            return;
        drawing.SendChanges();
        if (entry.Rows.HasEnded)
        {
            if (drawing.Pages > 0)
                _ = entry.Check(CompareAsync);
        }
        else if (time.GetElapsedTime(entry.CountedAt) > CountEvery + (CountLaterPerRow * drawing.Read(d => d.Count)))
        {
            entry.CountedAt = time.GetTimestamp();
            _ = entry.Check(counted => CountAsync(counted.Drawing));
        }
    }

    /// <summary>Reads all edits again and adds the missing ones. Edits cannot be taken out, so the drawing is closed if one of them was
    /// replaced or is gone.</summary>
    private async Task CompareAsync(Entry entry)
    {
        var (rows, drawing) = (database.Rows, entry.Drawing);
        var (unmatched, marks) = drawing.Content;
        try
        {
            await ReadAllAsync(drawing, known => unmatched -= known.Id <= marks[known.Origin] ? known.GetHashCode() : 0);
            if (unmatched != 0)
            {
                Close(drawing);
                drawing.Send(DrawingEvent.Replaced());
            }
            entry.Rows = rows;
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            log.LogDebug("The edits of a drawing cannot be read again: {Reason}", e.Message);
        }
    }

    /// <summary>Polls bring the edits that arrive meanwhile: the first one fixes where they begin, and the last one fills the
    /// gaps.</summary>
    private async Task LoadAsync(OpenDrawing drawing)
    {
        try
        {
            await PolledAsync(CancellationToken.None);
            await ReadAllAsync(drawing);
            await PolledAsync(CancellationToken.None);
        }
        catch
        {
            Close(drawing);
            throw;
        }
    }

    private async Task CountAsync(OpenDrawing drawing)
    {
        try
        {
            var count = await ReadAsync(c => DrawingTable.Count(c, drawing.Topic));
            if (count > drawing.Read(d => d.Count))
                await PolledAsync(CancellationToken.None);
            if (count > drawing.Read(d => d.Count))
                await ReadAllAsync(drawing);
            skipped.Found($"drawing {drawing.Topic}", drawing.Skipped);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            log.LogDebug("The edits of a drawing cannot be counted: {Reason}", e.Message);
        }
    }

    private async Task ReadAllAsync(OpenDrawing drawing, Action<EditRow>? known = null)
    {
        for (var after = Guid.Empty; ; )
        {
            var rows = await ReadAsync(c => DrawingTable.OfTopic(c, drawing.Topic, after));
            if (rows.Count == 0 || !drawing.Add(rows, known))
                return;
            ids.Observe(after = rows[^1].Id);
            if (rows.Count < DrawingTable.PageRows)
                return;
        }
    }

    private async Task<TResult> ReadAsync<TResult>(Func<DbConnection, TResult> query)
    {
        if (!await _reading.WaitAsync(LoadDeadline))
            throw new NodeBusyException(T["Drawing.Loading"]);
        try
        {
            return await database.ReadAsync(query);
        }
        finally
        {
            _reading.Release();
        }
    }

    /// <exception cref="NodeBusyException">All drawings in memory are in use.</exception>
    private void MakeRoom()
    {
        bool IsFull() => _open.Count >= MaxOpen || _open.Values.Sum(entry => entry.Drawing.Read(d => d.Bytes)) > MaxBytes;
        while (IsFull())
        {
            // A request that has just got its drawing may still subscribe to it.
            var oldest = _open.Values.Select(entry => entry.Drawing).MaxBy(drawing => drawing.Unused);
            Close(oldest?.Unused > LoadDeadline + BoardDatabase.PageDeadline ? oldest : throw new NodeBusyException(T["Drawing.TooMany"]));
        }
    }

    private void Close(OpenDrawing drawing)
    {
        if (_open.TryGetValue(drawing.Topic, out var entry) && entry.Drawing == drawing)
            _open.TryRemove(new(drawing.Topic, entry));
        skipped.Found($"drawing {drawing.Topic}", []);
    }

    /// <param name="load">Runs once, when the first request needs the drawing.</param>
    private sealed class Entry(OpenDrawing drawing, Func<OpenDrawing, Task> load)
    {
        private readonly Lazy<Task> _loaded = new(() => load(drawing));
        private readonly Lock _gate = new();
        private Task _checking = Task.CompletedTask;

        public OpenDrawing Drawing => drawing;

        public Task Loaded => _loaded.Value;

        /// <summary>The version before all edits were last read.</summary>
        public required RowsVersion Rows { get; set; }

        public long CountedAt { get; set; }

        /// <summary>Begins a check unless one is running, and returns the running one.</summary>
        public Task Check(Func<Entry, Task> check)
        {
            lock (_gate)
                return _checking = _checking.IsCompleted ? check(this) : _checking;
        }
    }
}
