using System.Collections.Concurrent;
using Connect.Node.Ring;

namespace Connect.BoardWeb.Data;

/// <summary>Rows that this node skips because they are invalid. They are counted in the metrics and listed in <c>status</c>.</summary>
public sealed class SkippedRows
{
    /// <summary>The maximum number of rows that are listed. Further rows are only counted.</summary>
    public const int MaxNamed = 20;

    private readonly ConcurrentDictionary<string, IReadOnlyCollection<SkippedRow>> _found = new();

    /// <summary>The total number and the first <see cref="MaxNamed"/> rows.</summary>
    public SkippedRowsReport Report
    {
        get
        {
            var all = _found.OrderBy(f => f.Key, StringComparer.Ordinal).SelectMany(f => f.Value).Distinct().ToList();
            return new(all.Count, [.. all.Take(MaxNamed)]);
        }
    }

    /// <summary>Replaces the rows that the same check found before.</summary>
    public void Found(string by, IReadOnlyCollection<SkippedRow> rows)
    {
        if (rows.Count == 0)
            _found.TryRemove(by, out _);
        else
            _found[by] = rows;
    }

    public static SkippedRow Name(string table, Guid id, string reason) => new(table, id.ToString("N"), reason);
}
