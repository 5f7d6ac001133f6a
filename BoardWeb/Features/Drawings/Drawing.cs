using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>What a client needs to get from one position to another. Applying it twice changes nothing.</summary>
/// <param name="From">The position that the client must have.</param>
/// <param name="Position">Its position afterwards.</param>
public sealed record DrawingChanges(string From, string Position)
{
    /// <summary>Whiteboard: the further edits, in any order.</summary>
    public IReadOnlyList<SavedEdit> Edits { get; init; } = [];

    /// <summary>Canvas: three bytes for each pixel that may have changed. They are (y × width + x) × 16 + color, big-endian.</summary>
    public byte[] Pixels { get; init; } = [];

    /// <summary>Canvas: the accounts that lost a pixel, because they placed two within the waiting time.</summary>
    public IReadOnlyList<Guid> Dropped { get; init; } = [];

    /// <summary>Canvas: all protected areas, as left, top, right and bottom pixel.</summary>
    public IReadOnlyList<int[]> Protected { get; init; } = [];

    /// <summary>They tell nothing about edits before this id. It is empty if one of them brings back an earlier state.</summary>
    internal Guid Oldest { get; init; } = Guid.AllBitsSet;
}

/// <summary>The edits of a whiteboard or a canvas, and their result. The result does not depend on the order in which edits are added.
/// Pure, and not thread-safe.</summary>
public abstract class Drawing(DrawingFormat format)
{
    /// <summary>How far ids are ahead of this node's clock in normal operation. 2 s.</summary>
    private static readonly TimeSpan UsualLead = TimeSpan.FromSeconds(2);

    /// <summary>In the order of their arrival. Its index in this list is the number of an edit.</summary>
    private readonly List<Guid> _ids = [];

    /// <summary>The numbers of the edits of each origin, in the order of their ids.</summary>
    private readonly Dictionary<long, List<int>> _origins = [];

    public DrawingFormat Format => format;

    /// <summary>The number of rows, with those that are not valid.</summary>
    public int Count => _ids.Count;

    /// <summary>The highest id of its rows.</summary>
    public Guid Highest { get; private set; }

    public DrawingPosition Position => PositionUpTo(Guid.AllBitsSet);

    /// <summary>The approximate memory that it needs, in bytes.</summary>
    public abstract long Bytes { get; }

    /// <summary>From 0 for an empty drawing to 1 for one that accepts no more edits of members.</summary>
    public abstract double Fullness { get; }

    public static Drawing Of(DrawingFormat format) => format.IsCanvas ? new PixelCanvas(format) : new Whiteboard(format);

    /// <param name="edit">Null if the row is not valid. It then only counts for the position.</param>
    /// <returns>Its number if it was added before, else null.</returns>
    public int? Add(long origin, Guid id, Guid author, DrawingEdit? edit)
    {
        if (!_origins.TryGetValue(origin, out var numbers))
            _origins[origin] = numbers = [];
        var before = CountUpTo(numbers, id);
        if (before > 0 && _ids[numbers[before - 1]] == id)
            return numbers[before - 1];
        numbers.Insert(before, Count);
        _ids.Add(id);
        Highest = Later(Highest, id);
        Apply(Count - 1, author, edit);
        return null;
    }

    /// <summary>The position for clients. An id ahead of the clock would hide the next edits of its origin, so it is left out.</summary>
    public DrawingPosition PositionAt(DateTimeOffset now) => PositionUpTo(Uuid7.LowestAt(now + UsualLead));

    /// <summary>The position of the edits with at most this id.</summary>
    public DrawingPosition PositionUpTo(Guid last)
    {
        var position = DrawingPosition.Start;
        foreach (var (origin, numbers) in _origins)
            if (CountUpTo(numbers, last) is > 0 and var count)
                position = new(position.Marks.With(origin, _ids[numbers[count - 1]]), position.Count + count);
        return position;
    }

    /// <summary>What a client at a position lacks. If older edits have arrived since, that is everything.</summary>
    /// <param name="claimed">The position that the client gets. It must not be later than <see cref="Position"/>, which is the
    /// default.</param>
    /// <param name="start">The reader's <see cref="HistoryStart"/>.</param>
    public DrawingChanges Since(DrawingPosition from, DrawingPosition? claimed = null, Guid start = default)
    {
        var known = _origins.ToDictionary(o => o.Key, o => CountUpTo(o.Value, from.Marks[o.Key]));
        var later = known.Values.Sum() > from.Count ? Enumerable.Range(0, Count) : _origins.SelectMany(o => o.Value.Skip(known[o.Key]));
        var changes = Describe(later, new(from.ToString(), (claimed ?? Position).ToString()));
        return changes.Oldest < start ? WithoutHistory(changes, from, start) : changes;
    }

    /// <summary>The id from which on a reader gets the history. Of earlier edits they get only what the drawing shows now, because some
    /// were made while the topic was closed to them, or were taken out.</summary>
    /// <param name="access">Null for moderators, who get all of it.</param>
    public Guid HistoryStart(HistoryAccess? access)
    {
        if (access is not { } reader)
            return Guid.Empty;
        var opened = reader.Past.OpenSince((from, to) => _origins.Values.Any(of => CountUpTo(of, to) > CountUpTo(of, from)), Highest);
        return Later(opened, LastTakenOut(reader.Draws));
    }

    /// <summary>SHA-256 of the result, hexadecimal. Nodes with the same edits have the same one.</summary>
    public abstract string Hash();

    /// <summary>The lowest id after this time, in whole milliseconds.</summary>
    protected static Guid After(DateTimeOffset time) =>
        Uuid7.LowestAt((time < Uuid7.LatestTime ? time : Uuid7.LatestTime).AddMilliseconds(1));

    protected static Guid Later(Guid one, Guid other) => one > other ? one : other;

    /// <summary>The latest edit that took something out which this reader must not find; the empty id if there is none.</summary>
    protected virtual Guid LastTakenOut(bool draws) => Guid.Empty;

    protected Guid IdOf(int number) => _ids[number];

    /// <summary>How many of these edits have at most this id. They must be in the order of their ids.</summary>
    protected int CountUpTo(List<int> numbers, Guid id)
    {
        var (low, high) = (0, numbers.Count);
        if (high == 0 || _ids[numbers[^1]] <= id)
            return high; // the usual case
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _ids[numbers[middle]] <= id ? (middle + 1, high) : (low, middle);
        }
        return low;
    }

    /// <summary>Called for each number in turn, beginning with 0.</summary>
    protected abstract void Apply(int number, Guid author, DrawingEdit? edit);

    /// <summary>Adds the effects of these edits to <paramref name="changes"/>.</summary>
    internal abstract DrawingChanges Describe(IEnumerable<int> numbers, DrawingChanges changes);

    /// <summary>Changes with the same result that show no state before <paramref name="start"/>.</summary>
    protected abstract DrawingChanges WithoutHistory(DrawingChanges changes, DrawingPosition position, Guid start);
}
