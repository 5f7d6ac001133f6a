using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Keeps pages of posts in memory until their topic changes, so that the readers of a topic share its queries. The earlier pages
/// of a long topic stay valid after replies, and after reactions on other pages.</summary>
public sealed class PostPages
{
    /// <summary>32 MiB: about 400 usual pages.</summary>
    private const int MaxBytes = 32 << 20;

    /// <summary>The size of a page without its posts.</summary>
    private const int EntryBytes = 500;

    private readonly PostReader _posts;
    private readonly TopicDirectory _directory;
    private readonly Versions _versions;
    private readonly TimeProvider _time;
    private readonly Cache<(Guid Topic, PageFrom From, Guid? Post, Viewer Viewer), Kept> _known;

    /// <summary>The tables whose rows change only the post that they name, such as reactions and votes.</summary>
    private readonly Table[] _attached;

    public PostPages(PostReader posts, TopicDirectory directory, ChangeFeed feed, TimeProvider time)
    {
        (_posts, _directory, _versions, _time) = (posts, directory, feed.Versions, time);
        _attached =
        [
            .. feed.Followed.Where(t =>
                t != CoreTables.Post && t != CoreTables.PostRevision && t != CoreTables.Decision && ChangedPosts.ColumnOf(t) is not null
            ),
        ];
        _known = new(MaxBytes, _versions, (key, kept) => VersionOf(key.Topic, kept))
        {
            SizeOf = kept => EntryBytes + kept.Page.Posts.Sum(p => p.Bytes),
            ChecksOnce = true,
        };
    }

    /// <summary>A post with a lower id that arrives changes the <see cref="TopicDirectory.StateVersionOf"/> its topic.</summary>
    private Guid Settled => Uuid7.LowestAt(_time.GetUtcNow() - (2 * TopicDirectory.LateAfter));

    /// <inheritdoc cref="PostReader.PageAsync"/>
    public async Task<PostPage> ReadAsync(Guid topic, PageFrom from, Guid? post, Viewer viewer, CancellationToken cancel)
    {
        await _directory.CurrentAsync(cancel);
        var page = (await ForAsync(Viewer.Staff)).Page;
        if (page.DependsOnReader && !viewer.IsModerator)
        {
            // A note must not cost each reader a page. Only a whole topic shows that they have no held post in it.
            var isLikeGuest = page is { HasEarlier: false, HasLater: false } && !page.Posts.Any(p => p.IsHeld && p.IsSeenBy(viewer));
            page = (await ForAsync(isLikeGuest ? Viewer.Guest : viewer)).Page;
        }
        return await _posts.CheckedAsync(page, viewer, cancel);

        ValueTask<Kept> ForAsync(Viewer reader) =>
            _known.GetAsync((topic, from, post, reader), () => LoadAsync(topic, from, post, reader), cancel);
    }

    private async Task<Kept> LoadAsync(Guid topic, PageFrom from, Guid? post, Viewer reader)
    {
        var (since, settled) = (_versions.Now, Settled);
        var page = await _posts.UncheckedPageAsync(topic, from, post, reader, CancellationToken.None);
        var isComplete = page is { HasLater: true, Posts.Count: PostReader.PageSize } && page.Posts[^1].Id < settled && !(post > settled);
        return new(page, since, isComplete ? settled : null);
    }

    private long VersionOf(Guid topic, Kept kept)
    {
        var ofTopic = _directory.VersionOf(topic);
        // After the clock was set back, replies can come before the end of the page.
        if (ofTopic <= kept.Since || kept.Settled is not { } settled || settled > Settled)
            return ofTopic;
        // A revision can also change the quotes and copies of its post, so each one counts.
        var ofPage = Math.Max(_directory.StateVersionOf(topic), _versions.Of(CoreTables.PostRevision));
        foreach (var post in kept.Page.Posts)
            ofPage = Math.Max(ofPage, _versions.Of(post.Id, _attached));
        return ofPage;
    }

    /// <param name="Since">The time of the versions before the page was read.</param>
    /// <param name="Settled">The page is full, and ends before this id. Null if a reply can change it.</param>
    private sealed record Kept(PostPage Page, long Since, Guid? Settled);
}
