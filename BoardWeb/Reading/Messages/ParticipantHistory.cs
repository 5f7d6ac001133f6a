using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Messages;

/// <summary>The latest row about a person in a private conversation.</summary>
/// <param name="By">Who wrote the row.</param>
public sealed record Participation(Guid Id, Guid Person, bool IsPresent, Guid By)
{
    /// <summary>The person has left, and somebody has asked them to come back. They cannot read until they do.</summary>
    public bool IsInvited => !IsPresent && By != Person;
}

/// <summary>Everybody who takes or took part in a conversation. <c>AccessRule</c> says who can read it.</summary>
public sealed class ParticipantHistory(LatestRows rows, ChangeFeed feed)
{
    /// <summary>The maximum number of cached conversations, about 500 bytes each.</summary>
    private const int MaxKnown = 20_000;

    private readonly Cache<Guid, List<Participation>> _known = new(MaxKnown, feed.Versions, (topic, _) =>
        feed.Versions.Of(topic, CoreTables.Participant)
    );

    /// <summary>With all rows that this node has now, before one is written.</summary>
    public async Task<List<Participation>> CurrentAsync(Guid topic, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        return (await OfAsync([topic], cancel))[topic];
    }

    /// <summary>As of the feed's last step.</summary>
    internal Task<Dictionary<Guid, List<Participation>>> OfAsync(IEnumerable<Guid> conversations, CancellationToken cancel) =>
        _known.GetAllAsync(conversations, ReadAsync, cancel);

    /// <remarks>An imported row invites nobody. Otherwise an administrator could ask themselves into a conversation.</remarks>
    private async Task<Dictionary<Guid, List<Participation>>> ReadAsync(List<Guid> topics)
    {
        var found = (await rows.ReadAsync<Row>(RowOrder.Participants, new { topic = topics }, CancellationToken.None)).ToLookup(
            r => r.Topic,
            r => new Participation(r.Id, r.Account, r.Present, r is { Node: ImportedRow.Origin, Present: false } ? r.Account : r.Author)
        );
        return topics.ToDictionary(topic => topic, topic => found[topic].Reverse().ToList());
    }

    private sealed record Row(Guid Id, long Node, Guid Topic, Guid Account, bool Present, Guid Author);
}
