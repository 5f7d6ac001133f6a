using System.Collections.Immutable;
using System.Data.Common;
using System.Text;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Data;

/// <summary>
/// For each origin, the highest id that was seen. An origin is one server identity of a node. Its rows arrive everywhere in the order of
/// their ids, so these watermarks tell exactly which rows are missing, on every node. Immutable.
/// </summary>
public sealed class Watermarks
{
    /// <summary>The maximum number of origins in a text. A real ring has fewer, so a longer text is invalid.</summary>
    public const int MaxOrigins = 64;

    /// <summary>The table of drafts.</summary>
    public const string Drafts = "draft";

    public static readonly Watermarks None = new(ImmutableSortedDictionary<long, Guid>.Empty);

    private readonly ImmutableSortedDictionary<long, Guid> _origins;

    /// <summary>Kept, because thousands of live streams send the same watermarks.</summary>
    private string? _text;

    private Watermarks(ImmutableSortedDictionary<long, Guid> origins) => _origins = origins;

    /// <summary>The latest time of a draft that counts, in milliseconds since 1970. A later one would hide all others.</summary>
    public static long LastDraft => (DateTimeOffset.UtcNow + ValidId.MaxAhead).ToUnixTimeMilliseconds();

    public IEnumerable<KeyValuePair<long, Guid>> Origins => _origins;

    /// <summary>The highest id that was seen from an origin; the empty id if there is none.</summary>
    public Guid this[long origin] => _origins.GetValueOrDefault(origin);

    public static Watermarks Of(IEnumerable<KeyValuePair<long, Guid>> origins) => new(origins.ToImmutableSortedDictionary());

    /// <summary>
    /// The highest id of each origin in these tables on this node's server. It only reads the ends of indexes. Ids of an origin increase
    /// across all tables. Imported rows are left out, because their ids do not increase.
    /// </summary>
    /// <param name="tables">Table names: constants, never input. Each needs an index by origin, or few rows.</param>
    public static Watermarks Newest(DbConnection connection, params string[] tables) => NewestOfEach(connection, tables)[0];

    /// <summary>As <see cref="Newest"/>, for several groups of tables in one query.</summary>
    /// <remarks>The ids of <see cref="Drafts"/> do not increase. Their watermarks are ids that contain only the time of saving.</remarks>
    public static Watermarks[] NewestOfEach(DbConnection connection, params string[][] groups)
    {
        var queries = groups.SelectMany(
            (tables, group) => tables.Select(table => $"SELECT {group}, node, {NewestIn(table)} GROUP BY node")
        );
        var newest = Array.ConvertAll(groups, _ => None);
        var rows = connection.Query<(int Group, long Node, byte[] Id)>(
            string.Join(" UNION ALL ", queries),
            new { last = ValidId.LastArrived, lastDraft = LastDraft }
        );
        foreach (var (group, node, id) in rows.Where(row => row.Node != ImportedRow.Origin))
            newest[group] = newest[group].With(node, Ids.Of(id));
        return newest;
    }

    private static string NewestIn(string table) =>
        table == Drafts
            ? "UNHEX(RPAD(LPAD(HEX(MAX(saved_at)), 12, '0'), 32, '0')) FROM draft WHERE saved_at BETWEEN 0 AND @lastDraft"
            : $"MAX(id) FROM {table} WHERE id <= @last";

    /// <summary>Adds an id. A watermark never decreases.</summary>
    public Watermarks With(long origin, Guid id) => id.CompareTo(this[origin]) > 0 ? new(_origins.SetItem(origin, id)) : this;

    /// <summary>As <see cref="With"/>, but not for an id that is ahead of the clock, because it would hide the rows until then.</summary>
    public Watermarks WithPast(long origin, Guid id) => Uuid7.TimeOf(id) <= DateTimeOffset.UtcNow ? With(origin, id) : this;

    /// <summary>The lower watermark of each origin. Rows that a server has lost can arrive again.</summary>
    public Watermarks AtMost(Watermarks other) =>
        Of(
            other
                .Origins.Select(o => KeyValuePair.Create(o.Key, this[o.Key] < o.Value ? this[o.Key] : o.Value))
                .Where(o => o.Value != default)
        );

    /// <summary>Parses <c>1.ID,2.ID</c>; null if the text is invalid.</summary>
    public static Watermarks? Parse(string? text)
    {
        if (string.IsNullOrEmpty(text) || text.Length > MaxOrigins * 44)
            return null;
        var marks = None;
        foreach (var part in text.Split(','))
        {
            var dot = part.IndexOf('.', StringComparison.Ordinal);
            if (dot < 0 || !uint.TryParse(part[..dot], out var origin) || !Guid.TryParseExact(part[(dot + 1)..], "N", out var id))
                return null;
            marks = marks.With(origin, id);
        }
        return marks;
    }

    /// <summary><c>1.ID,2.ID</c>: the id of a live event, and the parameter <c>after</c> of a live stream.</summary>
    public override string ToString() => _text ??= Format();

    private string Format()
    {
        var text = new StringBuilder();
        foreach (var (origin, id) in _origins)
            text.Append(text.Length > 0 ? "," : "").Append(origin).Append('.').Append(id.ToString("N"));
        return text.ToString();
    }
}
