namespace Connect.Cli.Output;

/// <summary>A number of nodes in a text that people read.</summary>
internal static class NodeCount
{
    /// <returns>"1 node", "2 nodes" and so on.</returns>
    public static string Text(int count) => count == 1 ? "1 node" : $"{count} nodes";
}
