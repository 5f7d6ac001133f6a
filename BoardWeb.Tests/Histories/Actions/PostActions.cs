using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Topics, posts, conversations and files.</summary>
internal static class PostActions
{
    [Action(8)]
    public static Task OpenTopic(Scene s)
    {
        var channel = s.Any<Channel>(c => !c.IsDeleted);
        return Open(s, channel, s.Writer(channel.IsOpenTo), s.OneOf("everybody", "everybody", "members"));
    }

    public static async Task<Topic> Open(Scene s, Channel channel, Person who, string audience, object? drawing = null, bool held = false)
    {
        var (title, word) = (s.Model.NewWord(), s.Model.NewWord());
        FormattableString call = $"POST /api/v1/channels/{channel.Slug}/topics";
        if (drawing is null)
            call = s.Either(call, $"POST /c/{channel.Slug}/new", $"POST /new-topic?in={channel.Slug}");
        var body = Text(s, word, held ? ModeratorActions.ListedWord : "");
        s.Changes("/", "/api/v1/topics", "/feed");
        var answer = await s.SendAsync(who, call, ("title", title), ("body", body), ("audience", audience), ("drawing", drawing));
        return await Opened(
            s,
            new(answer.Id, who)
            {
                Channel = channel,
                Audience = audience,
                IsHeld = held,
                IsReviewed = held,
            },
            title,
            word
        );
    }

    [Action(16, Needs.Nothing)]
    public static Task Reply(Scene s)
    {
        var topic = s.Any<Topic>();
        return Write(s, topic, s.Writer(topic.IsOpenTo));
    }

    /// <summary>Only readers of the linked topic may find its title.</summary>
    [Action(4)]
    public static Task ReplyWithLinks(Scene s)
    {
        var (topic, linked) = (s.Any<Topic>(), s.Any<Post>());
        return Write(s, topic, s.Writer(topic.IsOpenTo), $"/t/{linked.Topic.Id} /p/{linked.Id}");
    }

    public static async Task<Post> Write(Scene s, Topic topic, Person who, string more = "")
    {
        var word = s.Model.NewWord();
        var to = s.Chance() ? s.All<Post>(p => p.Topic == topic && p.IsPublished).LastOrDefault() : null;
        var answer = await SendReply(s, who, topic, ("body", Text(s, word, more)), ("inReplyTo", to?.Id));
        return Added(s, answer.Id, topic, who, word);
    }

    [Action(2, Needs.TwoSides)]
    public static async Task SendReplyTwice(Scene s)
    {
        var (topic, word) = (s.Any<Topic>(), s.Model.NewWord());
        var (who, body) = (s.Writer(topic.IsOpenTo), Text(s, word));
        Added(s, (await Send()).Id, topic, who, word);
        s.ChangeSides();
        await Send();

        Task<Answer> Send() => SendReply(s, who, topic, ("body", body), ("Idempotency-Key", word));
    }

    [Action(2, Needs.TwoSides)]
    public static async Task SendTopicTwice(Scene s)
    {
        var (channel, title, word) = (s.Any<Channel>(c => c.Slug == "general"), s.Model.NewWord(), s.Model.NewWord());
        var (who, body) = (s.Writer(channel.IsOpenTo), Text(s, word));
        await Opened(s, new((await Send()).Id, who) { Channel = channel }, title, word);
        s.ChangeSides();
        await Send();

        Task<Answer> Send() =>
            s.SendAsync(who, $"POST /api/v1/channels/{channel.Slug}/topics", ("title", title), ("body", body), ("Idempotency-Key", word));
    }

    [Action(8)]
    public static Task Edit(Scene s)
    {
        var post = s.Any<Post>(p => p.IsPublished);
        return EditAs(s, post, AuthorOrModerator(s, post));
    }

    public static async Task EditAs(Scene s, Post post, Person who)
    {
        var word = s.Model.NewWord();
        await s.SendAsync(who, s.Either($"PUT /api/v1/posts/{post.Id}", $"POST /p/{post.Id}?handler=edit"), ("body", Text(s, word)));
        post.Versions.ForEach(version => version.IsHidden |= who != post.Author);
        s.Model.AddVersion(post, (await s.GetAsync(who, $"/api/v1/posts/{post.Id}"))["version"], word);
    }

    [Action(3, After = nameof(Edit))]
    public static async Task HideVersion(Scene s)
    {
        var post = s.Any<Post>(p => p is { Versions.Count: > 1, IsErased: false, FormerTopics: [] });
        var version = post.Versions[^2];
        var call = s.Either($"PUT /api/v1/posts/{post.Id}/versions/{version.Id}", $"POST /p/{post.Id}?handler=version&hide={version.Id}");
        await s.SendAsync(AuthorOrModerator(s, post), call, ("hidden", true));
        version.IsHidden = true;
    }

    [Action(5)]
    public static async Task Delete(Scene s)
    {
        var post = s.Any<Post>(p => !p.IsDeleted && !p.IsErased);
        await s.SendAsync(AuthorOrModerator(s, post), s.Either($"DELETE /api/v1/posts/{post.Id}", $"POST /p/{post.Id}?handler=delete"));
        post.IsDeleted = true;
    }

    [Action(4, After = nameof(Delete))]
    public static async Task Restore(Scene s)
    {
        var post = s.Any<Post>(p => p.IsDeleted && !p.IsErased);
        var call = s.Either($"POST /api/v1/posts/{post.Id}/restore?allowMoreReaders=true", $"POST /p/{post.Id}?handler=restore");
        await s.SendAsync(AuthorOrModerator(s, post), call);
        post.IsDeleted = false;
    }

    [Action(4)]
    public static async Task StartConversation(Scene s)
    {
        var (who, title, word) = (s.Writer(), s.Model.NewWord(), s.Model.NewWord());
        var to = s.Any<Person>(p => p != who);
        s.Changes("/messages", "/api/v1/conversations");
        var call = s.Either($"POST /api/v1/conversations", $"POST /new-message");
        var answer = await s.SendAsync(who, call, ("to", new[] { to.Name }), ("title", title), ("body", Text(s, word)));
        await Opened(s, new(answer.Id, who) { Participants = { who, to } }, title, word);
    }

    [Action(3, After = nameof(StartConversation))]
    public static async Task AddParticipant(Scene s)
    {
        var (topic, added) = (s.Any<Topic>(t => t.Channel is null), s.Any<Person>());
        s.Changes("/messages", "/api/v1/conversations");
        var call = s.Either($"POST /api/v1/conversations/{topic.Id}/people", $"POST /t/{topic.Id}/{""}?handler=add");
        await s.SendAsync(s.Writer(topic.Participants.Contains), call, ("to", new[] { added.Name }));
        // Somebody who has left is only asked back.
        if (!AttentionActions.HasLeft(s, topic, added))
            topic.Participants.Add(added);
    }

    [Action(3, After = nameof(StartConversation))]
    public static async Task LeaveConversation(Scene s)
    {
        var topic = s.Any<Topic>(t => t.Channel is null);
        var who = s.Writer(topic.Participants.Contains);
        s.Changes("/messages", "/api/v1/conversations");
        await s.SendAsync(who, s.Either($"DELETE /api/v1/conversations/{topic.Id}/people", $"POST /t/{topic.Id}/{""}?handler=leave"));
        topic.Participants.Remove(who);
        s.Add(new Item("left", topic.Id, who, $"/messages/{topic.Id}/rejoin"));
    }

    [Action(4)]
    public static async Task PostFile(Scene s)
    {
        var (topic, word) = (s.Any<Topic>(), s.Model.NewWord());
        var who = s.Writer(topic.IsOpenTo);
        var call = s.Either($"POST /api/v1/files?name=a.txt", $"POST /write/file?name=a.txt");
        var id = (await s.SendAsync(who, call, ("file", new StringContent($"A file with {word}")))).Find(@"/f/([\w-]{36})");
        var address = $"/f/{id}/a.txt";
        var post = await Write(s, topic, who, $"[a.txt]({address})");
        var file = s.Add(new Item("file", id, who, address, $"/f/{id}", $"/t/{topic.Id}", "/files") { Place = topic.Id });
        s.Model.Allow(word, p => !post.IsErased && (IsShown(p) || p == who || Moderates(p)));
        s.Model.Expect(word, address, IsShown);

        bool Moderates(Person p) => p.Moderates ? post.Topic.IsOpenTo(p) : post.Topic.IsModeratedBy(p) && post.Shows(post.Versions[0], p);

        bool IsShown(Person p) => !file.IsRemoved && post.Shows(post.Versions[0], p) && !post.Topic.IsHeld;
    }

    [Action(2, After = nameof(PostFile))]
    public static async Task DeleteFile(Scene s)
    {
        var file = s.AnyItem("file");
        await s.SendAsync(s.Moderator(), s.Either($"DELETE /api/v1/files/{file.Id}", $"POST /f/{file.Id}?handler=delete"));
        file.IsRemoved = true;
    }

    [Action(3, After = nameof(DeleteFile))]
    public static async Task RestoreFile(Scene s)
    {
        var file = s.Any<Item>(item => item is { Kind: "file", IsRemoved: true });
        await s.SendAsync(
            s.Moderator(),
            s.Either($"POST /api/v1/files/{file.Id}/restore?allowMoreReaders=true", $"POST /f/{file.Id}?handler=restore")
        );
        file.IsRemoved = false;
    }

    public static Post Added(Scene s, string id, Topic topic, Person author, string word)
    {
        var post = s.Add(new Post(id, topic, author));
        topic.KnownTitles.UnionWith(topic.Titles.Select(title => (author, title)));
        s.Model.AddVersion(post, id, word);
        return post;
    }

    /// <summary>Sometimes it mentions somebody.</summary>
    public static string Text(Scene s, string word, string more = "") =>
        $"{BoardModel.CommonWord} {word} {(s.Chance(35) ? $"@{s.Any<Person>().Name}" : "")} {more}".TrimEnd();

    internal static async Task<Topic> Opened(Scene s, Topic topic, string title, string word)
    {
        s.Model.AddTitle(s.Add(topic), title);
        var posts = await s.GetAsync(topic.Author, $"/api/v1/topics/{topic.Id}/posts");
        Added(s, posts.Find("\"id\":\"([^\"]+)"), topic, topic.Author, word);
        return topic;
    }

    /// <summary>A moderator's reply is a note while the board knows the topic as merged. The model cannot tell when that is.</summary>
    private static Task<Answer> SendReply(Scene s, Person who, Topic topic, params (string Name, object? Value)[] fields) =>
        topic.IsMerged && who.Moderates
            ? throw new NotPossibleException("the topic was merged")
            : s.SendAsync(who, $"POST /api/v1/topics/{topic.Id}/posts", fields);

    private static Person AuthorOrModerator(Scene s, Post post) =>
        s.Writer(p => (p == post.Author || p.Moderates) && post.Topic.IsOpenTo(p));
}
