using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Keeps pages of posts in memory until their topic changes, so that the readers of a topic share its queries.</summary>
public sealed class PostPages(PostReader posts, TopicDirectory directory, ReadAccess access, Versions versions)
{
    /// <summary>16 MiB: about 200 usual pages.</summary>
    private const int MaxBytes = 16 << 20;

    /// <summary>The size of a page without its posts.</summary>
    private const int EntryBytes = 500;

    private readonly Cache<(Guid Topic, PageFrom From, Guid? Post), PostPage> _known = new(MaxBytes, versions, (key, _) =>
        directory.VersionOf(key.Topic)
    )
    {
        SizeOf = page => EntryBytes + page.Posts.Sum(p => p.Bytes),
    };

    /// <inheritdoc cref="PostReader.PageAsync"/>
    public async Task<PostPage> ReadAsync(Guid topic, PageFrom from, Guid? post, ClaimsPrincipal user, CancellationToken cancel)
    {
        await directory.CurrentAsync(cancel);
        var page = await _known.GetAsync((topic, from, post), () => posts.UncheckedPageAsync(topic, from, post, null, default), cancel);
        if (page.DependsOnReader && !Identity.MayModerate(user))
            return await posts.PageAsync(topic, from, post, user, cancel);
        return await access.VisibleAsync(page, user, cancel);
    }
}
