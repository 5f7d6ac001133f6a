using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Ideas, templates and shared posts.</summary>
internal static class IdeaActions
{
    [Action(3)]
    public static async Task OpenIdea(Scene s)
    {
        var channel = s.All<Channel>(c => c is { Kind: "ideas", IsDeleted: false }).FirstOrDefault()
            ?? await BoardActions.Create(s, "ideas");
        await VoteAsync(s, await PostActions.Open(s, channel, s.Writer(channel.IsOpenTo), s.OneOf("everybody", "members")));
    }

    [Action(4, Needs.Nothing, After = nameof(OpenIdea))]
    public static Task VoteForIdea(Scene s) => VoteAsync(s, AnyIdea(s));

    [Action(2, Needs.TwoSides)]
    public static async Task VoteForIdeaOnBothSides(Scene s)
    {
        var topic = AnyIdea(s);
        await VoteAsync(s, topic);
        s.ChangeSides();
        await VoteAsync(s, topic);
    }

    /// <summary>The assignee is anybody, and gets no further word by it.</summary>
    [Action(4, After = nameof(OpenIdea))]
    public static Task AssignIdea(Scene s)
    {
        var topic = AnyIdea(s);
        s.Changes([.. ListsOf(topic), "/assigned", "/api/v1/assigned", "/notifications"]);
        var (assignee, status) = (s.Any<Person>().Id, s.OneOf("open", "planned", "done"));
        var call = s.Either(
            $"PATCH /api/v1/topics/{topic.Id}/idea",
            $"POST /triage?menu=assignee&selected={topic.Id}&give={assignee}",
            $"POST /triage?menu=status&selected={topic.Id}&give={status}"
        );
        return s.SendAsync(s.Moderator(), call, ("assignee", assignee), ("status", status));
    }

    [Action(1)]
    public static async Task SetTemplate(Scene s)
    {
        var (channel, word) = (s.Any<Channel>(), s.Model.NewWord());
        var call = s.Either($"PUT /api/v1/channels/{channel.Slug}/template", $"POST /c/{channel.Slug}/use?handler=template");
        await s.SendAsync(s.Administrator, call, ("body", word));
        s.Add(new Item("template", word, s.Administrator, $"/api/v1/channels/{channel.Slug}/template") { Place = channel.Id });
        s.Model.Allow(word, p => channel.IsOpenTo(p) && s.All<Item>(i => (i.Kind, i.Place) == ("template", channel.Id))[^1].Id == word);
    }

    [Action(3)]
    public static async Task ShareAndEditPost(Scene s)
    {
        var post = s.Any<Post>(p => p is { IsPublished: true, Topic.Channel: not null });
        await s.SendAsync(s.Moderator(), s.Either($"PUT /api/v1/posts/{post.Id}/shared", $"POST /p/{post.Id}/shared?shares=true"));
        post.WasShared = true;
        var (who, word) = (s.Writer(p => post.Topic.IsOpenTo(p) && !p.Moderates && !post.Topic.IsModeratedBy(p)), s.Model.NewWord());
        await s.SendAsync(who, $"PUT /api/v1/posts/{post.Id}", ("body", PostActions.Text(s, word)));
        s.Model.AddVersion(post, (await s.GetAsync(who, $"/api/v1/posts/{post.Id}"))["version"], word);
        post.Versions[^1].Coauthor = who;
        if (s.Chance(30))
            await s.SendAsync(s.Moderator(), $"DELETE /api/v1/posts/{post.Id}/shared");
    }

    /// <summary>A tick repeats the word of its text, and gives it no further reader.</summary>
    [Action(3)]
    public static async Task TickSharedList(Scene s)
    {
        const string Soup = "47f4c0bd0a02ced6";
        var post = s.Any<Post>(p => p is { IsPublished: true, Topic.Channel: not null });
        await s.SendAsync(s.Moderator(), $"PUT /api/v1/posts/{post.Id}/shared");
        post.WasShared = true;
        var who = s.Writer(p => post.Topic.IsOpenTo(p) && !p.Moderates && !post.Topic.IsModeratedBy(p) && p != post.Author);
        var listed = await AddAsync("\n\n- [ ] soup");
        await s.SendAsync(s.Writer(post.Topic.IsOpenTo), $"POST /p/{post.Id}/task", ("task", Soup), ("done", true));
        if (s.Chance(40))
        {
            await AddAsync("");
            listed.IsHidden = true;
        }
        else if (s.Chance())
        {
            await PostActions.EditAs(s, post, post.Author);
            await s.SendAsync(post.Author, $"PUT /api/v1/posts/{post.Id}/versions/{listed.Id}", ("hidden", true));
            listed.IsHidden = true;
        }

        async Task<PostVersion> AddAsync(string tasks)
        {
            var word = s.Model.NewWord();
            await s.SendAsync(who, $"PUT /api/v1/posts/{post.Id}", ("body", PostActions.Text(s, word) + tasks));
            s.Model.AddVersion(post, (await s.GetAsync(who, $"/api/v1/posts/{post.Id}"))["version"], word);
            post.Versions[^1].Coauthor = who;
            return post.Versions[^1];
        }
    }

    private static Topic AnyIdea(Scene s) => s.Any<Topic>(topic => topic.Channel?.Kind == "ideas");

    private static string[] ListsOf(Topic topic) => [$"/c/{topic.Channel!.Slug}/list", $"/api/v1/channels/{topic.Channel.Slug}/ideas"];

    private static Task<Answer> VoteAsync(Scene s, Topic topic)
    {
        s.Changes(ListsOf(topic));
        var call = s.Either(
            $"PUT /api/v1/topics/{topic.Id}/vote",
            $"POST /idea/{topic.Id}?handler=vote&gives=true",
            $"DELETE /api/v1/topics/{topic.Id}/vote"
        );
        return s.SendAsync(s.Writer(topic.IsOpenTo), call);
    }
}
