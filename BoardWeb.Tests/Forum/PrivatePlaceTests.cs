using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Integrations.Archive;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>Channels and topics that not everybody can see.</summary>
[Trait("Run", "slow")]
public sealed partial class PrivatePlaceTests(MariaDbStage ring, MySqlStage mysql)
{
    /// <summary>Endpoints that do not end. Other tests of this class and DrawingTests read them. A new one needs such a test too.</summary>
    private static readonly string[] Streams =
    [
        "/c/{slug}/rides/live",
        "/header/live",
        "/live",
        "/t/{id:guid}/drawing/live",
        "/t/{topic:guid}/live",
    ];

    /// <summary>Endpoints where the audience must see the content. Otherwise the search for it elsewhere proves nothing.</summary>
    private static readonly string[] Shown =
    [
        "/",
        "/c/{slug}",
        "/c/{slug}/new",
        "/channels",
        "/t/{id:guid}/{words?}",
        "/t/{id:guid}/settings",
        "/p/{id:guid}",
        "/f/{id:guid}",
        "/f/{id:guid}/{name}",
        "/u/{id}",
        "/notifications",
        "/moderation",
        "/moderation/log",
        "/api/v1/channels",
        "/api/v1/channels/{slug}/topics",
        "/api/v1/channels/{slug}/export.mbox",
        "/api/v1/topics",
        "/api/v1/topics/{id:guid}",
        "/api/v1/topics/{id:guid}/posts",
        "/api/v1/posts/{id:guid}",
        "/api/v1/posts/{id:guid}/revisions",
        "/api/v1/files/{id:guid}",
        "/api/v1/notifications",
        "/api/v1/reports",
    ];

    private static readonly string[] ShownOfConversations =
    [
        "/messages",
        "/t/{id:guid}/{words?}",
        "/p/{id:guid}",
        "/f/{id:guid}",
        "/f/{id:guid}/{name}",
        "/notifications",
        "/api/v1/conversations",
        "/api/v1/topics/{id:guid}",
        "/api/v1/topics/{id:guid}/posts",
        "/api/v1/posts/{id:guid}",
        "/api/v1/files/{id:guid}",
        "/api/v1/notifications",
    ];

    public static TheoryData<string> Audiences => new("moderators", "people", Conversation);

    private const string Conversation = "conversation";

    /// <summary>Opens every GET endpoint of the board with the ids of the private content, as guest and as another member. Private
    /// conversations are not for administrators either.</summary>
    [Theory]
    [InlineData("moderators")]
    [InlineData("people", Traits = ["Run", "all"])]
    [InlineData(Conversation, Traits = ["Run", "all"])]
    public async Task Every_endpoint_shows_a_private_place_only_to_its_audience(string audience)
    {
        await using var place = await Place.CreateAsync(ring, audience);
        await place.FillAsync();
        // The audience reads first, and on the same board. So its pages are in the caches and frames when the others come.
        using var insider = new Reader(ring.B, place.Insider.Session, place.Insider.Token);
        var shown = new HashSet<string>();
        foreach (var (pattern, path) in Paths(ring.B, place))
            if ((await insider.GetAsync(path)).Text.Contains(place.Word, StringComparison.OrdinalIgnoreCase))
                shown.Add(pattern);
        // A named person is no moderator.
        string[] closed = audience == "people" ? ["/moderation", "/moderation/log", "/api/v1/reports"] : [];
        Assert.Empty((place.IsConversation ? ShownOfConversations : Shown).Except(closed).Except(shown));
        foreach (var search in place.Searches.Take(3))
            Assert.Contains($"{place.Reply}", (await insider.GetAsync(search)).Text, StringComparison.Ordinal);

        List<Reader> others = [new(ring.B, null, null), place.Outsider];
        if (place.IsConversation)
            others.Add(await place.AdministratorAsync());
        foreach (var reader in others)
        {
            foreach (var path in Paths(ring.B, place).Select(p => p.Path).Concat(place.Searches))
            {
                var (status, text) = await reader.GetAsync(path);
                var found = place.Secrets.Where(s => text.Contains(s, StringComparison.OrdinalIgnoreCase) && !path.Contains(s)).ToList();
                Assert.True(found.Count == 0, $"{reader} finds {string.Join(", ", found)} at {path} ({status}):\n{text}");
                // The answer must not tell that something is there.
                if (place.ToNothing(path) is { } nothing && nothing != path)
                    Assert.True(
                        status == (await reader.GetAsync(nothing)).Status,
                        $"{reader} gets {status} at {path}, but not at {nothing}"
                    );
            }
        }
    }

    [Theory]
    [MemberData(nameof(Audiences))]
    public async Task Webhooks_emails_notifications_and_exports_say_nothing_about_a_private_place(string audience)
    {
        await using var place = await Place.CreateAsync(ring, audience);
        await place.FillAsync();
        var cancel = TestContext.Current.CancellationToken;
        var hooks = ring.B.Service<WebhookPayloads>();
        foreach (var type in new[] { WebhookEvent.PostCreated, WebhookEvent.TopicCreated, WebhookEvent.PostChanged })
            Assert.Null(await hooks.OfAsync(type, place.Post, place.Post, cancel));
        Assert.Null(await hooks.OfAsync(WebhookEvent.ReportCreated, place.Report, place.Report, cancel));
        using var export = new MemoryStream();
        await ring.B.Service<BoardExport>().WriteAsync(export, null, () => { }, cancel);
        var all = Encoding.UTF8.GetString(export.ToArray());
        Assert.Equal(!place.IsConversation, place.Secrets.Any(s => all.Contains(s, StringComparison.Ordinal)));
        // The other member was mentioned there.
        var account = (await ring.B.Service<AccountReader>().FindAsync(place.Outsider.Account, cancel))!;
        Assert.Null(await ring.B.Service<DigestComposer>().OfAsync(account, DigestFrequency.Daily, null, cancel));
        Assert.DoesNotContain("class=\"count\"", (await place.Outsider.GetAsync("/")).Text, StringComparison.Ordinal);
        await Wait.UntilAsync(
            async () => (await place.Insider.GetAsync("/")).Text.Contains("class=\"count\"", StringComparison.Ordinal),
            "the page has the number, which it leaves out if the database is slow"
        );
    }

    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL", Traits = ["Run", "all"])]
    public async Task People_can_write_to_each_other_add_others_leave_and_call_moderators(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        var (ann, ben, cid) = ($"Ann {PageTests.Unique()}", $"Ben {PageTests.Unique()}", $"Cid {PageTests.Unique()}");
        using var anns = new PlainBrowser(stage.A.Url);
        using var bens = new PlainBrowser(stage.B.Url);
        using var cids = new PlainBrowser(stage.B.Url);
        using var moderators = new PlainBrowser(stage.B.Url);
        await anns.SignUpAsync(ann);
        await bens.SignUpAsync(ben);
        await cids.SignUpAsync(cid);
        await moderators.SignInAsync("administrator", stage.Token);

        await anns.GoAsync($"/u/{Uri.EscapeDataString(ben)}");
        await anns.FollowAsync("a[href^='/new-message']");
        var page = await anns.SendAsync("main form", ("To", "Nobody has this name"), ("Title", "A surprise"), ("Body", "For Cid"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, anns.Status);
        page = await anns.SendAsync("main form", ("To", ben), ("Title", "A surprise"), ("Body", "For Cid"));
        Assert.Equal("🔒 private", page.QuerySelector("h1 .badge")!.TextContent);
        Assert.Equal([ann, ben], page.QuerySelectorAll(".participant span[dir]").Select(p => p.TextContent));
        var path = anns.Path.Split('?')[0];

        Assert.Contains($"{ann} sent you", (await bens.GoAsync("/notifications")).Body!.TextContent, StringComparison.Ordinal);
        Assert.NotNull((await bens.GoAsync("/messages")).QuerySelector($".has-unread a[href^='{path}']"));
        Assert.Null((await bens.GoAsync("/")).QuerySelector($"#topics a[href^='{path}']"));
        await IsHiddenFromAsync(cids, moderators);

        await bens.GoAsync("/unread?handler=next");
        Assert.Contains(path.Split('/')[2], bens.Path, StringComparison.Ordinal);
        page = await bens.SendAsync("#add", ("to", cid));
        Assert.Equal([ann, ben, cid], page.QuerySelectorAll(".participant span[dir]").Select(p => p.TextContent));
        Assert.Contains($"{ben} added you", (await cids.GoAsync("/notifications")).Body!.TextContent, StringComparison.Ordinal);
        await bens.SendAsync("#leave");
        Assert.Equal("/messages", bens.Path);
        await IsHiddenFromAsync(bens, moderators);

        page = await cids.GoAsync(path);
        var post = page.QuerySelector("article.post")!.GetAttribute("data-id");
        Assert.Contains("moderators can read", (await cids.GoAsync($"/p/{post}/report")).Body!.TextContent, StringComparison.Ordinal);
        await cids.SendAsync("#report", ("Reason", "It was not a surprise"));
        await Wait.UntilAsync(
            async () =>
            {
                await moderators.GoAsync(path);
                return moderators.Status == HttpStatusCode.OK;
            },
            "moderators can read it"
        );
        Assert.Contains("For Cid", (await moderators.GoAsync("/moderation")).Body!.TextContent, StringComparison.Ordinal);
        await IsHiddenFromAsync(bens);

        async Task IsHiddenFromAsync(params PlainBrowser[] others)
        {
            foreach (var other in others)
            {
                await other.GoAsync(path);
                Assert.Equal(HttpStatusCode.NotFound, other.Status);
                Assert.DoesNotContain(path, (await other.GoAsync("/messages")).Body!.InnerHtml, StringComparison.Ordinal);
            }
        }
    }

    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL", Traits = ["Run", "all"])]
    public async Task A_smaller_audience_applies_to_all_topics_and_files_and_ends_open_streams_on_every_node(string engine)
    {
        await using var place = await Place.CreateAsync(StageOn.Of(engine, ring, mysql), "members");
        await place.FillAsync();
        var member = place.Outsider;
        Assert.Equal(HttpStatusCode.OK, (await member.GetAsync($"/t/{place.Topic}")).Status);
        Assert.Equal(HttpStatusCode.OK, (await member.GetAsync(place.File)).Status);
        using var topic = await LiveTests.Listener.OpenAsync(member.Node, $"/t/{place.Topic}/live", session: member.Session);
        using var list = await LiveTests.Listener.OpenAsync(member.Node, "/live", session: member.Session);
        using var guests = await LiveTests.Listener.OpenAsync(member.Node, "/live");
        foreach (var stream in new[] { topic, list, guests })
            await stream.NextAsync("ping");
        var seen = await place.ReplyAsync("everybody here can read this");
        while (!(await topic.NextAsync("post")).Data.Contains($"{seen}", StringComparison.Ordinal)) { }
        while (!(await list.NextAsync("topic")).Data.Contains($"t-{place.Topic}", StringComparison.Ordinal)) { }

        await place.ChangeChannelAsync(new { audience = "moderators" });
        await place.ReplyAsync("a secret");
        var marker = await place.Stage.TopicAsync("A public topic");
        for (var next = await topic.NextAsync(); next.EventType != "reload"; next = await topic.NextAsync())
            Assert.DoesNotContain("a secret", next.Data, StringComparison.Ordinal);
        foreach (var stream in new[] { list, guests })
        {
            for (var next = ""; !next.Contains($"t-{marker}", StringComparison.Ordinal); next = (await stream.NextAsync("topic")).Data)
                Assert.DoesNotContain($"{place.Topic}", next, StringComparison.Ordinal);
        }
        foreach (var path in new[] { $"/t/{place.Topic}", $"/t/{place.Topic}/live", $"/p/{place.Post}", $"/c/{place.Slug}", place.File })
            Assert.Equal((path, HttpStatusCode.NotFound), (path, (await member.GetAsync(path)).Status));

        // A move to a public channel makes the topic public, and its files too.
        await place.ChangeTopicAsync(new { channel = "general", allowMoreReaders = true });
        await Wait.UntilAsync(
            async () => (await member.GetAsync(place.File)).Status == HttpStatusCode.OK,
            "the file is public on the other node"
        );
        // A member can write a topic in a public channel that guests cannot read.
        using var writer = place.Stage.A.Client(member.Token);
        var among = await (
            await writer.PostAsJsonAsync(
                "/api/v1/channels/general/topics",
                new
                {
                    title = "Among us",
                    body = "text",
                    audience = "members",
                }
            )
        ).Content.ReadFromJsonAsync<JsonElement>();
        using var guest = new Reader(member.Node, null, null);
        var address = $"/t/{among.GetProperty("id").GetGuid()}";
        Assert.Equal(
            (HttpStatusCode.OK, HttpStatusCode.NotFound),
            ((await member.GetAsync(address)).Status, (await guest.GetAsync(address)).Status)
        );
        await place.ChangeTopicAsync(new { audience = "moderators" });
        await Wait.UntilAsync(
            async () => (await member.GetAsync($"/t/{place.Topic}")).Status == HttpStatusCode.NotFound,
            "the topic is private on the other node"
        );
    }

    [Theory]
    [InlineData("everybody", "moderators")]
    [InlineData("moderators", "everybody", Traits = ["Run", "all"])]
    [InlineData("people", "everybody", Traits = ["Run", "all"])]
    public async Task Moved_posts_get_more_readers_only_if_the_moderator_allows_it(string ofChannel, string ofTopic)
    {
        await using var place = await Place.CreateAsync(ring, ofChannel);
        await place.FillAsync();
        await place.ChangeTopicAsync(new { audience = ofTopic });
        using var moderator = await place.AdministratorAsync();
        Assert.Contains("Allow more readers", (await moderator.GetAsync($"/t/{place.Topic}/move")).Text, StringComparison.Ordinal);
        var split = await place.MoveAsync(place.Topic, new { title = "Split", channel = "general" });
        Assert.Equal(HttpStatusCode.NotFound, (await place.Outsider.GetAsync($"/t/{split}")).Status);

        using var admin = ring.Admin(ring.A);
        var to = await ring.TopicAsync("A public topic");
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            (await admin.PostAsJsonAsync($"/api/v1/topics/{split}/move", new { to })).StatusCode
        );
        await place.MoveAsync(split, new { to, allowMoreReaders = true });
        Assert.Contains(place.Word, (await place.Outsider.GetAsync($"/t/{to}")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_export_of_own_data_has_no_title_that_a_moderator_wrote()
    {
        await using var place = await Place.CreateAsync(ring, "everybody");
        await place.LetOutsiderWriteAsync();
        await place.MoveAsync(place.Topic, new { title = place.Word, channel = "general" });
        var (_, export) = await place.Outsider.GetAsync("/api/v1/account/export");
        Assert.Contains("My topic", export, StringComparison.Ordinal);
        Assert.DoesNotContain(place.Word, export, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL", Traits = ["Run", "all"])]
    public async Task An_author_is_told_why_a_topic_became_private_and_nothing_afterwards(string engine)
    {
        await using var place = await Place.CreateAsync(StageOn.Of(engine, ring, mysql), "everybody");
        await place.LetOutsiderWriteAsync();
        await place.ChangeTopicAsync(new { audience = "moderators", reason = "personal data" });
        await place.ChangeTopicAsync(
            new
            {
                title = place.Word,
                channel = "general",
                reason = place.Word,
            }
        );
        var (node, cancel) = (place.Stage.B, TestContext.Current.CancellationToken);
        var account = (await node.Service<AccountReader>().FindAsync(place.Outsider.Account, cancel))!;
        var told = Assert.Single((await node.Service<DigestComposer>().OfAsync(account, DigestFrequency.Daily, null, cancel))!.Items);
        Assert.Equal("administrator changed who can see your topic to “Moderators and administrators”: personal data", told.What);
        Assert.DoesNotContain(place.Word, (await place.Outsider.GetAsync("/api/v1/notifications")).Text, StringComparison.Ordinal);
        Assert.Equal(1, await node.Service<NotificationReader>().CountAsync(Identity.Of(account, "test", DateTimeOffset.UtcNow), cancel));
    }

    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL", Traits = ["Run", "all"])]
    public async Task A_file_becomes_private_when_its_last_public_post_is_moved_to_a_private_topic(string engine)
    {
        await using var place = await Place.CreateAsync(StageOn.Of(engine, ring, mysql), "moderators");
        await place.FillAsync();
        await place.ChangeTopicAsync(new { channel = "general", allowMoreReaders = true });
        var again = await place.UseFileAgainAsync();
        using var member = new Reader(place.Stage.A, null, place.Outsider.Token);
        var file = $"/api/v1/files/{place.File.Split('/')[2]}";
        var to = await place.MoveAsync(
            place.Topic,
            new
            {
                posts = new[] { again },
                title = "For staff",
                channel = place.Slug,
            }
        );
        Assert.Equal(HttpStatusCode.OK, (await member.GetAsync(file)).Status);
        await place.MoveAsync(place.Topic, new { posts = new[] { place.Post }, to });
        Assert.Equal(HttpStatusCode.NotFound, (await member.GetAsync(file)).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await member.GetAsync(place.File)).Status);
    }

    [Theory]
    [InlineData(true, "deleted the channel of your topic: finished")]
    [InlineData(false, "made the channel of your topic private: finished", Traits = ["Run", "all"])]
    public async Task Authors_are_told_once_why_their_channel_is_gone(bool deleted, string expected)
    {
        await using var place = await Place.CreateAsync(ring, "everybody");
        await place.LetOutsiderWriteAsync();
        await place.LetOutsiderWriteAsync();
        await place.ChangeChannelAsync(
            new
            {
                deleted,
                audience = "moderators",
                reason = "finished",
            }
        );
        using var author = ring.B.Client(place.Outsider.Token);
        var told = (await author.GetFromJsonAsync<JsonElement>("/api/v1/notifications")).GetProperty("items").EnumerateArray();
        Assert.Equal($"administrator {expected}", Assert.Single(told).GetProperty("text").GetString());
    }

    [Fact]
    public async Task People_are_added_to_a_channel_and_removed_from_it_one_by_one()
    {
        await using var place = await Place.CreateAsync(ring, "people");
        using var admin = new PlainBrowser(ring.A.Url);
        await admin.SignInAsync("administrator", ring.Token);
        Assert.Equal(2, (await admin.GoAsync($"/c/{place.Slug}/new")).QuerySelectorAll("#audience option").Length);
        var names = (await admin.GoAsync($"/c/{place.Slug}/settings")).QuerySelector("#named-people")!.GetAttribute("value");
        await admin.SendAsync("#readers", ("Audience", "everybody"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, admin.Status);
        await admin.SendAsync("#readers", ("Audience", "people"), ("People", $"{names}, {place.Outsider.Account}"));
        await admin.SendAsync("#more-readers", ("AllowMoreReaders", "true"));
        await place.LetOutsiderWriteAsync();
        var topic = $"/t/{place.Topic}";
        Assert.Equal(HttpStatusCode.OK, (await place.Insider.GetAsync(topic)).Status);

        // The other side of a partition knows only the first person, and removes them.
        var (property, value) = Assert.Single(NamedPeople.Changes([place.Insider.Account], []));
        await ring
            .A.Service<WriteBatcher>()
            .WriteAsync(new(next => [new NewDecision(next(), place.Channel, property, value, place.Insider.Account, "")]));
        Assert.Equal(HttpStatusCode.NotFound, (await place.Insider.GetAsync(topic)).Status);
        Assert.Equal(HttpStatusCode.OK, (await place.Outsider.GetAsync(topic)).Status);

        await place.ChangeChannelAsync(new { deleted = true });
        Assert.Equal(HttpStatusCode.NotFound, (await place.Outsider.GetAsync(topic)).Status);
        Assert.Null((await admin.GoAsync($"{topic}/move")).QuerySelector($"option[value='{place.Channel}']"));
        await place.ChangeChannelAsync(new { deleted = false, allowMoreReaders = true });
        Assert.Equal(HttpStatusCode.OK, (await place.Outsider.GetAsync(topic)).Status);
        await place.ChangeChannelAsync(new { people = new[] { names }, allowMoreReaders = true });
        Assert.Equal(HttpStatusCode.NotFound, (await place.Outsider.GetAsync(topic)).Status);
    }

    /// <summary>All GET endpoints with each private id in their place.</summary>
    private static List<(string Pattern, string Path)> Paths(BoardNode node, Place place)
    {
        var patterns = node
            .App.Services.GetServices<EndpointDataSource>()
            .SelectMany(s => s.Endpoints)
            .OfType<RouteEndpoint>()
            .Where(e => e.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods is null or { Count: 0 } or ["GET", ..])
            .Select(e => "/" + e.RoutePattern.RawText!.TrimStart('/'))
            .Distinct()
            .ToList();
        Assert.True(patterns.Count > 80, $"only {patterns.Count} endpoints");
        Assert.Equal(
            Streams.Order(),
            patterns.Where(p => p.EndsWith("live", StringComparison.Ordinal) && !p.StartsWith("/health")).Order()
        );
        // Only one export of the whole board can run at a time, so another test reads it without this endpoint.
        return [.. patterns.Except([.. Streams, "/api/v1/export"]).SelectMany(p => Filled(p).Select(path => (p, path)))];

        IEnumerable<string> Filled(string pattern) =>
            Parameter().Match(pattern) is not { Success: true } found
                ? [pattern]
                : place.ValuesOf(found.Groups[1].Value).SelectMany(v => Filled(Parameter().Replace(pattern, v, 1)));
    }

    [GeneratedRegex(@"\{\*?(\w+)[^}]*\}")]
    private static partial Regex Parameter();

    /// <summary>Somebody who reads pages with a session and the API with a token; a guest without both.</summary>
    private sealed record Reader(BoardNode Node, string? Session, string? Token, Guid Account = default) : IDisposable
    {
        private readonly HttpClient _http = Node.Client();

        public async Task<(HttpStatusCode Status, string Text)> GetAsync(string path)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, path);
            if (path.StartsWith("/api/", StringComparison.Ordinal))
                request.Headers.Authorization = Token is null ? null : new("Bearer", Token);
            else if (Session is not null)
                request.Headers.Add("Cookie", $"connect={Session}");
            using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            Assert.False(answer.Content.Headers.ContentType?.MediaType == "text/event-stream" && answer.IsSuccessStatusCode, path);
            return (answer.StatusCode, $"{answer.Headers}\n{await answer.Content.ReadAsStringAsync()}");
        }

        public override string ToString() => Session is null ? "a guest" : "another member";

        public void Dispose() => _http.Dispose();
    }

    /// <summary>A channel with a topic, posts and a file that contain a unique word.</summary>
    private sealed class Place : IAsyncDisposable
    {
        private HttpClient _admin = null!;

        /// <summary>Another reader of the place, on the first board.</summary>
        private HttpClient _friend = null!;
        private HttpClient _writer = null!;
        private string _outsider = "";
        private string _insider = "";

        public required StageOn Stage { get; init; }

        public required bool IsConversation { get; init; }

        public string Word { get; } = $"zq{PageTests.Unique().Replace('0', 'g').Replace('1', 'h')}";

        public string Slug => $"c-{Word}";

        public Guid Channel { get; private set; }

        public Guid Topic { get; private set; }

        public Guid Post { get; private set; }

        public Guid Reply { get; private set; }

        public Guid Report { get; private set; }

        /// <summary>The address of a file in the first post.</summary>
        public string File { get; private set; } = "";

        /// <summary>A reader on the first board: a moderator, a named person, or a participant of the conversation.</summary>
        public Reader Insider { get; private set; } = null!;

        /// <summary>A member on the second board. The posts mention them.</summary>
        public Reader Outsider { get; private set; } = null!;

        public IReadOnlyList<string> Secrets => [Word, .. PrivateIds.SelectMany(id => new[] { id.ToString(), id.ToString("N") })];

        /// <summary>Addresses with parameters. The first ones find the reply for the audience.</summary>
        public IReadOnlyList<string> Searches =>
            [
                $"/search?q={Word}{In}&order=newest",
                $"/api/v1/search?q={Word}{In}",
                $"/api/v1/search?q={Word}&channel={(IsConversation ? "messages" : Slug)}",
                $"/search?q={Word}{In}",
                $"/api/v1/search?q={Word}{In}&order=best",
                $"/search?q={Word}",
                "/search?q=in:messages",
                $"/search?q=in:{Slug}",
                $"/search?q={Word[..4]}*",
                $"/search?topic={Topic}&q=reply",
                $"/search?author={Uri.EscapeDataString(_insider)}&since=2020",
                $"/api/v1/search?author={Uri.EscapeDataString(_insider)}&since=2020&limit=1",
                $"/u/{Insider.Account}?handler=card",
                "/unread?handler=next",
                $"/unread?handler=next&topic={Topic}&upTo={Reply}",
                "/api/v1/topics?limit=200",
                "/api/v1/channels/general/topics?limit=200",
                "/c/general?sort=new",
            ];

        private string Friend => $"{_insider} 2";

        /// <summary>The filter of a search for conversations, which other searches do not find.</summary>
        private string In => IsConversation ? "+in:messages" : "";

        private IReadOnlyList<Guid> PrivateIds => [Channel, Topic, Post, Reply, Report, Guid.Parse(File.Split('/')[2])];

        public static async Task<Place> CreateAsync(StageOn stage, string audience)
        {
            var place = new Place { Stage = stage, IsConversation = audience == Conversation };
            place._admin = stage.Admin(stage.A);
            (place._insider, place._outsider) = ($"In {PageTests.Unique()}", $"Out {PageTests.Unique()}");
            place.Insider = await ReaderAsync(stage, stage.A, place._insider);
            place.Outsider = await ReaderAsync(stage, stage.B, place._outsider);
            place._writer = stage.A.Client(place.Insider.Token);
            if (place.IsConversation)
            {
                place._friend = stage.A.Client(await stage.MemberAsync(place.Friend, unlimited: true));
                place.Channel = Guid.CreateVersion7(); // it has none
                return place;
            }
            place._friend = stage.Admin(stage.A);
            string[] people = audience == "people" ? [place._insider] : [];
            if (people.Length == 0)
                await JsonAsync(place._admin.PutAsJsonAsync($"/api/v1/accounts/{place.Insider.Account}/role", new { role = "moderator" }));
            place.Channel = await IdAsync(
                people.Length == 0 ? place._writer : place._admin,
                "channels",
                new
                {
                    slug = place.Slug,
                    title = $"About {place.Word}",
                    audience,
                    people,
                }
            );
            return place;
        }

        /// <summary>Creates content of every kind, and waits until the search finds it.</summary>
        public async Task FillAsync()
        {
            using var text = new ByteArrayContent(Encoding.UTF8.GetBytes($"The file says {Word}."));
            var file = await JsonAsync(_writer.PostAsync($"/api/v1/files?name={Word}.txt", text));
            File = file.GetProperty("address").GetString()!;
            var made = await JsonAsync(
                _writer.PostAsJsonAsync(
                    IsConversation ? "/api/v1/conversations" : $"/api/v1/channels/{Slug}/topics",
                    new Dictionary<string, object>
                    {
                        ["title"] = $"{Word} title",
                        ["body"] = $"{Word} for @\"{_outsider}\": {file.GetProperty("markdown").GetString()}",
                        ["to"] = new[] { Friend },
                    }
                        .Where(f => IsConversation || f.Key != "to")
                        .ToDictionary()
                )
            );
            (Topic, Post) = (made.GetProperty("id").GetGuid(), made.GetProperty("postId").GetGuid());
            Reply = await IdAsync(
                _friend,
                $"topics/{Topic}/posts",
                new { body = $"{Word} reply to @\"{_insider}\" and @\"{_outsider}\"", inReplyTo = Post }
            );
            await JsonAsync(_writer.PutAsJsonAsync($"/api/v1/posts/{Post}/reactions/like", new { }));
            await JsonAsync(
                _friend.PutAsJsonAsync($"/api/v1/posts/{Reply}", new { body = $"{Word} reply, edited", reason = $"{Word} reason" })
            );
            // A report would open a conversation to moderators.
            Report = IsConversation
                ? Guid.CreateVersion7()
                : await IdAsync(_writer, $"posts/{Reply}/reports", new { reason = $"{Word} is reported" });
            if (!IsConversation)
                await ChangeTopicAsync(new { pinned = true, reason = $"{Word} is important" });
            foreach (var node in new[] { Stage.A, Stage.B })
            {
                using var reader = node.Client(Insider.Token);
                await Wait.UntilAsync(
                    async () =>
                        (await reader.GetStringAsync($"/api/v1/search?q={Word}{In}")).Contains($"{Reply}", StringComparison.Ordinal),
                    "the search finds it"
                );
            }
        }

        /// <summary>An administrator on the second board.</summary>
        public async Task<Reader> AdministratorAsync()
        {
            using var browser = new PlainBrowser(Stage.B.Url);
            await browser.SignInAsync("administrator", Stage.Token);
            return new(Stage.B, browser.Cookie("connect"), Stage.Token);
        }

        /// <returns>The topic that has the posts now.</returns>
        public async Task<Guid> MoveAsync(Guid from, object how) =>
            (await JsonAsync(_admin.PostAsJsonAsync($"/api/v1/topics/{from}/move", how))).GetProperty("topic").GetGuid();

        /// <summary>Instead of <see cref="FillAsync"/>: the topic is one by the other member.</summary>
        public async Task LetOutsiderWriteAsync()
        {
            using var member = Stage.A.Client(Outsider.Token);
            Topic = await IdAsync(member, $"channels/{Slug}/topics", new { title = "My topic", body = "text" });
        }

        public Task<Guid> UseFileAgainAsync() => IdAsync(_writer, $"topics/{Topic}/posts", new { body = $"[again]({File})" });

        public Task<Guid> ReplyAsync(string body) => IdAsync(_admin, $"topics/{Topic}/posts", new { body });

        public async Task ChangeChannelAsync(object changes) =>
            await JsonAsync(_admin.PatchAsJsonAsync($"/api/v1/channels/{Slug}", changes));

        public async Task ChangeTopicAsync(object changes) => await JsonAsync(_admin.PatchAsJsonAsync($"/api/v1/topics/{Topic}", changes));

        /// <summary>The values for a parameter of a route.</summary>
        public IEnumerable<string> ValuesOf(string parameter) =>
            parameter switch
            {
                "id" or "topic" => [.. PrivateIds.Select(id => $"{id}"), $"{Insider.Account}"],
                "slug" => [Slug, "general"],
                "name" => [File.Split('/')[^1]],
                "month" => [$"{DateTime.UtcNow:yyyy-MM}"],
                "documentName" => ["v1"],
                "code" => ["404"],
                "site" => ["nowhere"],
                "tag" => ["en"],
                "preview" => [$"{Guid.Empty}"], // private places get none (PreviewTests)
                "size" => ["192"],
                "scheme" => ["dark"],
                "words" => ["another-title"],
                "verb" => ["checksum"],
                "part" => ["runbook"],
                "node" => ["n1"],
                "key" or "ride" or "collection" => ["nothing"], // GalleryTests, RideTests and DocumentTests have private ones
                _ => throw new InvalidOperationException($"Add a value for the route parameter '{parameter}'."),
            };

        /// <summary>The same address for something that does not exist.</summary>
        public string ToNothing(string path)
        {
            foreach (var id in PrivateIds)
                path = path.Replace($"{id}", $"{Guid.CreateVersion7()}", StringComparison.Ordinal);
            return path.Replace(Slug, $"c-{PageTests.Unique()}", StringComparison.Ordinal);
        }

        public ValueTask DisposeAsync()
        {
            foreach (var each in new IDisposable[] { _admin, _writer, _friend, Insider, Outsider })
                each.Dispose();
            return ValueTask.CompletedTask;
        }

        private static async Task<Reader> ReaderAsync(StageOn stage, BoardNode node, string name)
        {
            using var browser = new PlainBrowser(node.Url);
            await browser.SignUpAsync(name);
            var token = await stage.MemberAsync(name, unlimited: true);
            var account = (await browser.GoAsync("/")).QuerySelector("a.me")!.GetAttribute("href")!.Split('/')[^1];
            return new(node, browser.Cookie("connect"), token, Guid.Parse(account));
        }

        private static async Task<Guid> IdAsync(HttpClient by, string path, object body) =>
            (await JsonAsync(by.PostAsJsonAsync($"/api/v1/{path}", body))).GetProperty("id").GetGuid();

        private static async Task<JsonElement> JsonAsync(Task<HttpResponseMessage> request)
        {
            using var answer = await request;
            var text = await answer.Content.ReadAsStringAsync();
            Assert.True(answer.IsSuccessStatusCode, $"{answer.RequestMessage!.RequestUri}: {text}");
            return JsonDocument.Parse(text).RootElement.Clone();
        }
    }
}
