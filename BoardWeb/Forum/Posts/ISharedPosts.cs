namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Says which posts several people edit. A feature registers it as a service.</summary>
public interface ISharedPosts
{
    /// <summary>The id of the decision with which the present sharing began; null if the post is not shared.</summary>
    ValueTask<Guid?> SharedSinceAsync(PostView post, CancellationToken cancel);
}
