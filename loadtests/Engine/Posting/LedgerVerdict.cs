using System.Text.RegularExpressions;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Posting;

/// <summary>A row of the table <c>post</c> on one node.</summary>
/// <param name="RequestKey">In hexadecimal, or null.</param>
public sealed record StoredPost(Guid Id, string Body, string? RequestKey)
{
    /// <summary>True if it was read through the API, and was edited, deleted or moved. The API then shows another body.</summary>
    public bool IsChanged { get; init; }
}

/// <summary>An acknowledged post that one node lacks or shows more than once.</summary>
public sealed record LedgerFault(string Node, string Token, Guid Id, string What);

/// <summary>The result of checking all acknowledged posts.</summary>
/// <param name="Acknowledged">The number of acknowledged posts.</param>
/// <param name="Lost">Acknowledged posts that a node still lacked at the deadline, or had with another body.</param>
/// <param name="Doubled">Posts that a node shows more than once.</param>
/// <param name="Late">Pairs of node and post that were missing at the first check and arrived before the deadline.</param>
/// <param name="UnacknowledgedButThere">Posts that were saved although their client gave up. This is allowed, and counted.</param>
/// <param name="SharedIds">Ids that two posts have in common.</param>
public sealed record LedgerVerdict(
    int Acknowledged,
    IReadOnlyList<LedgerFault> Lost,
    IReadOnlyList<LedgerFault> Doubled,
    int Late,
    int GivenUp,
    int UnacknowledgedButThere,
    int SharedIds
)
{
    /// <summary>The names of the nodes that were compared.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    public bool Kept => Lost.Count == 0 && Doubled.Count == 0 && SharedIds == 0;

    /// <param name="ledger">Null if the posts could not be compared, which misses both targets.</param>
    public static Verdict[] Targets(LedgerVerdict? ledger) =>
        [new("acknowledged posts lost", 0, ledger?.Lost.Count), new("posts doubled", 0, ledger?.Doubled.Count + ledger?.SharedIds)];

    public string Sentence() =>
        $"Acknowledged {Acknowledged}, lost {Lost.Count}, doubled {Doubled.Count}, late {Late}, "
        + $"given up {GivenUp} (of these still saved: {UnacknowledgedButThere}).";
}

/// <summary>Compares acknowledged posts with stored rows.</summary>
public static partial class LedgerJudge
{
    /// <summary>The token in a body; null if it has none.</summary>
    public static string? TokenOf(string body) => TokenWord().Match(body) is { Success: true } match ? match.Value : null;

    public static string NewToken() => $"t{Guid.NewGuid():N}";

    /// <summary>Acknowledged posts that a node lacks.</summary>
    public static IReadOnlyList<LedgerFault> Missing(
        string node,
        IReadOnlyCollection<Acknowledged> promised,
        IReadOnlyCollection<StoredPost> stored
    )
    {
        var bodies = stored.ToDictionary(s => s.Id, s => TokenOf(s.Body));
        return
        [
            .. promised
                .Where(p => bodies.GetValueOrDefault(p.Id) != p.Token)
                .Select(p => new LedgerFault(node, p.Token, p.Id, bodies.ContainsKey(p.Id) ? "the row has another body" : "missing")),
        ];
    }

    /// <summary>Posts that a reader of this node sees more than once. Of several rows with one request key, the board shows only the one
    /// with the lowest id.</summary>
    public static IReadOnlyList<LedgerFault> Doubled(string node, IReadOnlyCollection<StoredPost> stored)
    {
        var visible = stored
            .Where(s => s.RequestKey is null)
            .Concat(stored.Where(s => s.RequestKey is not null).GroupBy(s => s.RequestKey).Select(g => g.MinBy(s => s.Id)!));
        return
        [
            .. visible
                .Select(s => (Token: TokenOf(s.Body), s.Id))
                .Where(v => v.Token is not null)
                .GroupBy(v => v.Token!)
                .Where(g => g.Count() > 1)
                .Select(g => new LedgerFault(node, g.Key, g.Max(v => v.Id), $"visible {g.Count()} times")),
        ];
    }

    [GeneratedRegex(@"\bt[0-9a-f]{32}\b")]
    private static partial Regex TokenWord();
}
