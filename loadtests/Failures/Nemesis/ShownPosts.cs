using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>Checks that boards show the posts that their servers have. All boards can hide the same ones.</summary>
public static class ShownPosts
{
    /// <summary>Reads the topic through the API of each node.</summary>
    /// <param name="tokens">Those of the acknowledged posts.</param>
    /// <returns>The violations.</returns>
    public static async Task<IReadOnlyList<string>> HiddenAsync(
        RingUnderTest ring,
        Guid topic,
        IReadOnlyCollection<string> tokens,
        CancellationToken cancel
    )
    {
        return [.. (await Task.WhenAll(ring.Nodes.Select(ReadAsync))).OfType<string>()];

        async Task<string?> ReadAsync(RingMember node)
        {
            using var http = PostingClient.Connect(node.Settings.Web.Url, ring.BoardToken);
            try
            {
                return Hidden(node.Name, tokens, await TopicReading.OfBoardAsync(http, topic, cancel));
            }
            catch (Exception e) when (e is HttpRequestException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
            {
                return $"{node.Name} does not show the topic: {e.Message}";
            }
        }
    }

    /// <summary>Compares tokens, because of a request that was saved twice, the board can show the other row. Pure.</summary>
    /// <returns>Null if all are shown.</returns>
    public static string? Hidden(string node, IReadOnlyCollection<string> tokens, IEnumerable<StoredPost> shown) =>
        tokens.Except(shown.Select(post => LedgerJudge.TokenOf(post.Body))).Count() is > 0 and var hidden
            ? $"{node} does not show {hidden} of {tokens.Count} acknowledged posts"
            : null;
}
