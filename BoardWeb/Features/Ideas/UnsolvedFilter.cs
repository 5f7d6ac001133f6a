using System.Security.Claims;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary><c>is:unsolved</c> in searches: the topics that have neither an accepted answer nor a status that finishes them.</summary>
internal sealed class UnsolvedFilter(IdeaDirectory ideas, TopicDirectory directory, IAnsweredTopics answers) : ISearchFilter
{
    public string Name => SearchFilters.Unsolved.Name;

    public string Value => SearchFilters.Unsolved.Value;

    public string Hint => T["Ideas.SearchHint"];

    public async Task<IEnumerable<Guid>> TopicsAsync(string value, ClaimsPrincipal user, CancellationToken cancel) =>
        from topic in (await directory.CurrentAsync(cancel)).ActiveSince(Guid.Empty)
        where ideas.KindOf(topic.Channel) is null || ideas.NeedsWork(topic)
        select topic.Id;

    public async Task<IEnumerable<Guid>> UnconfirmedAsync(IReadOnlyList<Guid> topics, CancellationToken cancel) =>
        (await answers.AcceptingRowsAsync(topics, cancel)).Keys;
}
