using System.Security.Claims;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>What a feature knows about a topic, the same for all of its readers. Readers share rendered rows and pages as long as the
/// details are equal, so all members must compare by value.</summary>
public abstract record TopicDetail
{
    /// <summary>Writes it after the title in a list.</summary>
    public abstract void AddTo(HtmlBuilder html);

    /// <summary>The post that answers the topic, if this detail says so. Search engines then get the topic as a question.</summary>
    public virtual Guid? AcceptedAnswer => null;

    /// <summary>When the <see cref="AcceptedAnswer"/> was chosen; null if that was in another topic.</summary>
    public DateTimeOffset? AcceptedAt { get; init; }
}

/// <summary>What a feature knows about a topic and one reader.</summary>
public abstract record OwnDetail;

/// <summary>Gives topics their <see cref="TopicView.Details"/>. A feature registers it as a service.</summary>
public interface ITopicPart
{
    /// <summary>As of the feed's last step. Each list asks for them, so they must come from memory or from one query. A change must
    /// count in <see cref="TopicDirectory.VersionOf"/>.</summary>
    ValueTask<IEnumerable<(Guid Topic, TopicDetail Detail)>> ReadAsync(IReadOnlyList<Guid> topics, CancellationToken cancel);

    /// <summary>What the page of a topic with details shows only to this reader; null for nothing. It must come from memory, and compare
    /// by value.</summary>
    OwnDetail? OwnOf(TopicView topic, ChannelView? channel, ClaimsPrincipal reader) => null;
}

public static class TopicParts
{
    /// <summary>The same topics with their details.</summary>
    public static async ValueTask<IReadOnlyList<TopicView>> DescribeAsync(
        this IEnumerable<ITopicPart> parts,
        IReadOnlyList<TopicView> topics,
        CancellationToken cancel
    )
    {
        var (ids, found) = (topics.Select(t => t.Id).ToList(), new List<(Guid Topic, TopicDetail Detail)>());
        foreach (var part in parts)
            found.AddRange(await part.ReadAsync(ids, cancel));
        if (found.Count == 0)
            return topics;
        var details = found.Distinct().ToLookup(d => d.Topic, d => d.Detail);
        return [.. topics.Select(t => details.Contains(t.Id) ? t with { Details = new([.. details[t.Id]]) } : t)];
    }
}
