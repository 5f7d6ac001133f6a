namespace Connect.BoardWeb.Forum.Posts;

public static class PostLists
{
    /// <summary>The topics of these posts, each once. It is quick for a page of one topic.</summary>
    public static IReadOnlyCollection<Guid> Topics(this IReadOnlyList<PostView> posts)
    {
        for (var i = 1; i < posts.Count; i++)
            if (posts[i].Topic != posts[i - 1].Topic)
                return [.. posts.Select(post => post.Topic).Distinct()];
        return posts.Count == 0 ? [] : [posts[0].Topic];
    }
}
