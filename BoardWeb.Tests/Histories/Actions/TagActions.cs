using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Tags and accepted answers. Each name of a tag is a word of the model. So are the texts that answers repeat.</summary>
internal static class TagActions
{
    [Action(3)]
    public static async Task OpenTaggedTopic(Scene s)
    {
        var channel = s.Any<Channel>(c => c.Slug == "general");
        var (who, title, word, tag) = (s.Writer(channel.IsOpenTo), s.Model.NewWord(), s.Model.NewWord(), NewName(s));
        var call = s.Either($"POST /api/v1/channels/{channel.Slug}/topics", $"POST /c/{channel.Slug}/new");
        var answer = await s.SendAsync(who, call, ("title", title), ("body", PostActions.Text(s, word)), ("tags", new[] { tag }));
        Given(s, await PostActions.Opened(s, new(answer.Id, who) { Channel = channel }, title, word), tag);
    }

    [Action(6)]
    public static async Task GiveTag(Scene s)
    {
        var topic = s.Any<Topic>(t => t.Channel is not null);
        // What a former name stands for depends on who types it.
        var used = s.All<Tagging>(t => !s.All<Renaming>().Exists(r => r.From == t.Word)).ConvertAll(t => t.Word);
        var tag = used.Count > 0 && s.Chance() ? s.OneOf<string>(used) : NewName(s);
        var present = NamesOf(s, topic);
        await SetAsync(s, topic, [.. present, tag]);
        if (!present.Contains(tag))
            Given(s, topic, tag);
    }

    [Action(2, After = nameof(GiveTag))]
    public static async Task TakeTagOff(Scene s)
    {
        var (tag, name) = AnyTag(s);
        await SetAsync(s, tag.Topic, [.. NamesOf(s, tag.Topic).Except([name])]);
        s.All<Tagging>(t => t.Topic == tag.Topic && NameOf(s, t) == name).ForEach(t => t.IsOff = true);
    }

    [Action(4, After = nameof(GiveTag))]
    public static Task RenameTag(Scene s)
    {
        var name = AnyTag(s).Name;
        var other = s.Chance() ? AnyTag(s).Name : name;
        return RenameAsync(s, name, other == name ? NewName(s) : other);
    }

    [Action(2, Needs.TwoSides)]
    public static async Task RenameTagsInACircle(Scene s)
    {
        var one = AnyTag(s).Name;
        var other = NameOf(s, s.Any<Tagging>(t => NameOf(s, t) is { } name && name != one))!;
        await RenameAsync(s, one, other);
        s.ChangeSides();
        await RenameAsync(s, other, one);
    }

    [Action(2, After = nameof(GiveTag))]
    public static async Task RemoveTag(Scene s)
    {
        var name = AnyTag(s).Name;
        var (by, call) = (s.Moderator(), s.Either($"DELETE /api/v1/tags/{name}", $"POST /tag/{name}?handler=remove"));
        await s.SendAsync(by, call, ("confirmed", call.Format.StartsWith("POST", StringComparison.Ordinal) ? true : null));
        s.Add(new Renaming(name, null));
    }

    [Action(3, After = nameof(RenameTag))]
    public static async Task UndoTagChange(Scene s)
    {
        var (change, who) = (s.Touch(s.OneOf<Renaming>([.. s.All<Renaming>(r => !r.IsUndone).TakeLast(1)])), s.Moderator());
        var id = (await s.GetAsync(who, "/api/v1/tag-changes")).Find("\"id\":\"([^\"]+)");
        await s.SendAsync(who, s.Either($"DELETE /api/v1/tag-changes/{id}?allowMoreReaders=true", $"POST /tags?handler=undo&change={id}"));
        change.IsUndone = true;
    }

    [Action(4, Needs.Nothing, After = nameof(GiveTag))]
    public static Task FollowTag(Scene s)
    {
        var (tag, name) = AnyTag(s);
        s.Changes("/api/v1/notifications", "/notifications");
        var call = s.Either(
            $"PUT /api/v1/tags/{name}/follow",
            $"POST /tag/{name}?handler=follow&follows=true",
            $"DELETE /api/v1/tags/{name}/follow"
        );
        return s.SendAsync(s.Writer(tag.Topic.IsOpenTo), call);
    }

    [Action(5, Needs.Nothing, After = nameof(PostActions.Reply))]
    public static async Task AcceptAnswer(Scene s)
    {
        var post = s.Any<Post>(p => p is { IsPublished: true, Topic.Channel: not null } && s.All<Post>(q => q.Topic == p.Topic)[0] != p);
        s.Changes("/api/v1/notifications", $"/api/v1/topics/{post.Topic.Id}");
        var call = s.Either($"PUT /api/v1/topics/{post.Topic.Id}/answer", $"POST /p/{post.Id}/answer?handler=accept");
        await s.SendAsync(AuthorOrModerator(s, post.Topic), call, ("post", post.Id));
        s.Add(new Item("answer", post.Id, post.Author, [.. post.Addresses]) { Place = post.Topic.Id });
    }

    [Action(2, Needs.Nothing, After = nameof(AcceptAnswer))]
    public static Task TakeAnswerBack(Scene s)
    {
        var answer = s.AnyItem("answer");
        var call = s.Either($"DELETE /api/v1/topics/{answer.Place}/answer", $"POST /p/{answer.Id}/answer?handler=remove");
        return s.SendAsync(AuthorOrModerator(s, s.Any<Topic>(t => t.Id == answer.Place)), call);
    }

    private static Person AuthorOrModerator(Scene s, Topic topic) => s.Writer(p => (p == topic.Author || p.Moderates) && topic.IsOpenTo(p));

    private static Task<Answer> SetAsync(Scene s, Topic topic, string[] names) =>
        s.SendAsync(AuthorOrModerator(s, topic), $"PUT /api/v1/topics/{topic.Id}/tags", ("tags", names));

    private static async Task RenameAsync(Scene s, string from, string to)
    {
        var call = s.Either($"PATCH /api/v1/tags/{from}", $"POST /tag/{from}?handler=rename&to={to}");
        await s.SendAsync(s.Moderator(), call, ("name", to));
        s.Add(new Renaming(from, to));
    }

    /// <summary>Moderators read all names in the log. Others read only the present names on topics that are open to them.</summary>
    private static string NewName(Scene s)
    {
        var word = s.Model.NewWord();
        s.Model.Allow(word, p => p.Moderates || s.All<Tagging>(t => t.Topic.IsOpenTo(p) && NameOf(s, t) == word).Count > 0);
        return word;
    }

    private static void Given(Scene s, Topic topic, string word)
    {
        var tag = s.Add(new Tagging(topic, word));
        // Tags are erased with the title of a closed account's topic.
        var title = topic.Titles.Count;
        s.Model.Expect(word, $"/t/{topic.Id}", p => topic.IsOpenTo(p) && NameOf(s, tag) == word && topic.Titles.Count == title && Lasts());

        bool Lasts() => s.All<Post>(post => post.Topic == topic).Exists(post => !post.IsErased);
    }

    private static (Tagging Tag, string Name) AnyTag(Scene s)
    {
        var tag = s.Any<Tagging>(t => NameOf(s, t) is not null);
        return (tag, NameOf(s, tag)!);
    }

    private static List<string> NamesOf(Scene s, Topic topic) =>
        [.. s.All<Tagging>(t => t.Topic == topic).Select(t => NameOf(s, t)).OfType<string>().Distinct()];

    /// <summary>After all later changes; null if the topic does not have it any more.</summary>
    private static string? NameOf(Scene s, Tagging tag) =>
        s
            .Model.Subjects.SkipWhile(subject => subject != tag)
            .OfType<Renaming>()
            .Where(change => !change.IsUndone)
            .Aggregate(tag.IsOff ? null : tag.Word, (name, change) => name == change.From ? change.To : name);

    private sealed class Tagging(Topic topic, string word) : ISubject
    {
        public Topic Topic => topic;
        public string Word => word;
        public bool IsOff { get; set; }

        public IEnumerable<string> Addresses =>
            [$"/tag/{word}", "/tags", "/api/v1/tags", $"/api/v1/tags/{word}/topics", .. topic.Addresses];
    }

    private sealed class Renaming(string from, string? to) : ISubject
    {
        public string From => from;
        public string? To => to;
        public bool IsUndone { get; set; }

        public IEnumerable<string> Addresses => [$"/tag/{from}", $"/tag/{to ?? from}", "/tags", "/api/v1/tags", "/", "/api/v1/topics"];
    }
}
