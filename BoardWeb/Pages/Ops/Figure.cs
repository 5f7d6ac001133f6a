using System.Globalization;
using Connect.Node.Ring;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>What one chart shows.</summary>
/// <param name="Id">Its name in the markup.</param>
/// <param name="Title">With the unit, in the reader's language.</param>
/// <param name="Of">Reads it from a sample.</param>
/// <param name="Total">The value for the whole ring, from those of the nodes; there is at least one.</param>
public sealed record Figure(string Id, string Title, Func<Sample, double?> Of, Func<IEnumerable<double>, double> Total)
{
    /// <summary>Shown instead of a value that is not known.</summary>
    public const string None = "–";

    public static IReadOnlyList<Figure> All =>
        [
            new("posts", T["OpsPosts"], s => s.Posts, Enumerable.Sum),
            new("lag", T["OpsLag"], s => s.Lag, Enumerable.Max) { NeedsRing = true },
            new("reads", T["OpsReads"], s => s.Reads, Enumerable.Sum),
            new("latency", T["OpsLatency"], s => s.Latency, Enumerable.Max),
            new("errors", T["OpsErrors"], s => s.Errors, Enumerable.Sum),
            new("connections", T["OpsConnections"], s => s.Connections, Enumerable.Sum),
            new("disk", T["OpsDisk"], s => s.Disk, Enumerable.Min),
        ];

    /// <summary>A single node has no such value.</summary>
    public bool NeedsRing { get; private init; }

    /// <summary>About three digits, as in ops.js.</summary>
    public static string Format(double? value) =>
        value switch
        {
            null => None,
            < 10 => value.Value.ToString("0.##", CultureInfo.CurrentCulture),
            < 100 => value.Value.ToString("0.#", CultureInfo.CurrentCulture),
            _ => value.Value.ToString("N0", CultureInfo.CurrentCulture),
        };

    /// <summary>Its value in a sample, for readers.</summary>
    public string In(Sample? sample) => Format(sample is null ? null : Of(sample));
}
