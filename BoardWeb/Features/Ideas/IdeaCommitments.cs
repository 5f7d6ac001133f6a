using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>Voters and assignees follow their topic.</summary>
internal sealed class IdeaCommitments(IdeaDirectory ideas, IdeaVotes votes, TopicDirectory directory, MergedAccounts merged) : ICommitments
{
    public ValueTask<IEnumerable<Commitment>> OfAsync(Guid person, CancellationToken cancel) => new(ideas.IsUsed ? Of(person) : []);

    public ValueTask<IEnumerable<Guid>> PeopleAsync(IReadOnlySet<Guid> topics, CancellationToken cancel) =>
        new(ideas.IsUsed ? topics.SelectMany(PeopleOf) : []);

    private string? KindOf(Guid topic) => ideas.KindOf(directory.Known.ChannelOf(topic));

    private IEnumerable<Commitment> Of(Guid person)
    {
        foreach (var vote in votes.GivenBy(person))
        foreach (var (topic, since) in ideas.WithTargets(vote.Topic, vote.Id))
            if (KindOf(topic) == IdeaChannels.Ideas.Name)
                yield return new(topic, since);
        foreach (var topic in merged.WithParts(person).SelectMany(ideas.AssignedTo))
            if (KindOf(topic) is not null)
                yield return new(topic, ideas.AssignmentOf(topic));
    }

    private IEnumerable<Guid> PeopleOf(Guid topic)
    {
        var kind = KindOf(topic);
        var voters = kind == IdeaChannels.Ideas.Name ? votes.VotersOf(topic) : [];
        return kind is not null && ideas.AssigneeOf(topic) is { } assignee ? voters.Append(merged.Resolve(assignee)) : voters;
    }
}
