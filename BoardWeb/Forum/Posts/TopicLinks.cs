using System.Collections.Concurrent;
using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Settings;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>A link in a post that leads to another topic.</summary>
/// <param name="From">The topic of the post.</param>
/// <param name="Target">The id in the address: that of the topic <paramref name="To"/>, or of one of its posts.</param>
public readonly record struct PostLink(Guid Post, Guid From, Guid Target, Guid To);

/// <summary>The detail of a post whose reader gets a link with a title. Both are HTML.</summary>
public sealed record TitledLink(string Plain, string Titled) : ILargeDetail
{
    public int Bytes => sizeof(char) * (Plain.Length + Titled.Length);
}

/// <summary>
/// Shows the current titles in place of bare addresses of topics and posts, to readers who can see those. <see cref="PostView.Html"/> has
/// only the addresses. So feeds, mails, webhooks and exports get no title, and a cache gets one only with its <see cref="TitledLink"/>.
/// </summary>
public sealed partial class TopicLinks(
    TopicDirectory directory,
    PostReader reader,
    ChangeFeed feed,
    NodeSettings settings,
    BoardSettingsReader board
)
{
    /// <summary>The maximum number of titles in a text, and of linked posts on a page. Further links show their addresses.</summary>
    private const int MaxInText = 100,
        MaxPosts = 200;

    /// <summary>The maximum number of cached posts and of their links, about 150 bytes each.</summary>
    private const int MaxKnown = 20_000;

    private const string Id = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";

    private readonly string? _publicHost = Uri.TryCreate(settings.Web.PublicUrl, UriKind.Absolute, out var url) ? url.IdnHost : null;

    private readonly ConcurrentDictionary<Guid, bool> _linking = new();

    /// <summary>Posts that are linked, or that link to a topic.</summary>
    private readonly Cache<Guid, KnownPost> _posts = new(MaxKnown, feed.Versions, (_, post) =>
        post.Topic == Guid.Empty ? feed.Versions.Of(CoreTables.Post, CoreTables.Decision) : directory.VersionOf(post.Topic)
    )
    {
        SizeOf = post => 1 + (post.Links?.Length ?? 0),
    };

    /// <summary>False if a text in Markdown has no such address. One that follows the words of a link does not count.</summary>
    public static bool MayBeIn(string body) => BarePath().IsMatch(body);

    /// <summary>The topics and posts whose addresses are anywhere in a text in Markdown. Not all of them need to be links.</summary>
    public static IEnumerable<(Guid Id, bool IsPost)> AddressesIn(string body) =>
        Address().Matches(body).Select(path => (Guid.Parse(path.Groups["id"].ValueSpan), path.Value[1] == 'p')).Distinct().Take(MaxInText);

    /// <summary>Those of these links that their posts have now, for all readers of both topics. The caller checks who these are.</summary>
    /// <param name="host">As in <see cref="ReadAsync"/>.</param>
    public async Task<List<PostLink>> ConfirmAsync(List<PostLink> links, string host, CancellationToken cancel)
    {
        var wanted = links.Where(link => link.Target != link.To).Select(link => link.Target).Union(links.Select(link => link.Post));
        var posts = await _posts.GetAllAsync([.. wanted], ReadPostsAsync, cancel);
        return links.FindAll(link =>
            posts[link.Post] is { IsPublic: true, Links: { } present }
            && present.Any(each => each.Target == link.Target && IsOwn(each.Origin, host))
            && (link.Target == link.To || posts[link.Target].IsPublic)
        );
    }

    public static string Apply(string html, IEnumerable<TitledLink> links) =>
        links.Aggregate(html, (text, link) => text.Replace(link.Plain, link.Titled, StringComparison.Ordinal));

    /// <summary>True if this node has shown such a link in the topic. Then its pages depend on other topics.</summary>
    public bool AreIn(Guid topic) => _linking.ContainsKey(topic);

    /// <summary>Another topic that the page of a topic names outside its posts; null if the reader gets no title.</summary>
    public TopicEntry? NamedIn(Guid topic, Guid other, Viewer viewer)
    {
        _linking.TryAdd(topic, true);
        return TitledEntryOf(other, viewer);
    }

    /// <summary>The links of these posts that have titles for the reader. Posts without links cost nothing.</summary>
    /// <param name="host">The host name of the request. Addresses with it, or with that of the public URL, belong to this board.</param>
    public ValueTask<IReadOnlyList<(Guid Post, TitledLink Link)>> ReadAsync(
        IEnumerable<PostView> posts,
        Viewer viewer,
        string host,
        CancellationToken cancel
    )
    {
        List<Link>? links = null;
        foreach (var post in posts)
            if (post.MayLinkTopics)
                (links ??= []).AddRange(LinksIn(post.Html, post.Id, post.Topic, host));
        return TitlesAsync(links, viewer, cancel);
    }

    /// <summary>A rendered text with its titles.</summary>
    /// <param name="topic">The topic whose page shows it; null for a preview.</param>
    /// <param name="host">As in <see cref="ReadAsync"/>; empty if it is not known.</param>
    public async Task<string> AddToAsync(string html, Guid? topic, Viewer viewer, string host, CancellationToken cancel) =>
        Apply(html, (await TitlesAsync(LinksIn(html, Guid.Empty, topic, host), viewer, cancel)).Select(found => found.Link));

    private List<Link> LinksIn(string html, Guid post, Guid? topic, string host)
    {
        var count = 0;
        List<Link> links =
        [
            .. Anchor()
                .Matches(html)
                .Where(anchor => IsBare(anchor) && IsOwn(anchor.Groups["origin"].Value, host))
                .GroupBy(anchor => anchor.Value)
                .TakeWhile(same => (count += same.Count()) <= MaxInText)
                .Select(same => same.First())
                .Select(anchor => new Link(
                    post,
                    topic,
                    anchor.Value,
                    anchor.Groups["path"].Value,
                    Guid.Parse(anchor.Groups["id"].ValueSpan)
                )),
        ];
        if (links.Count > 0 && topic is { } id)
            _linking.TryAdd(id, true);
        return links;
    }

    private async ValueTask<IReadOnlyList<(Guid Post, TitledLink Link)>> TitlesAsync(
        List<Link>? links,
        Viewer viewer,
        CancellationToken cancel
    )
    {
        if (links is not { Count: > 0 })
            return [];
        await feed.IncludeAsync(feed.Own.Of(CoreTables.Decision, CoreTables.Participant, CoreTables.PostRevision), cancel);
        var titled = await KnownTitlesAsync(links, viewer, cancel);
        if (titled.Count == links.Count)
            return titled;
        await feed.CurrentAsync(cancel); // a topic may just have arrived or been opened
        return await KnownTitlesAsync(links, viewer, cancel);
    }

    private async Task<List<(Guid Post, TitledLink Link)>> KnownTitlesAsync(List<Link> links, Viewer viewer, CancellationToken cancel)
    {
        List<Guid> wanted = [.. links.Where(link => link.IsToPost).Select(link => link.Target).Distinct().Take(MaxPosts)];
        var posts = await _posts.GetAllAsync(wanted, ReadPostsAsync, cancel);
        var titled = new List<(Guid Post, TitledLink Link)>(links.Count);
        foreach (var link in links)
        {
            var (topic, isPublic, _) = link.IsToPost ? posts.GetValueOrDefault(link.Target) : new(link.Target, true, []);
            if (!isPublic || TitledEntryOf(topic, viewer) is not { } shown)
                continue;
            // Pages outside of conversations have the own CSS, which must get none of their words.
            if (board.Current.Look.Css is not null && IsConversation(topic) && !IsConversation(link.Topic ?? Guid.Empty))
                continue;
            var title = HtmlEncoder.Default.Encode(shown.Title);
            titled.Add((link.Post, new(link.Html, $"<a href=\"{link.Path}\" class=\"topic-link\"><bdi>{title}</bdi></a>")));
        }
        return titled;
    }

    private TopicEntry? TitledEntryOf(Guid topic, Viewer viewer) =>
        directory.Known.ShownEntryOf(viewer, topic) is { Title: not ("" or Erasure.NoTitle) } shown ? shown : null;

    private bool IsConversation(Guid topic) => directory.Known.ChannelOf(topic) == Conversations.Channel;

    /// <summary>Readers share the result, so a post counts only if all readers of its topic get it.</summary>
    private async Task<Dictionary<Guid, KnownPost>> ReadPostsAsync(List<Guid> wanted)
    {
        var found = await reader.UncheckedAsync(wanted, CancellationToken.None);
        return wanted.ToDictionary(
            id => id,
            id => found.TryGetValue(id, out var post) ? new KnownPost(post.Topic, IsPublic(post), TargetsOf(post)) : default
        );

        bool IsPublic(PostView post) => post is { IsDeleted: false, IsHeld: false } && !directory.Known.IsRepetition(post.Topic, post.Id);
    }

    private static (string Origin, Guid Target)[] TargetsOf(PostView post) =>
        Address().IsMatch(post.Body)
            ?
            [
                .. AnyAnchor()
                    .Matches(post.HtmlWithoutSpoilers)
                    .Select(anchor => (anchor.Groups["origin"].Value, Guid.Parse(anchor.Groups["id"].ValueSpan)))
                    .Distinct()
                    .Take(MaxInText),
            ]
            : [];

    /// <summary>The link shows its address, and does not lead to the feed or another page of the topic.</summary>
    private static bool IsBare(Match anchor) =>
        anchor.Groups["text"].Value.Contains(anchor.Groups["id"].Value, StringComparison.Ordinal)
        && anchor.Groups["words"].Value is var words
        && (words.Length == 0 || TopicAddress.WordsOf(words).Length > 0);

    /// <summary>Ports and schemes differ between the nodes and the load balancer.</summary>
    private bool IsOwn(string origin, string host) =>
        origin.Length == 0
        || (Uri.TryCreate(origin, UriKind.Absolute, out var uri) && (IsSame(uri.IdnHost, _publicHost) || IsSame(uri.Host, host)));

    private static bool IsSame(string host, string? other) => host.Equals(other, StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(@"(?<![^\[]\]\()/[tp]/[0-9a-f]{8}-", RegexOptions.CultureInvariant)]
    private static partial Regex BarePath();

    [GeneratedRegex($"/[tp]/(?<id>{Id})", RegexOptions.CultureInvariant)]
    private static partial Regex Address();

    /// <summary>The start of a link to a topic or post, whatever its words are.</summary>
    [GeneratedRegex($"""<a href="(?<origin>(?i:https?)://[^/"]+)?/[tp]/(?<id>{Id})""", RegexOptions.CultureInvariant)]
    private static partial Regex AnyAnchor();

    /// <summary>A link as <see cref="MarkdownText"/> writes it. In texts and code, its brackets and quotation marks are encoded.</summary>
    [GeneratedRegex(
        """<a href="(?<origin>(?i:https?)://[^/"]+)?"""
            + $"""(?<path>/(?:t/(?<id>{Id})(?:/(?<words>[^/?#"]*))?|p/(?<id>{Id}))(?:[?#][^"]*)?)"""
            + "\" rel=\"nofollow noopener ugc\">(?<text>[^<\\s]+)</a>",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Anchor();

    /// <param name="Topic">The empty id if the post is unknown.</param>
    /// <param name="Links">Its links to topics and posts.</param>
    private readonly record struct KnownPost(Guid Topic, bool IsPublic, (string Origin, Guid Target)[]? Links);

    /// <param name="Post">The post that contains it.</param>
    /// <param name="Topic">The topic of that post; null for a preview.</param>
    /// <param name="Path">Its address without the host, as HTML.</param>
    private sealed record Link(Guid Post, Guid? Topic, string Html, string Path, Guid Target)
    {
        public bool IsToPost => Path[1] == 'p';
    }
}
