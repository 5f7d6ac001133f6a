namespace Connect.Node.Ring;

/// <summary>
/// Whether all nodes have the same rows: the answer to <c>GET /v1/checksum</c>, and the output of <c>checksum --json</c>. Other tools read
/// it: properties can be added, not renamed or removed.
/// </summary>
/// <param name="Equal">All alive members answered, and no row differs.</param>
/// <param name="AgreedAt">All changes that were committed before this time, on any node, were compared. Null if the nodes are not
/// equal.</param>
/// <param name="Differences">The rows that are not the same on all nodes, at most <see cref="MaxDifferences"/>. Rows that are still being
/// replicated are not included.</param>
/// <param name="MoreDifferences">There are more differing rows than listed.</param>
/// <param name="Unheard">Alive members that did not answer, so nothing is known about their rows.</param>
/// <param name="Note">Additional information for the operator; often empty.</param>
public sealed record ChecksumReport(
    bool Equal,
    IReadOnlyList<TableComparison> Tables,
    DateTimeOffset? AgreedAt,
    IReadOnlyList<RowDifference> Differences,
    bool MoreDifferences,
    IReadOnlyList<string> Unheard,
    string Note
)
{
    /// <summary>Most rows that are named.</summary>
    public const int MaxDifferences = 1000;

    /// <summary>Members that were not asked, because they or their database servers are down.</summary>
    public IReadOnlyList<string> NotCompared { get; init; } = [];

    /// <summary>A sentence that names <see cref="NotCompared"/>; null if there are none.</summary>
    public string? NotComparedText() =>
        NotCompared.Count == 0 ? null : $"Not compared, because the node or its database server is down: {string.Join(", ", NotCompared)}.";
}

/// <summary>One table on all nodes. The keys of the dictionaries are the names of the nodes.</summary>
/// <param name="Digests">Hexadecimal; equal for equal rows.</param>
/// <param name="Rows">Numbers of rows.</param>
/// <param name="OldestRead">When the least recently read rows were read. Later changes are known from counters.</param>
public sealed record TableComparison(
    string Table,
    bool Equal,
    IReadOnlyDictionary<string, string> Digests,
    IReadOnlyDictionary<string, long> Rows,
    IReadOnlyDictionary<string, DateTimeOffset?> OldestRead
);

/// <summary>One row that is not the same on every member.</summary>
/// <param name="Key">Its primary key, 32 hexadecimal digits.</param>
/// <param name="Missing">Members that lack it.</param>
/// <param name="Contents">For each member that has it, the first 16 digits of the digest of its columns.</param>
public sealed record RowDifference(string Table, string Key, IReadOnlyList<string> Missing, IReadOnlyDictionary<string, string> Contents)
{
    /// <summary>Nodes have different contents for this row. Rows are immutable, so somebody changed one by hand.</summary>
    public bool Conflict => Contents.Values.Distinct(StringComparer.Ordinal).Count() > 1;
}

/// <summary>The result of a node's last comparison of its rows with those of other nodes.</summary>
/// <param name="With">The name of the other node, or several.</param>
/// <param name="Equal">No row differs, except for those that are still being replicated.</param>
/// <param name="Differing">Rows that differ, at least.</param>
/// <param name="Examples">Some of them.</param>
public sealed record ComparedRows(DateTimeOffset At, string With, bool Equal, int Differing, IReadOnlyList<RowDifference> Examples);
