using System.Security.Claims;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Removals;

/// <summary>What a removal covers or would cover, for moderators. Private conversations are not theirs to read, and are left out.</summary>
public sealed class RemovedPosts(BoardSearch search, TopicReader topics, TopicActivityReader activity)
{
    /// <summary>The posts of an account, newest first, with the removed ones.</summary>
    public Task<SearchResult> OfAsync(Guid account, Guid? before, int limit, ClaimsPrincipal moderator, CancellationToken cancel) =>
        search.FindAsync(
            SearchQuery.Everything,
            SearchScope.WrittenBy(account) with
            {
                WithRemoved = true,
                Counts = true,
            },
            before,
            limit,
            moderator,
            cancel
        );

    /// <summary>Those of the topics of these posts that the account has begun, and in which others have replied.</summary>
    public async Task<List<TopicView>> WithRepliesAsync(
        Guid account,
        SearchResult posts,
        ClaimsPrincipal moderator,
        CancellationToken cancel
    )
    {
        var own = await topics.FindAsync([.. posts.Hits.Select(hit => hit.Post.Topic).Distinct()], moderator, cancel);
        own.RemoveAll(topic => topic.AuthorId != account);
        var recent = await activity.RecentAsync(own.Select(topic => topic.Id), cancel);
        return own.FindAll(topic => recent[topic.Id].Posts.Exists(post => post.Author != account));
    }
}
