namespace Connect.Node.Presence;

/// <summary>Where somebody points on a whiteboard. Cursors are only in memory.</summary>
/// <param name="Topic">The topic with the whiteboard.</param>
/// <param name="Name">The displayed name of the account.</param>
public sealed record Cursor(Guid Topic, Guid Account, string Name, int X, int Y)
{
    /// <summary>The maximum number of cursors of one node. Further people can draw, but have no cursor.</summary>
    public const int MaxPerNode = 200;

    private const int MaxNameLength = 50;

    /// <summary>Those of another program that are within the limits.</summary>
    public static IReadOnlyList<Cursor> Sanitize(IEnumerable<Cursor?>? cursors, int most = MaxPerNode) =>
        [.. (cursors ?? []).OfType<Cursor>().Where(cursor => cursor.Name is { Length: <= MaxNameLength }).Take(most)];
}

/// <summary>The body and the response of <c>POST /v1/cursors</c>, and the body of <c>POST /v1/cursors/member</c>.</summary>
/// <param name="From">The member that sends them to another one; otherwise null.</param>
public sealed record CursorList(IReadOnlyList<Cursor>? Cursors, string? From = null);
