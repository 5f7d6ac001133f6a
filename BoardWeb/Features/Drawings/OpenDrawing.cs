using Connect.BoardWeb.Data;
using Connect.Node.Database;
using Connect.Node.Ring;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>A drawing in the memory of this node, and the events for its open pages. Thread-safe.</summary>
public sealed class OpenDrawing(Guid topic, DrawingFormat format, TimeProvider time)
{
    /// <summary>Each open page adds this to the time between two events, so that one drawing causes at most 3,300 writes per
    /// second.</summary>
    private static readonly TimeSpan PausePerPage = TimeSpan.FromMilliseconds(0.3);

    /// <summary>Less than the idle timeout of proxies and of stream.js. 10 s.</summary>
    private static readonly TimeSpan PingEvery = TimeSpan.FromSeconds(10);

    /// <summary>Nodes accept edits at the same time, so a full drawing can grow a little. Rows beyond twice its limit are
    /// ignored.</summary>
    private const double MaxFullness = 2;

    private readonly Lock _gate = new();
    private readonly Drawing _drawing = Drawing.Of(format);
    private readonly List<SkippedRow> _skipped = [];

    /// <summary>The accounts whose pixel is being saved.</summary>
    private readonly HashSet<Guid> _placing = [];
    private DrawingEvent _last = DrawingEvent.Ping();
    private DrawingPosition _sent = DrawingPosition.Start;
    private long _sentAt,
        _usedAt = time.GetTimestamp();
    private int _pages;
    private long _checksum;

    public Guid Topic => topic;

    public DrawingFormat Format => format;

    /// <summary>The number of live streams.</summary>
    public int Pages => Volatile.Read(ref _pages);

    /// <summary>The time since the last request; zero while a page is open.</summary>
    public TimeSpan Unused => Pages > 0 ? TimeSpan.Zero : time.GetElapsedTime(Volatile.Read(ref _usedAt));

    /// <summary>The number of the latest event.</summary>
    public long Events => Volatile.Read(ref _last).Number;

    /// <summary>The first rows that are not valid.</summary>
    public IReadOnlyCollection<SkippedRow> Skipped => Read(_ => _skipped.ToArray());

    /// <summary>The sum of the hash codes of its rows, and the latest of them.</summary>
    public (long Checksum, Watermarks Marks) Content => Read(drawing => (_checksum, drawing.Position.Marks));

    /// <summary>Differs each time that a drawing is opened.</summary>
    public long Number { get; } = Random.Shared.NextInt64();

    public void Touch() => Volatile.Write(ref _usedAt, time.GetTimestamp());

    /// <param name="read">Must not keep the drawing, because it changes afterwards.</param>
    public TResult Read<TResult>(Func<Drawing, TResult> read)
    {
        lock (_gate)
            return read(_drawing);
    }

    /// <inheritdoc cref="Read"/>
    /// <exception cref="InvalidCastException">It is a whiteboard.</exception>
    public TResult ReadCanvas<TResult>(Func<PixelCanvas, TResult> read) => Read(drawing => read((PixelCanvas)drawing));

    /// <param name="known">Gets the rows whose ids were added before.</param>
    /// <returns>False if it has no room for more.</returns>
    public bool Add(IEnumerable<EditRow> rows, Action<EditRow>? known = null)
    {
        var parsed = rows.Select(row => (row, DrawingEdit.Parse(row.Body, format))).ToList();
        lock (_gate)
        {
            if (_drawing.Fullness > MaxFullness)
                return false;
            foreach (var (row, edit) in parsed)
            {
                if (!_drawing.Add(row.Origin, row.Id, row.Author, edit))
                {
                    known?.Invoke(row);
                    continue;
                }
                _checksum += row.GetHashCode();
                if (edit is null && _skipped.Count < SkippedRows.MaxNamed)
                    _skipped.Add(SkippedRows.Name(BoardSchema.DrawingEdit, row.Id, "it is not a valid edit of its drawing"));
            }
            return true;
        }
    }

    /// <summary>Sends the changes or a ping to the open pages, if that is due.</summary>
    public void SendChanges()
    {
        lock (_gate)
        {
            var silence = time.GetElapsedTime(_sentAt);
            if (_pages == 0 || silence < PausePerPage * _pages || (_drawing.Count == _sent.Count && silence < PingEvery))
                return;
            Send(_drawing.Count == _sent.Count ? DrawingEvent.Ping() : DrawingEvent.Of(_drawing.Since(_sent)));
            (_sent, _sentAt) = (_drawing.Position, time.GetTimestamp());
        }
    }

    public void Send(DrawingEvent next)
    {
        lock (_gate)
            _last = _last.Append(next);
    }

    /// <summary>Adds an open page. Call <see cref="Unsubscribe"/> when it is closed.</summary>
    /// <returns>What the page lacks, and the event after which it continues.</returns>
    public (DrawingEvent Missed, DrawingEvent Last) Subscribe(DrawingPosition from)
    {
        lock (_gate)
        {
            if (_pages == 0)
                (_sent, _sentAt) = (_drawing.Position, time.GetTimestamp());
            var missed = DrawingEvent.Of(_drawing.Since(from, claimed: _sent));
            _pages++;
            return (missed, _last);
        }
    }

    public void Unsubscribe()
    {
        Touch();
        lock (_gate)
            _pages--;
    }

    /// <summary>How long an account must wait for its next pixel; zero if it can place one now.</summary>
    public TimeSpan WaitOf(Guid account) =>
        ReadCanvas(canvas =>
            canvas.LastOf(account) is { } last && Uuid7.TimeOf(last.Id) + canvas.Wait - time.GetUtcNow() is { Ticks: > 0 } wait
                ? wait
                : TimeSpan.Zero
        );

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
