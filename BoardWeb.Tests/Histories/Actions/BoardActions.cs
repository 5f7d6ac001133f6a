using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Settings, channels, imports, and rows that an operator inserts.</summary>
internal static class BoardActions
{
    [Action(2)]
    public static Task ChangeSettings(Scene s) => SaveSettings(s, needsApproval: false);

    public static async Task SaveSettings(Scene s, bool needsApproval)
    {
        s.Changes("/", "/rules", "/signup", "/feed", "/manifest.webmanifest");
        var number = s.Number(100);
        await s.SendAsync(
            s.Administrator,
            $"POST /settings",
            ("name", $"Board {number % 3}"),
            ("welcome", $"Welcome {number}"),
            ("rules", s.Chance() ? $"Rule {number}" : null),
            ("signUp", needsApproval ? "Approval" : "Everybody")
        );
        s.Model.NeedsApproval = needsApproval;
    }

    [Action(1)]
    public static Task CloseFirstSteps(Scene s) =>
        s.SendAsync(s.Touch(s.Administrator), s.Either($"POST /?handler=started", $"POST /Index?handler=started"));

    [Action(4)]
    public static Task CreateChannel(Scene s) => Create(s, null);

    public static async Task<Channel> Create(Scene s, string? kind, string? readers = null)
    {
        var (slug, word) = ($"channel-{s.Model.Subjects.Count}", s.Model.NewWord());
        var (audience, people, names) = ChooseReaders(s, readers);
        s.Changes("/channels", "/api/v1/channels", $"/c/{slug}");
        var call = s.Either($"POST /api/v1/channels", $"POST /new-channel");
        await s.SendAsync(s.Moderator(), call, ("slug", slug), ("title", word), ("audience", audience), ("people", names), ("kind", kind));
        var id = (await s.GetAsync(s.Administrator, "/api/v1/channels")).Find($"\"id\":\"([^\"]+)\",\"slug\":\"{slug}\"");
        var channel = s.Add(new Channel(id, slug, kind) { Audience = audience, People = people });
        s.Model.Allow(word, channel.IsOpenTo);
        s.Model.Expect(word, "/channels", p => channel.IsOpenTo(p) && !channel.IsDeleted);
        return channel;
    }

    [Action(1, Needs.TwoSides)]
    public static async Task TakeOneSlugTwice(Scene s)
    {
        var first = await Create(s, null);
        s.ChangeSides();
        await s.SendAsync(s.Administrator, $"POST /api/v1/channels", ("slug", first.Slug), ("title", "The later one"));
    }

    [Action(5)]
    public static async Task ChangeChannelAudience(Scene s)
    {
        var (channel, (audience, people, names)) = (WithTopic(s), ChooseReaders(s));
        await s.SendAsync(
            s.Administrator,
            $"PATCH /api/v1/channels/{channel.Slug}",
            ("audience", audience),
            ("people", names),
            ("allowMoreReaders", true)
        );
        (channel.Audience, channel.People) = (audience, people);
    }

    [Action(3)]
    public static Task DescribeChannel(Scene s)
    {
        var channel = WithTopic(s);
        var change = s.OneOf<(string, object?)>(
            ("description", $"About {s.Number(100)}"),
            ("place", s.Number(9)),
            channel.Slug == "general" ? ("title", $"General {s.Number(100)}") : ("archived", s.Chance())
        );
        return s.SendAsync(s.Administrator, $"PATCH /api/v1/channels/{channel.Slug}", change);
    }

    [Action(2, After = nameof(CreateChannel))]
    public static async Task DeleteOrRestoreChannel(Scene s)
    {
        var channel = s.Any<Channel>(c => c.Slug != "general");
        await s.SendAsync(s.Administrator, $"POST /c/{channel.Slug}/settings?handler=delete", ("allowMoreReaders", channel.IsDeleted));
        channel.IsDeleted = !channel.IsDeleted;
    }

    [Action(2)]
    public static Task Import(Scene s) => ImportTopic(s);

    [Action(1, Needs.TwoSides)]
    public static async Task ImportTwice(Scene s)
    {
        var lines = await ImportTopic(s);
        s.ChangeSides();
        await SendImport(s, lines);
    }

    [Action(2)]
    public static async Task ImportReply(Scene s)
    {
        var (topic, author) = (s.Any<Topic>(t => t.Channel is not null && !t.IsReviewed), s.Any<Person>());
        var (id, word) = (OldId(s, hours: 24), s.Model.NewWord());
        // An import can name any post, also one that is hidden from the readers of this topic.
        await SendImport(s, $$"""{{PostLine(id, topic, author, word)[..^1]}},"inReplyTo":"{{s.Any<Post>().Id}}"}""");
        PostActions.Added(s, id, topic, author, word);
    }

    [Action(1)]
    public static Task ImportAccount(Scene s)
    {
        s.Changes("/people", "/");
        return SendImport(s, $$"""{"type":"account","id":"{{OldId(s, hours: 72)}}","name":"Veteran"}""");
    }

    /// <summary>Later rows of the same origin have lower ids.</summary>
    [Action(4, Needs.Nothing)]
    public static async Task InsertStrayRow(Scene s)
    {
        var (post, who) = (s.Any<Post>(), s.Any<Person>());
        var (inPost, inTopic, by) = (Hex(post.Id), Hex(post.Topic.Id), Hex(who.Id));
        var word = s.Model.NewWord();
        var (table, values) = s.OneOf(
            ("reaction", $"{inPost}, {by}, 'wow', TRUE"),
            ("decision", $"{inTopic}, 'pinned', '1', {by}, ''"),
            ("attention", $"{by}, {inTopic}, 'follow'"),
            ("read_mark", $"{by}, {inTopic}, {inPost}"),
            ("post", $"{inTopic}, {Hex(s.Administrator.Id)}, NULL, '{BoardModel.CommonWord} {word}', NULL")
        );
        var id = await s.InsertStray(table, values);
        if (table == "post")
            PostActions.Added(s, $"{id}", post.Topic, s.Administrator, word);

        static string Hex(string id) => $"0x{Guid.Parse(id):N}";
    }

    private static async Task<string> ImportTopic(Scene s)
    {
        var (channel, author, title, word) = (s.Any<Channel>(), s.Any<Person>(), s.Model.NewWord(), s.Model.NewWord());
        var (topic, post) = (new Topic(OldId(s, hours: 49), author) { Channel = channel }, OldId(s, hours: 48));
        var lines = $$"""
            {"type":"topic","id":"{{topic.Id}}","channel":"{{channel.Id}}","author":"{{author.Id}}","title":"{{title}}"}
            {{PostLine(post, topic, author, word)}}
            """;
        await SendImport(s, lines);
        s.Model.AddTitle(s.Add(topic), title);
        PostActions.Added(s, post, topic, author, word);
        return lines;
    }

    private static string PostLine(string id, Topic topic, Person author, string word) =>
        $$"""{"type":"post","id":"{{id}}","topic":"{{topic.Id}}","author":"{{author.Id}}","body":"{{BoardModel.CommonWord}} {{word}}"}""";

    /// <summary>Pages show its age in days, which must not change during a history.</summary>
    private static string OldId(Scene s, int hours) =>
        $"{Guid.CreateVersion7(DateTimeOffset.UtcNow.AddHours(-hours).AddMinutes(-10 * s.Number(5)))}";

    private static Task<Answer> SendImport(Scene s, string lines) =>
        s.SendAsync(s.Administrator, $"POST /api/v1/import", ("lines", new StringContent(lines, null, "application/jsonl")));

    internal static Channel WithTopic(Scene s)
    {
        var channel = s.Any<Channel>();
        s.Touched.AddRange(s.All<Topic>(t => t.Channel == channel).Take(1));
        s.Touched.AddRange(s.All<Item>(item => item.Place == channel.Slug).Take(1));
        return channel;
    }

    private static (string Audience, Person[] People, string[]? Names) ChooseReaders(Scene s, string? wanted = null)
    {
        var audience = wanted ?? s.OneOf("everybody", "everybody", "members", "people", "moderators");
        return audience == "people" && s.User() is var who ? (audience, [who], [who.Name]) : (audience, [], null);
    }
}
