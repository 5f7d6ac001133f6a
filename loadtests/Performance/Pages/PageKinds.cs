namespace Connect.LoadTests.Performance.Pages;

/// <summary>Who requests a page. Those before the guest sign in as the person of <see cref="BoardRows"/> with their number.</summary>
public enum Reader
{
    Administrator = BoardRows.Administrator,
    Member = BoardRows.Member,
    Thorough = BoardRows.Thorough,
    Moderator = BoardRows.Moderator,
    Follower = BoardRows.Follower,
    ChannelModerator = BoardRows.ChannelModerator,
    Guest,

    /// <summary>A token of the member.</summary>
    Program,

    /// <summary>A token of another person for each request.</summary>
    AnyProgram,

    /// <summary>A token of an administrator.</summary>
    StaffProgram,
}

/// <param name="Address">Gives the address of the next request.</param>
public sealed record PageKind(string Name, Reader Reader, Func<string> Address)
{
    public bool NeedsSearch { get; init; }

    /// <summary>False if the answer grows with the board.</summary>
    public bool HasTarget { get; init; } = true;

    /// <summary>No row of the list comes from a cache. Otherwise, the small board would soon have all of them there.</summary>
    public bool IsCold { get; init; }

    /// <summary>Only the time until the response begins counts.</summary>
    public bool IsStream { get; init; }

    /// <summary>Gives the topic that gets a post before each request; null if none does.</summary>
    public Func<Guid>? AfterPostIn { get; init; }

    /// <summary>Below the board's limit for such requests.</summary>
    public int MaxRequests { get; init; } = int.MaxValue;
}

/// <summary>The kinds of pages and reads of the API that depend on the content of a board. Exports are left out, because they read all of
/// it. Each board gets the same sequence of random numbers.</summary>
public sealed class PageKinds(MeasuredBoard board)
{
    public Random Random { get; } = new(2026);

    private Guid Big => board.Samples.Topics[0];

    private Guid LongTopic => board.Samples.Topics[1 + Random.Next(BoardRows.LongTopics)];

    private Guid Topic => Any(board.Samples.Topics);

    private Guid Post => Any(board.Samples.Posts);

    private Guid Person => Any(board.Samples.People);

    /// <summary>A cursor in the later half of the board's time, so that the page before it is full on a small board too.</summary>
    private Guid Earlier => board.Samples.Posts[(int)(board.Samples.Posts.Count * (1 + Random.NextDouble()) / 2)];

    private string Channel => BigBoard.SlugOf(Random.Next(board.Size.PublicChannels));

    private string Tag => $"tag{Random.Next(1, 20)}";

    private string Common => GeneratedText.WordAt(Random.Next(40));

    private string Rare => GeneratedText.WordAt(3000 + Random.Next(3000));

    /// <summary>Kinds that add posts come last.</summary>
    public List<PageKind> All() =>
        [.. Lists(), .. Topics(), .. Personal(), .. Guests(), .. Staff(), .. Api(), .. Searches(), .. Changing()];

    private static PageKind Member(string name, Func<string> address) => new(name, Reader.Member, address);

    private static PageKind Cold(PageKind kind) => kind with { Name = $"{kind.Name}, not cached", IsCold = true };

    private static PageKind Guest(string name, Func<string> address) => new($"guest: {name}", Reader.Guest, address);

    private static PageKind Moderator(string name, Func<string> address) => new($"moderator: {name}", Reader.Moderator, address);

    private static PageKind Api(string name, Func<string> address, Reader reader = Reader.Program) =>
        new($"API: {name}", reader, () => "/api/v1" + address());

    private Guid Any(List<Guid> ids) => ids[(int)(ids.Count * Random.NextDouble())];

    private PageKind[] Lists() =>
        [
            Member("front page", () => "/"),
            Cold(Member("front page, any later page", () => $"/?before={Earlier}")),
            new("front page with a muted channel", Reader.Follower, () => "/"),
            Member("list of channels", () => "/channels"),
            Member("a channel", () => $"/c/{Channel}"),
            Cold(Member("a channel, any later page", () => $"/c/{Channel}?before={Earlier}")),
            Member("a channel, newest topics", () => $"/c/{Channel}?sort=new"),
            Member("list of tags", () => "/tags"),
            Member("the largest tag", () => "/tag/tag0"),
            Cold(Member("the largest tag, any later page", () => $"/tag/tag0?before={Earlier}")),
            Member("a tag", () => $"/tag/{Tag}"),
            Member("people", () => "/people"),
            Member("people by name", () => $"/people?q=person{Random.Next(1, 10)}"),
            Member("groups", () => "/groups"),
        ];

    private PageKind[] Topics() =>
        [
            Member("any topic", () => $"/t/{Topic}"),
            Member("a long topic, first page", () => $"/t/{LongTopic}"),
            Member("a long topic, at a number", () => $"/t/{LongTopic}?number={1 + (int)(Random.NextDouble() * board.Size.Posts / 220)}"),
            Member("a long topic, last page", () => $"/t/{LongTopic}?end=1"),
            Member("the big topic, first page", () => $"/t/{Big}"),
            Member("the big topic, at any post", () => $"/t/{Big}?at={Any(board.Samples.BigPosts)}"),
            Member("the big topic, before any post", () => $"/t/{Big}?before={Any(board.Samples.BigPosts)}"),
            Member("the big topic, at a day", () => $"/t/{Big}?date={DateTime.UtcNow.AddDays(-Random.Next(1, 1000)):yyyy-MM-dd}"),
            Member("the big topic, last page", () => $"/t/{Big}?end=1"),
            Member("the big topic, start of the live stream", () => $"/t/{Big}/live?after={board.Seen}") with
            {
                IsStream = true,
            },
            Member("any post", () => $"/p/{Post}"),
            Member("reactions to any post", () => $"/p/{Post}/reactions"),
            Member("form to report a post", () => $"/p/{Post}/report"),
            Member("form for a new topic", () => $"/c/{Channel}/new"),
            Member("names while writing", () => $"/write/people?q=person{Random.Next(1, 10)}") with
            {
                MaxRequests = 20,
            },
        ];

    private PageKind[] Personal() =>
        [
            Member("unread topics", () => "/unread"),
            Cold(Member("unread topics, any later page", () => $"/unread?before={Earlier}")),
            new("unread topics of somebody who read everything", Reader.Thorough, () => "/unread"),
            Member("next unread post", () => "/unread?handler=next"),
            Member("notifications", () => "/notifications"),
            Member("notifications, any later page", () => $"/notifications?after={Earlier}"),
            new("notifications of a followed tag and channel", Reader.Follower, () => "/notifications"),
            Member("private messages", () => "/messages"),
            Member("bookmarks", () => "/bookmarks"),
            Member("drafts", () => "/drafts"),
            Member("files", () => "/files"),
            Member("account", () => "/account"),
            Member("sessions", () => "/account/sessions"),
            Member("tokens", () => "/account/tokens"),
        ];

    private PageKind[] Guests() =>
        [
            Guest("front page", () => "/"),
            Cold(Guest("a channel, any later page", () => $"/c/{Channel}?before={Earlier}")),
            Guest("any topic", () => $"/t/{Topic}"),
            Guest("list of tags", () => "/tags"),
            Guest("feed of the board", () => "/feed"),
            Guest("feed of a channel", () => $"/c/{Channel}/feed"),
            Guest("feed of any topic", () => $"/t/{Topic}/feed"),
            Guest("feed of the big topic", () => $"/t/{Big}/feed"),
            Guest("list of sitemaps", () => "/sitemap.xml"),
            Guest("sitemap of a month", () => $"/sitemap/{DateTime.UtcNow.AddMonths(-Random.Next(1, 30)):yyyy-MM}.xml") with
            {
                HasTarget = false,
            },
        ];

    private PageKind[] Staff() =>
        [
            Moderator("queue", () => "/moderation"),
            Moderator("log", () => "/moderation/log"),
            Moderator("log, any later page", () => $"/moderation/log?before={Earlier}"),
            Moderator("words", () => "/moderation/words"),
            Moderator("selection of topics", () => "/moderation/select"),
            Moderator("selection in the big topic", () => $"/moderation/select?topic={Big}"),
            Moderator("moving posts of the big topic", () => $"/t/{Big}/move"),
            Moderator("a large group", () => $"/g/{board.Samples.Group}"),
            new("administrator: front page", Reader.Administrator, () => "/"),
            new("administrator: settings", Reader.Administrator, () => "/settings"),
            new("administrator: settings of a channel", Reader.Administrator, () => $"/c/{Channel}/settings"),
            new("administrator: console", Reader.Administrator, () => "/ops"),
        ];

    private PageKind[] Api() =>
        [
            Api("channels", () => "/channels"),
            Api("topics", () => "/topics"),
            Api("topics of a channel", () => $"/channels/{Channel}/topics"),
            Api("unread topics of a channel", () => $"/channels/{Channel}/unread"),
            Api("the big topic", () => $"/topics/{Big}"),
            Api("posts of any topic", () => $"/topics/{Topic}/posts"),
            Api("posts of the big topic", () => $"/topics/{Big}/posts?after={Any(board.Samples.BigPosts)}"),
            Api("any post", () => $"/posts/{Post}"),
            Api("revisions of any post", () => $"/posts/{Post}/revisions"),
            Api("any account", () => $"/accounts/{Person}"),
            Api("tags", () => "/tags"),
            Api("topics of a tag", () => $"/tags/{Tag}/topics"),
            Api("conversations", () => "/conversations"),
            Api("bookmarks", () => "/bookmarks"),
            Api("notifications of any member", () => "/notifications", Reader.AnyProgram),
            Api("members of a large group", () => $"/groups/{board.Samples.Group}/members", Reader.StaffProgram),
            Api("reports", () => "/reports", Reader.StaffProgram),
            Api("held posts", () => "/waiting", Reader.StaffProgram),
            Api("decisions", () => "/decisions", Reader.StaffProgram),
        ];

    private IEnumerable<PageKind> Searches() =>
        new[]
        {
            Member("any profile", () => $"/u/{Person}"),
            Member("card of any person", () => $"/u/{Person}?handler=card"),
            Member("profile of the most active person, any later page", () => $"/u/{board.Samples.People[0]}?before={Earlier}"),
            Moderator("removal of somebody's posts", () => $"/u/{board.Samples.People[Random.Next(10, 100)]}/removal"),
            Member("search: a common word", () => $"/search?q={Common}"),
            Member("search: a common word, any later page", () => $"/search?q={Common}&before={Earlier}"),
            Member("search: a rare word", () => $"/search?q={Rare}"),
            Member("search: two common words", () => $"/search?q={Common}+{Common}"),
            Member("search: two rare words", () => $"/search?q={Rare}+{Rare}"),
            Member("search: a phrase", () => $"/search?q=%22{GeneratedText.WordAt(0)}+{Common}%22"),
            Member("search: the beginning of a word", () => $"/search?q={GeneratedText.WordAt(Random.Next(3000))}*"),
            Member("search in a channel", () => $"/search?q={Common}&channel={Channel}"),
            Member("search in the big topic", () => $"/search?topic={Big}&q={GeneratedText.WordAt(Random.Next(4000))}"),
            Member("search in the largest tag", () => $"/search?q={Common}+tag:tag0"),
            Member("search in the largest tag: a rare word", () => $"/search?q={Rare}+tag:tag0"),
            Member("search in private messages", () => $"/search?q={Common}+in:messages"),
            Api("search", () => $"/search?q={Common}"),
        }.Select(kind => kind with { NeedsSearch = true });

    private IEnumerable<PageKind> Changing() =>
        new[]
        {
            Member("front page", () => "/"),
            new("front page with a followed tag", Reader.Follower, () => "/"),
            new("unread topics of somebody who read everything", Reader.Thorough, () => "/unread"),
            Member("list of tags", () => "/tags"),
            Moderator("front page", () => "/"),
            new("moderator of a channel: any topic", Reader.ChannelModerator, () => $"/t/{Topic}"),
        }
            .Where(kind => kind.Reader != Reader.ChannelModerator || board.Size.IsLopsided)
            .Select(kind => kind with { AfterPostIn = () => Topic })
            .Append(Member("the big topic, last page", () => $"/t/{Big}?end=1") with { AfterPostIn = () => Big })
            .Select(kind => kind with { Name = $"{kind.Name}, after a new post" });
}
