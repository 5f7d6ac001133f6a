using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Keeps pages of posts in memory until their topic changes, so that the readers of a topic share its queries.</summary>
public sealed class PostPages(PostReader posts, TopicDirectory directory, ReadAccess access, TimeProvider time)
{
    /// <summary>16 MiB: about 200 usual pages.</summary>
    private const int MaxBytes = 16 << 20;

    /// <summary>Rows that a repair copies and accounts that arrive late change no version. 2 s.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(2);

    private readonly BoundedCache<(Guid Topic, PageFrom From, Guid? Post), PostPage> _known = new(MaxBytes, time);
    private readonly SharedWork<(Guid Topic, PageFrom From, Guid? Post, long Version), PostPage> _reading = new();

    /// <inheritdoc cref="PostReader.PageAsync"/>
    public async Task<PostPage> ReadAsync(Guid topic, PageFrom from, Guid? post, ClaimsPrincipal user, CancellationToken cancel)
    {
        var version = (await directory.CurrentAsync(cancel)).VersionOf(topic);
        if (_known.Find((topic, from, post), version) is not ({ } page, var age) || age > MaxAge)
            page = await _reading.RunAsync((topic, from, post, version), () => ReadNewAsync(topic, from, post, version), cancel);
        if (page.DependsOnReader && !Identity.MayModerate(user))
            return await posts.PageAsync(topic, from, post, user, cancel);
        return await access.VisibleAsync(page, user, cancel);
    }

    private async Task<PostPage> ReadNewAsync(Guid topic, PageFrom from, Guid? post, long version)
    {
        var page = await posts.UncheckedPageAsync(topic, from, post, null, CancellationToken.None);
        if (page.Posts.Count > 0)
            _known.Put((topic, from, post), page, version, page.Posts.Sum(p => p.Bytes));
        return page;
    }
}
