using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Moves;

/// <summary>A decision that leaves a topic or a channel to few readers. It is a <see cref="ReadersClaim"/> on its posts.</summary>
/// <param name="MovedAway">The posts that have left it as far as this node knows. It does not hold for them.</param>
public sealed record TopicRestriction(Audience Readers, IReadOnlyList<Guid> MovedAway)
{
    /// <summary>For all other decisions.</summary>
    public static readonly TopicRestriction None = new(Audience.Everybody, []);

    public Guid IdOf(Guid next) => Readers == Audience.Everybody ? next : new ReadersMark(Readers).On(next);

    /// <summary>The further rows of its transaction.</summary>
    public IEnumerable<NewRow> Rows(Func<Guid> next, NewDecision decision) =>
        MovedAway.Select(post =>
            new ReadersClaim(decision.Id, post, Readers, IsRestriction: true).Release(
                () => IdMarks.With(next(), MoveHistory.LeftMark),
                decision.Author
            )
        );
}

/// <summary>Makes a restriction of a topic or a channel hold for the posts that another node moves away without seeing it.</summary>
public sealed class TopicRestrictions(BoardDatabase database, TopicDirectory directory, ChannelReader channels, Uuid7 ids)
{
    /// <summary>The restriction that a new decision on anything is.</summary>
    public async Task<TopicRestriction> OfAsync(Guid subject, string property, string value, CancellationToken cancel)
    {
        var isOfChannel = property == DecisionProperty.ChannelAudience;
        if (value.Length == 0 || !(isOfChannel || directory.Known.Contains(subject)))
            return TopicRestriction.None;
        var readers = property switch
        {
            DecisionProperty.Hidden or DecisionProperty.Review => Audience.Moderators,
            DecisionProperty.TopicAudience => Audiences.Of(value),
            DecisionProperty.ChannelAudience => ChannelRules.Parse(value).Audience,
            DecisionProperty.Channel when Guid.TryParse(value, out var id) => (await channels.FindAsync(id, Viewer.Staff, cancel))?.Audience
                ?? Audience.Moderators,
            _ => Audience.Everybody,
        };
        if (readers == Audience.Everybody)
            return TopicRestriction.None;
        var movedAway = new HashSet<Guid>();
        var among = isOfChannel ? new ReadersMark(readers).On(ids.Next()) : subject;
        await foreach (var families in PostFamilies.OfMovedAsync(database, [among], cancel))
            movedAway.UnionWith(families.Where(family => family.HasLeft(subject)).Select(family => family.Id));
        return new(readers, [.. movedAway]);
    }
}
