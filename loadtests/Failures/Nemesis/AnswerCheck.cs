using System.Text.RegularExpressions;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis;

/// <param name="Status">0 if the board did not answer.</param>
public sealed record BoardAnswer(string Node, string Address, int Status, string Body);

/// <summary>Compares what the boards of all nodes show to a guest and to the administrator. Equal rows do not prove this, because boards
/// keep much in memory.</summary>
public static partial class AnswerCheck
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    /// <summary>The number of characters that are shown on each side of a difference.</summary>
    private const int Context = 60;

    /// <summary>Lists, feeds, searches and unread counts, and the start and the end of a topic.</summary>
    public static async Task<IReadOnlyList<BoardAnswer>> ReadAsync(RingUnderTest ring, Guid topic, CancellationToken cancel)
    {
        string[] addresses =
        [
            "/",
            "/channels",
            "/feed",
            $"/t/{topic}",
            $"/t/{topic}?end=1",
            $"/t/{topic}/feed",
            "/api/v1/topics?limit=200",
            $"/api/v1/topics/{topic}/posts?limit=200",
            "/api/v1/channels/measurements/unread",
            "/api/v1/notifications",
            "/api/v1/search?q=measured&limit=200",
        ];
        using var http = PlainHttp.Connect(Deadline);
        http.DefaultRequestHeaders.Host = new Uri(ring.BoardUrl).Authority; // for equal links
        var answers = new List<BoardAnswer>();
        foreach (var address in addresses)
            answers.AddRange(await Task.WhenAll(ring.Nodes.Select(node => AskAsync(http, node, address, ring.BoardToken, cancel))));
        return answers;
    }

    /// <summary>Differences and errors as text, at most one for each address; empty if all nodes show the same.</summary>
    public static IReadOnlyList<string> Differences(IEnumerable<BoardAnswer> answers) =>
        [
            .. answers
                .GroupBy(answer => answer.Address, answer => answer with { Body = NotFromRows().Replace(answer.Body, "") })
                .SelectMany(all => all.Select(answer => Difference(all.First(), answer)).OfType<string>().Take(1)),
        ];

    private static string? Difference(BoardAnswer first, BoardAnswer other)
    {
        var at = first.Body.AsSpan().CommonPrefixLength(other.Body);
        if (other.Status != 200)
            return $"{other.Address}: {other.Node} answers {other.Status}";
        return first.Body == other.Body ? null : $"{other.Address}: {Part(first)}, {Part(other)}";

        string Part(BoardAnswer a) =>
            $"{a.Node} has '{a.Body[Math.Max(0, at - Context)..Math.Min(a.Body.Length, at + Context)].ReplaceLineEndings(" ")}'";
    }

    private static async Task<BoardAnswer> AskAsync(
        HttpClient http,
        RingMember node,
        string address,
        string token,
        CancellationToken cancel
    )
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(new(node.Settings.Web.Url), address));
        if (address.StartsWith("/api/", StringComparison.Ordinal))
            request.Headers.Authorization = new("Bearer", token);
        try
        {
            using var answer = await http.SendAsync(request, cancel);
            return new(node.Name, address, (int)answer.StatusCode, await answer.Content.ReadAsStringAsync(cancel));
        }
        catch (Exception e) when (e is HttpRequestException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return new(node.Name, address, 0, "");
        }
    }

    [GeneratedRegex(
        """
            <footer\ id="footer".*?</footer>   # names the node
            | "node":"[^"]*"                   # a board knows the names of former server ids only until it restarts
            | data-after="[^"]*"               # where a live stream begins, which depends on the clock
            | >[^<>]*</time>                   # an age; the exact time is in the attribute
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline
    )]
    private static partial Regex NotFromRows();
}
