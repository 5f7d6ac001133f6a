using System.Security.Claims;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Answers;

/// <summary><c>is:solved</c> in searches.</summary>
internal sealed class SolvedFilter(AnswerReader answers) : ISearchFilter
{
    public string Name => SearchFilters.Solved.Name;

    public string Value => SearchFilters.Solved.Value;

    public string Hint => T["Answers.SearchHint"];

    public async Task<IEnumerable<Guid>> TopicsAsync(string value, ClaimsPrincipal user, CancellationToken cancel) =>
        await answers.MarkedAsync(cancel);

    public async Task<IEnumerable<Guid>> UnconfirmedAsync(IReadOnlyList<Guid> topics, CancellationToken cancel) =>
        topics.Except((await ((ITopicPart)answers).ReadAsync(topics, cancel)).Select(answer => answer.Topic));
}
