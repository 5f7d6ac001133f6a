using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Forum.Moves;

/// <summary>Finds where moved posts and merged topics are now. For ids, the caller checks the reader.</summary>
public sealed class MovedPlaces(BoardDatabase database, TopicReader topics, PostReader posts, ReadAccess access)
{
    /// <summary>How many merges in a row are followed.</summary>
    private const int MaxMerges = 20;

    /// <summary>The topic that has all posts of this one now; null if there is none, or if the reader does not get it.</summary>
    public async Task<TopicView?> FindMergedAsync(Guid topic, Viewer viewer, CancellationToken cancel) =>
        await FindMergesAsync(topic, cancel) is [.., var last] ? await topics.FindAsync(last, viewer, cancel) : null;

    /// <summary>As <see cref="FindMergedAsync"/>, but only for a reader who gets at least the placeholder of the merged topic.</summary>
    public async Task<TopicView?> FollowMergeAsync(Guid topic, Viewer viewer, CancellationToken cancel) =>
        await access.OfAsync(topic, viewer, cancel) == Visibility.Absent ? null : await FindMergedAsync(topic, viewer, cancel);

    /// <summary>The topics that received the posts of this one, one after the other. Empty if it was not merged or is shown again, and if
    /// two sides of a partition have merged topics into each other.</summary>
    public async Task<List<Guid>> FindMergesAsync(Guid topic, CancellationToken cancel)
    {
        var found = new List<Guid>();
        while (await topics.FindAsync(found.LastOrDefault(topic), Viewer.Staff, cancel) is { IsHidden: true, MergedInto: { } into })
        {
            if (found.Count == MaxMerges)
                return [];
            found.Add(into);
        }
        return found;
    }

    /// <summary>The post that replaces a moved one; null if it was not moved.</summary>
    public async Task<Guid?> FindMovedAsync(Guid post, CancellationToken cancel) =>
        (await database.ReadAsync(c => PostRevisions.Of(c, [post]), cancel)).GetValueOrDefault(post) is { Deleted.IsMoveAway: true }
            ? (await FamilyAsync(post, cancel))?.Current
            : null;

    /// <summary>As <see cref="FindMovedAsync"/>, if the reader gets that post.</summary>
    public async Task<PostView?> FindShownAsync(Guid post, Viewer viewer, CancellationToken cancel) =>
        await FindMovedAsync(post, cancel) is { } moved ? await posts.FindAsync(moved, viewer, cancel) : null;

    private async Task<PostFamily?> FamilyAsync(Guid post, CancellationToken cancel) =>
        (await database.ReadAsync(c => PostFamilies.Of(c, [post]), cancel)).GetValueOrDefault(post);
}
