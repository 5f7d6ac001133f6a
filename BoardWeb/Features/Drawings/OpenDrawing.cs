using Connect.BoardWeb.Data;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>A drawing in the memory of this node, and the events for its open pages. Thread-safe.</summary>
public sealed class OpenDrawing(Guid topic, DrawingFormat format, TimeProvider time)
{
    /// <summary>Nodes accept edits at the same time, so a full drawing can grow a little. Rows beyond twice its limit are
    /// ignored.</summary>
    private const double MaxFullness = 2;

    private readonly Lock _gate = new();
    private readonly Drawing _drawing = Drawing.Of(format);
    private readonly PageGroups _pages = new(time);
    private readonly List<SkippedRow> _skipped = [];

    /// <summary>The accounts whose pixel is being saved.</summary>
    private readonly HashSet<Guid> _placing = [];

    /// <summary>When accounts last placed a pixel through this node that has a time in the future.</summary>
    private readonly Dictionary<Guid, DateTimeOffset> _placedAhead = [];

    private volatile DrawingEvent? _end;
    private long _usedAt = time.GetTimestamp();
    private Task _loading = Task.CompletedTask;
    private bool _isOutdated = true;
    private long _checksum;

    public Guid Topic => topic;

    public DrawingFormat Format => format;

    /// <summary>The number of live streams.</summary>
    public int Pages => _pages.Count;

    /// <summary>The time since the last request; zero while a page is open.</summary>
    public TimeSpan Unused => Pages > 0 ? TimeSpan.Zero : time.GetElapsedTime(Volatile.Read(ref _usedAt));

    /// <summary>The first rows that are not valid.</summary>
    public IReadOnlyCollection<SkippedRow> Skipped => Read(_ => _skipped.ToArray());

    /// <summary>The number of its rows, and the sum of their hash codes.</summary>
    public (int Count, long Checksum) Content => Read(drawing => (drawing.Count, _checksum));

    /// <inheritdoc cref="Drawing.PositionAt"/>
    public DrawingPosition Position => Read(drawing => drawing.PositionAt(time.GetUtcNow()));

    /// <summary>It is closed, and gets no further edits.</summary>
    public bool IsReplaced => _end is not null;

    /// <summary>Differs each time that a drawing is opened.</summary>
    public long Number { get; } = Random.Shared.NextInt64();

    public void Touch() => Volatile.Write(ref _usedAt, time.GetTimestamp());

    public void Outdate() => Read(_ => _isOutdated = true);

    /// <summary>The running or last load. A new one begins at first, after <see cref="Outdate"/>, and after a failure.</summary>
    public Task LoadedAsync(Func<OpenDrawing, Task> load)
    {
        lock (_gate)
        {
            if (_loading.IsCompleted && (_isOutdated || !_loading.IsCompletedSuccessfully))
                (_isOutdated, _loading) = (false, Task.Run(() => load(this)));
            return _loading;
        }
    }

    /// <param name="read">Must not keep the drawing, because it changes afterwards.</param>
    public TResult Read<TResult>(Func<Drawing, TResult> read)
    {
        lock (_gate)
            return read(_drawing);
    }

    /// <inheritdoc cref="Read"/>
    /// <exception cref="InvalidCastException">It is a whiteboard.</exception>
    public TResult ReadCanvas<TResult>(Func<PixelCanvas, TResult> read) => Read(drawing => read((PixelCanvas)drawing));

    /// <param name="known">Gets the rows whose ids were added before, with their numbers.</param>
    /// <returns>False if it has no room for more.</returns>
    public bool Add(IEnumerable<EditRow> rows, Action<EditRow, int>? known = null)
    {
        var parsed = rows.Select(row => (row, DrawingEdit.Parse(row.Body, format))).ToList();
        lock (_gate)
        {
            if (_drawing.Fullness > MaxFullness)
                return false;
            foreach (var (row, edit) in parsed)
            {
                if (_drawing.Add(row.Origin, row.Id, row.Author, edit) is { } number)
                {
                    known?.Invoke(row, number);
                    continue;
                }
                _checksum += row.GetHashCode();
                if (edit is null && _skipped.Count < SkippedRows.MaxNamed)
                    _skipped.Add(SkippedRows.Name(CoreTables.DrawingEdit.Name, row.Id, "it is not a valid edit of its drawing"));
            }
            return true;
        }
    }

    /// <inheritdoc cref="PageGroups.SendChanges"/>
    public void SendChanges()
    {
        lock (_gate)
            if (!IsReplaced)
                _pages.SendChanges(_drawing);
    }

    /// <inheritdoc cref="PageGroups.Send"/>
    public void Send(DrawingEvent notice)
    {
        lock (_gate)
        {
            if (IsReplaced)
                return;
            _end = notice.IsLast ? notice : null;
            _pages.Send(notice);
        }
    }

    /// <summary>Adds an open page. Call <see cref="Unsubscribe"/> when it is closed.</summary>
    /// <returns>What the page lacks, and the page.</returns>
    public (DrawingEvent Missed, PageGroups.Page Page) Subscribe(DrawingPosition from)
    {
        lock (_gate)
        {
            var page = _pages.Add(_drawing);
            return (_end ?? DrawingEvent.Of(_drawing.Since(from, claimed: page.Position)), page);
        }
    }

    /// <summary>The next events of a page, after its <see cref="PageGroups.Page.News"/>.</summary>
    public DrawingEvent[] Take(PageGroups.Page page) => page.TakeOnly() ?? Read(page.TakeAll);

    public void Unsubscribe(PageGroups.Page page)
    {
        Touch();
        lock (_gate)
            _pages.Remove(page);
    }

    /// <summary>How long an account must wait for its next pixel; zero if it can place one now.</summary>
    public TimeSpan WaitOf(Guid account) =>
        ReadCanvas(canvas =>
        {
            var now = time.GetUtcNow();
            var placed = Uuid7.TimeOf(canvas.LastOf(account, Uuid7.Horizon(now))?.Id ?? Guid.Empty);
            var wait = new[] { placed, _placedAhead.GetValueOrDefault(account) }.Max() + canvas.Wait - now;
            return wait.Ticks > 0 ? wait : TimeSpan.Zero;
        });

    /// <summary>The id that a pixel must follow to be shown. If that is in the future, the account's waiting time begins now.</summary>
    public Guid FloorOfPixel(Guid account, int x, int y) =>
        ReadCanvas(canvas =>
        {
            var (floor, now) = (canvas.HighestAt(x, y), time.GetUtcNow());
            if (floor <= Uuid7.Horizon(now))
                return floor;
            _placedAhead[account] = now;
            return new[] { floor, Uuid7.LowestAt(Uuid7.TimeOf(canvas.LastOf(account)?.Id ?? Guid.Empty) + canvas.Wait) }.Max();
        });

    /// <summary>Keeps further pixels of an account out until <see cref="EndPlacing"/>, unless it must wait.</summary>
    /// <returns>How long it must wait; zero if it may place its pixel.</returns>
    public TimeSpan BeginPlacing(Guid account) =>
        ReadCanvas(canvas =>
        {
            var wait = WaitOf(account);
            return wait > TimeSpan.Zero || _placing.Add(account) ? wait : canvas.Wait;
        });

    public void EndPlacing(Guid account) => Read(_ => _placing.Remove(account));
}
