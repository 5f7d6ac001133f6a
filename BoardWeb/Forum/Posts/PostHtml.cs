using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Renders posts for pages and live streams. All readers of a language share the result, until something in it changes.</summary>
public sealed class PostHtml(ComponentHtml components, Avatars avatars, TimeProvider time)
{
    /// <summary>32 MiB: about 5,000 usual posts.</summary>
    private const int MaxBytes = 32 << 20;

    private readonly BoundedCache<(Guid Post, int? Number, string Language), Card> _known = new(MaxBytes, time);

    /// <param name="number">The number of the post in its topic; null to show none.</param>
    /// <param name="cancel">Checked before a post is rendered.</param>
    public async ValueTask<string> RenderAsync(PostView post, int? number, CancellationToken cancel) =>
        (await RenderAsync(post, number, Language.Current, time.GetUtcNow(), cancel)).Html;

    /// <summary>One fragment for each post. It is the same object as long as the post looks the same.</summary>
    /// <param name="positions">The numbers of the posts; null to show none.</param>
    /// <param name="cancel">Checked before a post is rendered.</param>
    public async ValueTask<HtmlFragment[]> RenderAllAsync(IReadOnlyList<PostView> posts, PostPositions? positions, CancellationToken cancel)
    {
        var (cards, language, now) = (new HtmlFragment[posts.Count], Language.Current, time.GetUtcNow());
        for (var i = 0; i < cards.Length; i++)
            cards[i] = await RenderAsync(posts[i], positions?.NumberOf(posts[i].Id), language, now, cancel);
        return cards;
    }

    private async ValueTask<HtmlFragment> RenderAsync(
        PostView post,
        int? number,
        string language,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        var key = (post.Id, number, language);
        var (avatar, age) = (avatars.AddressOf(post.AuthorId), Times.Recent(post.CreatedAt, now));
        if (_known.Find(key)?.Value is { } known && (known.Avatar, known.Age) == (avatar, age) && known.Post.LooksLike(post))
            return known.Fragment;
        cancel.ThrowIfCancellationRequested();
        var html = await components.RenderAsync<PostCard>((nameof(PostCard.Post), post), (nameof(PostCard.Number), number));
        var card = new Card(post, avatar, age, new(html));
        _known.Put(key, card, size: post.Bytes + (sizeof(char) * html.Length));
        return card.Fragment;
    }

    private sealed record Card(PostView Post, string? Avatar, string Age, HtmlFragment Fragment);
}
