using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>Gives topics their <see cref="Idea"/>, and readers their <see cref="OwnIdea"/>.</summary>
internal sealed class IdeaDetails(
    IdeaDirectory ideas,
    IdeaVotes votes,
    TopicDirectory directory,
    AccountReader accounts,
    MergedAccounts merged,
    Versions versions
) : ITopicPart
{
    /// <summary>The maximum number of cached names, about 200 bytes each.</summary>
    private const int MaxPeople = 5000;

    private readonly Cache<Guid, Assignee?> _people = new(MaxPeople, versions, (_, _) =>
        versions.Of(CoreTables.Account, CoreTables.Decision)
    );

    /// <param name="topic">With its details.</param>
    public static Ballot BallotOf(IdeaVotes votes, TopicView topic, ChannelView? channel, ClaimsPrincipal user)
    {
        var hasVoted = Identity.AccountOf(user) is { } me && votes.HasVoted(topic.Id, me);
        return new(hasVoted, user.WhyBarred(Right.Vote) is null && (hasVoted || IdeaWriter.TakesVotes(topic, channel)));
    }

    public async ValueTask<IEnumerable<(Guid Topic, TopicDetail Detail)>> ReadAsync(IReadOnlyList<Guid> topics, CancellationToken cancel)
    {
        if (!ideas.IsUsed)
            return [];
        var found = (
            from topic in topics
            let kind = ideas.KindOf(directory.Known.ChannelOf(topic))
            where kind is not null
            select (Topic: topic, HasVotes: kind == IdeaChannels.Ideas.Name, Person: merged.Resolve(ideas.AssigneeOf(topic) ?? Guid.Empty))
        ).ToList();
        var people = await _people.GetAllAsync(found.Select(each => each.Person).Except([Guid.Empty]), NamesAsync, cancel);
        return from each in found
            let count = each.HasVotes ? votes.CountOf(each.Topic) : (int?)null
            let idea = new Idea(count, ideas.StatusOf(each.Topic), people.GetValueOrDefault(each.Person))
            select (each.Topic, (TopicDetail)(idea with { IsSolved = ideas.RequestOf(each.Topic) is { IsSolved: true } }));
    }

    public OwnDetail? OwnOf(TopicView topic, ChannelView? channel, ClaimsPrincipal reader)
    {
        if (Idea.Of(topic) is not { } idea)
            return null;
        var isAssignee = Viewer.Of(reader).IsNamedFor(IdeaKinds.SetStatus, topic, merged) && reader.WhyBarred(IdeaKinds.SetStatus) is null;
        return new OwnIdea(idea.Votes is null ? null : BallotOf(votes, topic, channel, reader), isAssignee);
    }

    /// <summary>A closed account takes care of nothing.</summary>
    private async Task<Dictionary<Guid, Assignee?>> NamesAsync(List<Guid> ids)
    {
        var open = (await accounts.FindAsync(ids, CancellationToken.None)).Where(a => !a.IsClosed).ToDictionary(a => a.Id, a => a.Name);
        return ids.ToDictionary(id => id, id => open.TryGetValue(id, out var name) ? new Assignee(id, name) : null);
    }
}
