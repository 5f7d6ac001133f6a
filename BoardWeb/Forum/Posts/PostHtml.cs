using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Code;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Renders posts for pages and live streams. All readers of a language share the result, until something in it changes.</summary>
public sealed class PostHtml(
    ComponentHtml components,
    Avatars avatars,
    IEnumerable<IPostPart> parts,
    IgnoredPeople ignoring,
    CodeColors colors,
    TopicLinks links,
    TimeProvider time
)
{
    /// <summary>32 MiB: about 5,000 usual posts.</summary>
    private const int MaxBytes = 32 << 20;

    /// <summary>16 MiB: about 50 full pages. Most of it is also in the other caches.</summary>
    private const int MaxPageBytes = 16 << 20;

    /// <summary>Posts show their age. So the posts of a page are compared again after this time.</summary>
    private static readonly TimeSpan MaxPageAge = TimeSpan.FromSeconds(5);

    private readonly IPostPart[] _parts = [.. parts];

    private readonly Cache<(Guid Post, int? Number, string Language, int Own), Card> _known = new(MaxBytes)
    {
        SizeOf = card => card.Post.Bytes + card.Fragment.Bytes,
    };

    /// <summary>The fragments of the lists that <see cref="PostPages"/> gives to many readers.</summary>
    private readonly Cache<PageKey, Page> _pages = new(MaxPageBytes) { SizeOf = page => page.Bytes };

    /// <summary>One post without its number. It is the same object as long as the post looks the same.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async ValueTask<string> RenderAsync(PostView post, ClaimsPrincipal? reader, string host, CancellationToken cancel)
    {
        PostView[] posts = [post];
        return (await RenderAsync(posts, null, await DetailsAsync(posts, reader, host, cancel), cancel)).Cards[0].Html;
    }

    /// <summary>Reads all that the posts of a page show.</summary>
    /// <param name="positions">The numbers of the posts; null to show none.</param>
    /// <param name="reader">Whose own details are shown; null for none.</param>
    /// <param name="host">The host name of the request, for <see cref="TopicLinks"/>.</param>
    /// <param name="cancel">Checked before a post is rendered.</param>
    public async ValueTask<PostCards> ReadAsync(
        PostPage page,
        PostPositions? positions,
        ClaimsPrincipal? reader,
        string host,
        CancellationToken cancel
    )
    {
        var (posts, details) = (page.Posts, await DetailsAsync(page.Posts, reader, host, cancel));
        if (page.IsKept)
            return new PostCards.Kept(await KeptAsync(posts, positions, details, cancel));
        var use = reader?.Identity is { IsAuthenticated: true } ? CodeColors.Use.Posts : CodeColors.Use.Passersby;
        return await DirectAsync(posts, positions, details, use, cancel);
    }

    /// <summary>As <see cref="ReadAsync"/> for a guest, but code gets its colors and formulas are set however busy the node is.</summary>
    public async ValueTask<PostCards> ExportAsync(
        IReadOnlyList<PostView> posts,
        PostPositions? positions,
        string host,
        CancellationToken cancel
    ) => await DirectAsync(posts, positions, await DetailsAsync(posts, Identity.Guest, host, cancel), CodeColors.Use.Export, cancel);

    private async ValueTask<PostCards> DirectAsync(
        IReadOnlyList<PostView> posts,
        PostPositions? positions,
        List<(Guid Post, object Detail)> details,
        CodeColors.Use use,
        CancellationToken cancel
    )
    {
        var (cards, own) = (new PostCard[posts.Count], details.ToLookup(d => d.Post, d => d.Detail));
        for (var i = 0; i < cards.Length; i++)
        {
            var post = With(posts[i], own);
            cards[i] = (await CardAsync(post, positions?.NumberOf(post.Id), avatars.AddressOf(post.AuthorId), use, cancel)).Card;
        }
        return new PostCards.Direct(cards, _parts, time.GetUtcNow());
    }

    private static PostView With(PostView post, ILookup<Guid, object> own) =>
        own.Count > 0 && own.Contains(post.Id) ? post with { Details = [.. post.Details, .. own[post.Id]] } : post;

    /// <summary>What depends on the reader or the time.</summary>
    private async ValueTask<List<(Guid Post, object Detail)>> DetailsAsync(
        IReadOnlyList<PostView> posts,
        ClaimsPrincipal? reader,
        string host,
        CancellationToken cancel
    )
    {
        var details = new List<(Guid Post, object Detail)>();
        foreach (var part in _parts)
            details.AddRange(await part.ReadShownAsync(reader, posts, cancel));
        if (posts.Any(post => post.MayLinkTopics))
            foreach (var (linking, link) in await links.ReadAsync(posts, reader is null ? Viewer.Guest : Viewer.Of(reader), host, cancel))
                details.Add((linking, link));
        if (reader is null || Identity.AccountOf(reader) is not { } me)
            return details;
        var ids = posts.Select(p => p.Id);
        foreach (var part in _parts)
            details.AddRange(await part.ReadOwnAsync(me, ids, cancel));
        if (await ignoring.OfAsync(me, cancel) is { IsEmpty: false } ignored)
            details.AddRange(posts.Where(p => ignored.Contains(p.AuthorId)).Select(p => (p.Id, (object)new IgnoredPost())));
        return details;
    }

    /// <summary>One fragment for each post.</summary>
    private async ValueTask<HtmlFragment[]> KeptAsync(
        IReadOnlyList<PostView> posts,
        PostPositions? positions,
        List<(Guid Post, object Detail)> details,
        CancellationToken cancel
    )
    {
        if (posts.Count < 2)
            return (await RenderAsync(posts, positions, details, cancel)).Cards;
        var (first, last) = (positions?.NumberOf(posts[0].Id), positions?.NumberOf(posts[^1].Id));
        var (key, pictures) = (new PageKey(posts, first, last, Language.Edition, new([.. details])), avatars.Version);
        if (_pages.TryGet(key, out var page) && page.Avatars == pictures && time.GetElapsedTime(page.At) < MaxPageAge)
            return page.Cards;
        var (cards, areFinal) = await RenderAsync(posts, positions, details, cancel);
        var bytes = posts.Sum(post => post.Bytes) + cards.Sum(card => card.Bytes);
        if (areFinal)
            _pages.Put(key, new(cards, pictures, time.GetTimestamp(), bytes));
        return cards;
    }

    /// <returns>Also false if some code has not got its colors yet.</returns>
    private async ValueTask<(HtmlFragment[] Cards, bool AreFinal)> RenderAsync(
        IReadOnlyList<PostView> posts,
        PostPositions? positions,
        List<(Guid Post, object Detail)> details,
        CancellationToken cancel
    )
    {
        var (own, areFinal) = (details.ToLookup(d => d.Post, d => d.Detail), true);
        var (cards, language, now) = (new HtmlFragment[posts.Count], Language.Edition, time.GetUtcNow());
        HtmlBuilder? html = null;
        for (var i = 0; i < cards.Length; i++)
        {
            var post = With(posts[i], own);
            var (number, avatar, age) = (
                positions?.NumberOf(post.Id),
                avatars.AddressOf(post.AuthorId),
                Times.ShownAge(post.CreatedAt, now)
            );
            // A hash is enough, because the details are compared below.
            var key = (post.Id, number, language, own.Count == 0 ? 0 : own[post.Id].Aggregate(0, HashCode.Combine));
            if (!_known.TryGet(key, out var card) || (card.Avatar, card.Age) != (avatar, age) || !card.Shows(post))
            {
                var (made, isFinal) = await CardAsync(post, number, avatar, CodeColors.Use.Posts, cancel);
                made.AddTo(html ??= new(), _parts, now);
                card = new(post, avatar, age, html.TakeFragment());
                if (isFinal)
                    _known.Put(key, card);
                areFinal &= isFinal;
            }
            cards[i] = card.Fragment;
        }
        return (cards, areFinal);
    }

    /// <returns>Also false if some code has not got its colors yet.</returns>
    private async ValueTask<(PostCard Card, bool IsFinal)> CardAsync(
        PostView post,
        int? number,
        string? avatar,
        CodeColors.Use use,
        CancellationToken cancel
    )
    {
        cancel.ThrowIfCancellationRequested();
        var plain = PostHeadings.BelowAuthor(HeadingAddresses.AddTo(PostWords.Translate(post.Html), post.Id, post.Topic));
        if (post.MayLinkTopics)
            plain = TopicLinks.Apply(plain, post.Details.OfType<TitledLink>());
        var colored = await colors.AddToAsync(plain, use, cancel);
        var text = post.DetailOf<ITextDetail>()?.ApplyTo(colored ?? plain) ?? colored ?? plain;
        return (new(post, text, await BelowAsync(post), number, avatar), colored is not null);
    }

    private async ValueTask<string> BelowAsync(PostView post)
    {
        var html = "";
        foreach (var part in _parts)
            if (part.BelowOf(post) is { } component)
                html += await components.RenderAsync(component, ("Post", post));
        return html;
    }

    /// <param name="Posts">It is compared by reference.</param>
    /// <param name="First">The numbers of the first and the last post.</param>
    private sealed record PageKey(
        IReadOnlyList<PostView> Posts,
        int? First,
        int? Last,
        string Language,
        SequenceKey<(Guid, object)> Details
    );

    private sealed record Page(HtmlFragment[] Cards, long Avatars, long At, int Bytes);

    private sealed record Card(PostView Post, string? Avatar, TimeSpan Age, HtmlFragment Fragment)
    {
        public PostView Post { get; private set; } = Post;

        /// <summary>Keeps an equal post, because the next readers will pass the same object.</summary>
        public bool Shows(PostView post)
        {
            if (ReferenceEquals(Post, post))
                return true;
            if (!Post.LooksLike(post))
                return false;
            Post = post;
            return true;
        }
    }
}
