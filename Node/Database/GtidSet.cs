using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Connect.Node.Settings;

namespace Connect.Node.Database;

/// <summary>A set of executed transactions: ranges of sequence numbers for each origin. Immutable.
/// <para>MySQL's notation is <c>UUID:1-5:7,UUID2:1-3</c>, and there can be gaps. MariaDB's notation is <c>DOMAIN-SERVER-SEQ</c> with the
/// last transaction of each domain. Every member writes in its own domain without gaps, and the domain equals its server id, so
/// <c>2-2-50</c> means origin 2, 1 to 50. If another server wrote the last transaction, as in <c>2-7-50</c>, its id is kept, because a
/// source refuses a replica that names another one.</para></summary>
public sealed class GtidSet : IEquatable<GtidSet>
{
    /// <param name="First">The first sequence number, 1 or more.</param>
    /// <param name="Last">The last sequence number, inclusive.</param>
    public readonly record struct Range(long First, long Last);

    private readonly record struct Entry(string Origin, ImmutableArray<Range> Ranges);

    /// <summary>Sorted by origin, each with at least one range. A set has few origins, so an array is much faster than a tree.</summary>
    private readonly Entry[] _origins;

    /// <summary>The server that wrote the last transaction of a MariaDB domain, if it is not the server with the domain's number.</summary>
    private readonly ImmutableDictionary<string, string> _writers;

    private GtidSet(Engine engine, Entry[] origins, ImmutableDictionary<string, string>? writers = null) =>
        (Engine, _origins, _writers) = (engine, origins, writers ?? ImmutableDictionary<string, string>.Empty);

    public Engine Engine { get; }

    public static GtidSet Empty(Engine engine) => new(engine, []);

    public bool IsEmpty => _origins.Length == 0;

    /// <summary>The origins: server UUIDs, perhaps with a tag, or domains.</summary>
    public IEnumerable<string> Origins => _origins.Select(o => o.Origin);

    /// <summary>The ranges of one origin; empty if it has none.</summary>
    public ImmutableArray<Range> this[string origin]
    {
        get
        {
            foreach (var entry in _origins)
                if (entry.Origin == origin)
                    return entry.Ranges;
            return [];
        }
    }

    /// <summary>The number of transactions.</summary>
    public long Count => _origins.Sum(o => o.Ranges.Sum(r => r.Last - r.First + 1));

    /// <param name="origins">The ranges of each origin, in any order. Origins without ranges are left out.</param>
    public static GtidSet Of(Engine engine, IEnumerable<KeyValuePair<string, IEnumerable<Range>>> origins) =>
        new(engine, Sorted(origins.Select(o => new Entry(o.Key, Normalise([.. o.Value])))));

    /// <exception cref="FormatException">The text is not a position in this engine's notation.</exception>
    public static GtidSet Parse(Engine engine, string? text)
    {
        var origins = new Dictionary<string, List<Range>>(StringComparer.Ordinal);
        var writers = ImmutableDictionary<string, string>.Empty;
        foreach (var part in (text ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (engine == Engine.MariaDB)
                ParseMariaDB(part, origins, ref writers);
            else
                ParseMySql(part, origins);
        }
        return new(engine, Sorted(origins.Select(o => new Entry(o.Key, Normalise([.. o.Value])))), writers);
    }

    /// <summary>The transactions of one origin.</summary>
    public GtidSet Only(string origin) =>
        this[origin] is { IsEmpty: false } ranges ? new(Engine, [new(origin, ranges)], _writers) : Empty(Engine);

    /// <summary>The number of the last transaction of an origin; 0 if it has none.</summary>
    public long LastOf(string origin) => this[origin] is [.., var last] ? last.Last : 0;

    /// <summary>This set with the next transaction of an origin.</summary>
    public GtidSet WithOneMoreOf(string origin)
    {
        var next = LastOf(origin) + 1;
        return Union(new(Engine, [new(origin, [new(next, next)])]));
    }

    /// <exception cref="ArgumentException">The other set is of another engine.</exception>
    public bool Contains(GtidSet other)
    {
        foreach (var (origin, ranges) in SameEngine(other)._origins)
            if (!Subtract(ranges, this[origin]).IsEmpty)
                return false;
        return true;
    }

    /// <exception cref="ArgumentException">The other set is of another engine.</exception>
    public GtidSet Union(GtidSet other)
    {
        SameEngine(other);
        var (result, writers) = (_origins.Where(o => other[o.Origin].IsEmpty).ToList(), _writers);
        foreach (var (origin, ranges) in other._origins)
        {
            if (this[origin] is not [.., var last] || last.Last < ranges[^1].Last)
                writers = other._writers.TryGetValue(origin, out var writer) ? writers.SetItem(origin, writer) : writers.Remove(origin);
            result.Add(new(origin, Normalise([.. this[origin], .. ranges])));
        }
        return new(Engine, Sorted(result), writers);
    }

    /// <summary>The transactions that are not in <paramref name="other"/>.</summary>
    /// <exception cref="ArgumentException">The other set is of another engine.</exception>
    public GtidSet Except(GtidSet other)
    {
        SameEngine(other);
        List<Entry> result = [];
        foreach (var (origin, ranges) in _origins)
        {
            if (Subtract(ranges, other[origin]) is { IsEmpty: false } left)
                result.Add(new(origin, left));
        }
        return new(Engine, [.. result], _writers);
    }

    /// <summary>Whether both have the same transactions.</summary>
    public bool Equals(GtidSet? other) => other is not null && Engine == other.Engine && Contains(other) && other.Contains(this);

    public override bool Equals(object? obj) => Equals(obj as GtidSet);

    public override int GetHashCode()
    {
        var hash = new HashCode();
        foreach (var (origin, ranges) in _origins)
        {
            hash.Add(origin, StringComparer.Ordinal);
            foreach (var range in ranges)
                hash.Add(range);
        }
        return hash.ToHashCode();
    }

    /// <summary>The set in the engine's notation, with origins in ordinal order; empty text for the empty set.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        foreach (var (origin, ranges) in _origins)
        {
            if (text.Length > 0)
                text.Append(',');
            if (Engine == Engine.MariaDB)
            {
                text.Append(origin).Append('-').Append(_writers.GetValueOrDefault(origin, origin)).Append('-').Append(ranges[^1].Last);
                continue;
            }
            text.Append(origin);
            foreach (var range in ranges)
            {
                text.Append(':').Append(range.First);
                if (range.Last > range.First)
                    text.Append('-').Append(range.Last);
            }
        }
        return text.ToString();
    }

    private GtidSet SameEngine(GtidSet other) =>
        other.Engine == Engine
            ? other
            : throw new ArgumentException($"A position of {other.Engine} says nothing about one of {Engine}.", nameof(other));

    private static void ParseMariaDB(string part, Dictionary<string, List<Range>> origins, ref ImmutableDictionary<string, string> writers)
    {
        var fields = part.Split('-');
        if (
            fields.Length != 3
            || !uint.TryParse(fields[0], NumberStyles.None, null, out var domain)
            || !uint.TryParse(fields[1], NumberStyles.None, null, out var server)
            || !long.TryParse(fields[2], NumberStyles.None, null, out var sequence)
        )
            throw new FormatException($"'{part}' is not a MariaDB GTID (domain-server-sequence).");
        if (sequence == 0)
            return;
        var origin = domain.ToString();
        if (origins.GetValueOrDefault(origin)?.Any(r => r.Last >= sequence) != true)
            writers = server == domain ? writers.Remove(origin) : writers.SetItem(origin, server.ToString());
        Add(origins, origin, new(1, sequence));
    }

    private static void ParseMySql(string part, Dictionary<string, List<Range>> origins)
    {
        var fields = part.Split(':', StringSplitOptions.TrimEntries);
        if (fields.Length < 2 || !Guid.TryParseExact(fields[0], "D", out _) || !char.IsAsciiDigit(fields[^1].FirstOrDefault()))
            throw new FormatException($"'{part}' is not a MySQL GTID set (uuid:first-last).");
        var origin = fields[0].ToLowerInvariant();
        foreach (var field in fields.Skip(1))
        {
            // MySQL 8.3 and later can have a tag between the UUID and its ranges. Each tag is a separate origin.
            if (field.Length > 0 && !char.IsAsciiDigit(field[0]))
            {
                origin = $"{fields[0].ToLowerInvariant()}:{field}";
                continue;
            }
            var dash = field.IndexOf('-', StringComparison.Ordinal);
            if (
                !long.TryParse(dash < 0 ? field : field[..dash], NumberStyles.None, null, out var first)
                || !long.TryParse(dash < 0 ? field : field[(dash + 1)..], NumberStyles.None, null, out var last)
                || first < 1
                || last < first
            )
                throw new FormatException($"'{field}' is not a range of a MySQL GTID set.");
            Add(origins, origin, new(first, last));
        }
    }

    private static void Add(Dictionary<string, List<Range>> origins, string origin, Range range)
    {
        if (!origins.TryGetValue(origin, out var ranges))
            origins[origin] = ranges = [];
        ranges.Add(range);
    }

    private static Entry[] Sorted(IEnumerable<Entry> entries)
    {
        var result = entries.ToList();
        result.RemoveAll(entry => entry.Ranges.IsEmpty);
        result.Sort((one, other) => string.CompareOrdinal(one.Origin, other.Origin));
        return [.. result];
    }

    /// <summary>Sorts the ranges and joins adjacent ones. It changes its argument.</summary>
    private static ImmutableArray<Range> Normalise(Span<Range> ranges)
    {
        ranges.Sort((one, other) => one.First.CompareTo(other.First));
        var count = 0;
        foreach (var range in ranges)
        {
            if (count > 0 && range.First - 1 <= ranges[count - 1].Last)
                ranges[count - 1] = new(ranges[count - 1].First, Math.Max(ranges[count - 1].Last, range.Last));
            else
                ranges[count++] = range;
        }
        return [.. ranges[..count]];
    }

    private static ImmutableArray<Range> Subtract(ImmutableArray<Range> from, ImmutableArray<Range> what)
    {
        if (from is [var only] && what is [var all] && all.First <= only.First && only.Last <= all.Last)
            return []; // the usual case
        var result = new List<Range>();
        foreach (var range in from)
        {
            var (first, left) = (range.First, true);
            foreach (var hole in what)
            {
                if (hole.Last < first)
                    continue;
                if (hole.First > range.Last)
                    break;
                if (hole.First > first)
                    result.Add(new(first, hole.First - 1));
                left = hole.Last < range.Last;
                if (!left)
                    break;
                first = hole.Last + 1;
            }
            if (left)
                result.Add(new(first, range.Last));
        }
        return [.. result];
    }
}
