using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Answers;

/// <summary><c>is:unanswered</c> in searches: the topics in which only their author has a public post.</summary>
internal sealed class UnansweredFilter(TopicDirectory directory, MergedAccounts merged, BoardDatabase database) : ISearchFilter
{
    public string Name => SearchFilters.Unanswered.Name;

    public string Value => SearchFilters.Unanswered.Value;

    public string Hint => T["Answers.UnansweredHint"];

    public async Task<IEnumerable<Guid>> TopicsAsync(string value, ClaimsPrincipal user, CancellationToken cancel) =>
        from topic in (await directory.CurrentAsync(cancel)).ActiveSince(Guid.Empty)
        where merged.Resolve(topic.LatestAuthor) == merged.Resolve(topic.Author)
        select topic.Id;

    public async Task<IEnumerable<Guid>> UnconfirmedAsync(IReadOnlyList<Guid> topics, CancellationToken cancel)
    {
        List<LastReply> replies = [];
        foreach (var some in topics.Chunk(TopicEndings.AtOnce))
            replies.AddRange(await database.ReadAsync(c => TopicEndings.LastReplies(c, some, merged), cancel));
        return replies.Where(reply => reply.Post != Guid.Empty).Select(reply => reply.Topic);
    }
}
