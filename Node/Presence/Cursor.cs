namespace Connect.Node.Presence;

/// <summary>Where somebody points on a whiteboard. Cursors are only in memory.</summary>
/// <param name="Topic">The topic with the whiteboard.</param>
/// <param name="Name">The displayed name of the account.</param>
public sealed record Cursor(Guid Topic, Guid Account, string Name, int X, int Y)
{
    /// <summary>The maximum number of cursors of one node. Further people can draw, but have no cursor.</summary>
    public const int MaxPerNode = 200;

    /// <summary>Enough for the 120 points that a page sends. All cursors of a node fit into the 1 MiB of a daemon's request.</summary>
    public const int MaxStrokeLength = 3000;

    private const int MaxNameLength = 50;

    /// <summary>The shape that is being drawn, as the JSON of an edit; null if there is none.</summary>
    public string? Stroke { get; init; }

    /// <summary>Those of another program that are within the limits.</summary>
    public static IReadOnlyList<Cursor> Sanitize(IEnumerable<Cursor?>? cursors, int most = MaxPerNode) =>
        [.. (cursors ?? []).OfType<Cursor>().Where(IsWithinLimits).Take(most)];

    private static bool IsWithinLimits(Cursor cursor) =>
        cursor is { Name.Length: <= MaxNameLength, Stroke: null or { Length: <= MaxStrokeLength } };
}

/// <summary>The body and the response of <c>POST /v1/cursors</c>, and the body of <c>POST /v1/cursors/member</c>.</summary>
/// <param name="From">The member that sends them to another one; otherwise null.</param>
public sealed record CursorList(IReadOnlyList<Cursor>? Cursors, string? From = null);
