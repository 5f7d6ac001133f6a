using Connect.Node.Ring;

namespace Connect.RingDaemon.Api;

/// <summary>Warns about data on the database servers that does not belong to the board, and about nodes that lack some of it.</summary>
public static class ForeignDataWarnings
{
    /// <summary>
    /// A node lacks data for certain if it was checked so long after another node found the data. Each node checks once a minute, clocks
    /// may differ by 30 s, and a new schema takes a moment to arrive.
    /// </summary>
    private static readonly TimeSpan CertainAfter = TimeSpan.FromSeconds(40);

    public static IReadOnlyList<RingProblem> Of(IReadOnlyList<NodeStatus> nodes)
    {
        var holders = nodes.Where(n => n.Foreign is { Names.Count: > 0 }).ToList();
        if (holders.Count == 0)
            return [];
        var names = holders.SelectMany(n => n.Foreign!.Names).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);
        var more = holders.Max(n => n.Foreign!.More);
        return
        [
            new(
                holders is [var only] ? only.Name : "",
                ProblemKind.OtherData,
                $"{string.Join(", ", names)}{(more > 0 ? $" and {more} more" : "")}",
                ""
            ),
            .. nodes.SelectMany(node => Lacking(node, holders)),
        ];
    }

    private static IEnumerable<RingProblem> Lacking(NodeStatus node, IReadOnlyList<NodeStatus> holders)
    {
        // If names were left out, it is unknown what is missing.
        if (node.Foreign is not { More: 0 } own)
            yield break;
        var missing = holders
            .Where(h => own.SeenAt - h.Foreign!.Since > CertainAfter)
            .SelectMany(h => h.Foreign!.Names.Except(own.Names, StringComparer.Ordinal).Select(name => (Name: name, Holder: h.Name)));
        foreach (var name in missing.GroupBy(m => m.Name, m => m.Holder, StringComparer.Ordinal))
        {
            var where = string.Join(" and ", name);
            yield return new(
                node.Name,
                ProblemKind.OtherDataMissing.With(name.Key),
                $"it is on {where}, and after the next change to it there, {node.Name} ignores all data that is not the board's",
                $"copy it to {node.Name}, or drop it on {where}; in both cases after SET SESSION sql_log_bin = 0"
            );
        }
    }
}
