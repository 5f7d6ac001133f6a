using System.Net;
using Connect.LoadTests.Failures.Nemesis.Rights;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>What people do during one fault. What the fault adds to it is checked like the rest.</summary>
/// <param name="ToConverge">As <see cref="NemesisOptions.ToConverge"/>.</param>
public sealed record RoundLoad(RingUnderTest Ring, Guid Topic, Ledger Ledger, RightsLoad Rights, TimeSpan ToConverge)
{
    /// <summary>Sends one post to a node, once.</summary>
    /// <param name="moreText">As <see cref="PostingClient.MoreText"/>.</param>
    /// <param name="from">An address of this machine; null for any.</param>
    /// <returns>Null if it has failed.</returns>
    public async Task<Acknowledged?> PostAsync(string node, string moreText = "", IPAddress? from = null)
    {
        using var http = PostingClient.Connect(Ring[node].Settings.Web.Url, Ring.BoardToken, from);
        var token = LedgerJudge.NewToken();
        await new PostingClient(http, Topic, Ledger) { Repeats = false, MoreText = moreText }.PostAsync(token);
        return Ledger.Acknowledged.FirstOrDefault(post => post.Token == token);
    }
}
