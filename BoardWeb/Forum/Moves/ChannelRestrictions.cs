using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Moves;

/// <summary>The decisions that leave a channel to few readers, as claims on its posts. They go by the channels that a topic had at that
/// time, so later decisions bring no post back. It has no I/O.</summary>
/// <param name="decisions">Those on the topics of some posts, and on all channels that these have had.</param>
internal sealed class ChannelRestrictions(ILookup<Guid, Decision> decisions)
{
    /// <summary>A restriction does not hold back a post that was moved this long before it. That limits the posts which it must release.
    /// 14 days.</summary>
    private static readonly TimeSpan LookBack = TimeSpan.FromDays(14);

    private List<Decision> Marked =>
        field ??= [
            .. decisions
                .SelectMany(all => all)
                .Where(d => d.Property == DecisionProperty.ChannelAudience && ReadersMark.Of(d.Id) is not null),
        ];

    /// <summary>The lowest id of the moves that the restriction with this id can hold back.</summary>
    public static Guid FirstMoveOf(Guid restriction) => Uuid7.LowestAt(Uuid7.TimeOf(restriction) - LookBack);

    /// <summary>The channel or the parent that a decision names.</summary>
    public static Guid? ChannelIn(Decision decision) =>
        decision.Property == DecisionProperty.Channel && Guid.TryParse(decision.Value, out var channel)
            ? channel
            : ChannelRules.Parse(decision.Value).Parent;

    /// <summary>The restrictions that applied when a post came or left, and those soon after it.</summary>
    /// <param name="moved">The id of that move.</param>
    public IEnumerable<ReadersClaim> ClaimsOn(StoredPost post, Guid moved) =>
        from d in Marked
        where
            RowOrder.IsAfter(d.Id, moved)
                ? RowOrder.IsAfter(moved, FirstMoveOf(d.Id)) && IsIn(post, d.Subject, d.Id)
                : d == Before(d.Subject, d.Property, moved) && IsIn(post, d.Subject, moved)
        select new ReadersClaim(d.Id, post.Id, ReadersMark.Of(d.Id)!.Value.Readers, IsRestriction: true);

    /// <summary>True if the topic of the post was in this channel, or in a subchannel of it, at the time of an id.</summary>
    public bool IsIn(StoredPost post, Guid channel, Guid at)
    {
        var own = DecisionProperty.ChannelOf(Before(post.Topic, DecisionProperty.Channel, at)?.Value, post.Channel);
        return own == channel || ChannelRules.Parse(Before(own, DecisionProperty.ChannelAudience, at)?.Value).Parent == channel;
    }

    private Decision? Before(Guid subject, string property, Guid at) =>
        RowOrder.Latest(decisions[subject].Where(d => d.Property == property && RowOrder.IsAfter(at, d.Id)), d => d.Id);
}
