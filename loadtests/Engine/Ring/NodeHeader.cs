namespace Connect.LoadTests.Ring;

/// <summary>The header in which a board names its node.</summary>
internal static class NodeHeader
{
    /// <returns>Null if the answer names no node, or if the name could control a terminal.</returns>
    public static string? Of(HttpResponseMessage answer) =>
        answer.Headers.TryGetValues("X-Connect-Node", out var names) && names.First() is var name && !name.Any(char.IsControl)
            ? name
            : null;
}
