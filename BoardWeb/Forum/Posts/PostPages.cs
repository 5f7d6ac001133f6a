using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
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

    /// <summary>After so many replies, a page is read again, so that checking it stays cheap.</summary>
    private const int MaxReplies = 200;

    private readonly PostReader _posts;
    private readonly TopicDirectory _directory;
    private readonly Versions _versions;
    private readonly RowDates _dates;
    private readonly TopicDemand _demand;
    private readonly Cache<(Guid Topic, PageFrom From, Guid? Post, Viewer Viewer), Kept> _known;

    /// <summary>The tables whose rows change only the post that they name, such as reactions and votes.</summary>
    private readonly Table[] _attached;

    public PostPages(PostReader posts, TopicDirectory directory, ChangeFeed feed, RowDates dates, TimeProvider time)
    {
        (_posts, _directory, _versions, _dates) = (posts, directory, feed.Versions, dates);
        _demand = new(directory.Known, time);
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

    /// <inheritdoc cref="PostReader.PageAsync"/>
    public async Task<PostPage> ReadAsync(Guid topic, PageFrom from, Guid? post, Viewer viewer, CancellationToken cancel)
    {
        await _directory.CurrentAsync(cancel);
        var keeps = new Lazy<bool>(() => _demand.Keeps(topic, viewer), LazyThreadSafetyMode.None);
        var page = await ForAsync(topic, from, post, Viewer.Staff, keeps, cancel);
        if (page.DependsOnReader && !viewer.IsModerator)
        {
            // A note must not cost each reader a page. Only a whole topic shows that they have no held post in it.
            var isLikeGuest = page is { HasEarlier: false, HasLater: false } && !page.Posts.Any(p => p.IsHeld && p.IsSeenBy(viewer));
            page = await ForAsync(topic, from, post, isLikeGuest ? Viewer.Guest : viewer, keeps, cancel);
        }
        return await _posts.CheckedAsync(page, viewer, cancel);
    }

    /// <summary>Each member has another first unread post, but most of these links lead to the last page. So they share it.</summary>
    private async ValueTask<PostPage> ForAsync(
        Guid topic,
        PageFrom from,
        Guid? post,
        Viewer reader,
        Lazy<bool> keeps,
        CancellationToken cancel
    )
    {
        if (Known(from, post) is { } known)
            return known;
        var last = Known(PageFrom.End, null) ?? (Known(PageFrom.Start, null) is { HasLater: false } whole ? whole : null);
        if (from is PageFrom.Start or PageFrom.End && last is { HasEarlier: false })
            return last;
        if (from == PageFrom.At && post is { } id)
        {
            if (last is null && await _posts.EndsSoonAsync(topic, id, cancel))
                last = await GetAsync(PageFrom.End, null);
            if (last is not null && (!last.HasEarlier || _dates.PlaceOf(id, topic) > last.Posts[0].Place))
                return last;
        }
        return await GetAsync(from, post);

        PostPage? Known(PageFrom start, Guid? key) => _known.TryGet((topic, start, key, reader), out var kept) ? kept.Page : null;

        async ValueTask<PostPage> GetAsync(PageFrom start, Guid? key) =>
            keeps.Value
                ? (await _known.GetAsync((topic, start, key, reader), () => LoadAsync(topic, start, key, reader), cancel)).Page
                : await _posts.UncheckedPageAsync(topic, start, key, reader, isKept: false, cancel);
    }

    private async Task<Kept> LoadAsync(Guid topic, PageFrom from, Guid? post, Viewer reader)
    {
        var since = _versions.Now;
        var page = await _posts.UncheckedPageAsync(topic, from, post, reader, isKept: true, CancellationToken.None);
        if (page is not { HasLater: true, Posts.Count: PostReader.PageSize })
            return new(page, since, null);
        return new(page, since, Ids.Highest(_dates.PlaceOf(post ?? Guid.Empty, topic), page.Posts[^1].Place));
    }

    private long VersionOf(Guid topic, Kept kept)
    {
        var ofTopic = _directory.VersionOf(topic);
        if (ofTopic <= kept.Since || kept.End is not { } end)
            return ofTopic;
        // A reply from a clock that is behind can belong on the page.
        return
            _directory.AddedSince(topic, kept.Since) is { Count: <= MaxReplies } added
            && added.TrueForAll(post => _dates.PlaceOf(post.Id, topic) > end)
            ? kept.Page.Posts.Max(post => _versions.Of(post.Id, _attached))
            : ofTopic;
    }

    /// <param name="Since">The time of the versions before the page was read.</param>
    /// <param name="End">Replies with later places do not change the page. Null if it is the last one, or not full.</param>
    private sealed record Kept(PostPage Page, long Since, Guid? End);
}
