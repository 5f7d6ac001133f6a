using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

internal static class ModeratorActions
{
    public const string ListedWord = "lottery";

    [Action(2)]
    public static async Task ChangeWordList(Scene s)
    {
        s.Changes("/moderation/words", "/api/v1/words");
        var call = s.Model.HoldsListedWord
            ? s.Either($"DELETE /api/v1/words?word={ListedWord}", $"POST /moderation/words?act=drop")
            : s.Either($"PUT /api/v1/words", $"POST /moderation/words?act=list");
        await s.SendAsync(s.Moderator(), call, ("word", ListedWord), ("effect", "wait"));
        s.Model.HoldsListedWord = !s.Model.HoldsListedWord;
    }

    [Action(5, After = nameof(AccountActions.DecideOnApplicant))]
    public static async Task UseListedWord(Scene s)
    {
        var topic = AnyInChannel(s);
        var who = s.Writer(p => !p.Moderates && topic.IsOpenTo(p));
        s.Changes("/moderation", "/api/v1/waiting");
        if (!s.Model.HoldsListedWord)
            await ChangeWordList(s);
        if (s.Chance(40))
            await PostActions.Open(s, topic.Channel!, who, "everybody", held: true);
        else if (await PostActions.Write(s, topic, who, ListedWord) is var post)
            post.IsHeld = post.IsReviewed = true;
    }

    [Action(4, After = nameof(UseListedWord))]
    public static async Task ReviewPost(Scene s)
    {
        var post = s.Any<Post>(p => p.IsReviewed);
        post.IsHeld = await Review(s, post.Id);
    }

    [Action(4, After = nameof(UseListedWord))]
    public static async Task ReviewTopic(Scene s)
    {
        var topic = s.Any<Topic>(t => t.IsReviewed);
        topic.IsHeld = await Review(s, topic.Id);
    }

    [Action(4)]
    public static async Task Report(Scene s)
    {
        var (post, word) = (s.Any<Post>(p => p.IsPublished), s.Model.NewWord());
        var who = s.Writer(p => p != post.Author && post.Topic.IsOpenTo(p));
        s.Changes("/moderation", "/api/v1/reports");
        await s.SendAsync(who, s.Either($"POST /api/v1/posts/{post.Id}/reports", $"POST /p/{post.Id}/report"), ("reason", word));
        var (reportedIn, moves, at) = (post.Topic, post.FormerTopics.Count, Moments.Next());
        s.Model.Allow(word, p => p.Moderates || (p != post.Author && Handles(p)));
        s.Model.NoteReport();

        bool Handles(Person p) => reportedIn.IsHandledBy(p, at) || (post.FormerTopics.Count > moves && post.Topic.IsModeratedBy(p));
    }

    [Action(3, After = nameof(Report))]
    public static async Task HandleReport(Scene s)
    {
        var who = s.Moderator();
        var open = await s.GetAsync(who, "/api/v1/reports");
        if (open["items"] == "[]")
            throw new NotPossibleException("no report");
        var (id, post) = (open.Find("\"id\":\"([^\"]+)"), open.Find("\"post\":\"([^\"]+)"));
        s.Changes("/moderation", "/api/v1/reports");
        await s.SendAsync(who, s.Either($"POST /api/v1/reports/{id}/handled", $"POST /moderation?post={post}"));
    }

    [Action(3)]
    public static async Task RenameTopic(Scene s)
    {
        var (topic, word) = (AnyInChannel(s), s.Model.NewWord());
        await Change(s, topic, "title", word);
        s.Model.AddTitle(topic, word);
    }

    [Action(3, Needs.Nothing)]
    public static Task PinOrLockTopic(Scene s) => Change(s, AnyInChannel(s), s.OneOf("pinned", "locked"), s.Chance(70));

    [Action(3)]
    public static async Task HideOrShowTopic(Scene s)
    {
        var topic = AnyInChannel(s);
        await Change(s, topic, "hidden", !topic.IsHidden);
        topic.IsHidden = !topic.IsHidden;
    }

    [Action(5)]
    public static async Task ChangeTopicAudience(Scene s)
    {
        var (topic, audience) = (AnyInChannel(s), s.OneOf("everybody", "members", "moderators"));
        await Change(s, topic, "audience", audience);
        topic.Audience = audience;
    }

    [Action(3)]
    public static async Task MoveTopic(Scene s)
    {
        var topic = AnyInChannel(s);
        var channel = s.Any<Channel>(c => c != topic.Channel);
        await Change(s, topic, "channel", channel.Slug);
        topic.Channel = channel;
    }

    [Action(3)]
    public static Task SplitTopic(Scene s)
    {
        var (post, publishes) = (s.Any<Post>(CanMove), s.Chance());
        return Split(s, post, publishes ? s.Any<Channel>() : post.Topic.Channel!, publishes);
    }

    public static async Task Split(Scene s, Post post, Channel channel, bool publishes)
    {
        var (from, title) = (post.Topic, s.Model.NewWord());
        var answer = await s.SendAsync(
            s.Moderator(),
            $"POST /api/v1/topics/{from.Id}/move",
            ("posts", new[] { post.Id }),
            ("title", title),
            ("channel", channel.Slug),
            ("allowMoreReaders", publishes)
        );
        var kept = from.IsHidden ? "moderators" : from.Audience;
        var topic = s.Add(new Topic(answer["topic"], post.Author) { Channel = channel, Audience = publishes ? "everybody" : kept });
        s.Model.AddTitle(topic, title);
        await Moved(s, [post], topic);
    }

    [Action(3)]
    public static async Task MovePost(Scene s)
    {
        var post = s.Any<Post>(CanMove);
        var to = post.FormerTopics is [.., var former] ? s.Touch(former) : s.Any<Topic>(t => t.Channel is not null && t != post.Topic);
        var call = s.Either($"POST /api/v1/topics/{post.Topic.Id}/move", $"POST /t/{post.Topic.Id}/move");
        var answer = await s.SendAsync(s.Moderator(), call, ("posts", new[] { post.Id }), ("to", to.Id), ("allowMoreReaders", true));
        await Moved(s, [post], Reached(s, to, answer));
    }

    [Action(2)]
    public static async Task MergeTopics(Scene s)
    {
        var from = s.Any<Post>(CanMove).Topic;
        var to = s.Any<Topic>(t => t.Channel is not null && t != from);
        var answer = await s.SendAsync(s.Moderator(), $"POST /api/v1/topics/{from.Id}/move", ("to", to.Id), ("allowMoreReaders", true));
        await Moved(s, Left(), Reached(s, to, answer));
        from.IsMerged = true;
        if (!from.IsHidden)
            from.KeepsPostFor = reader => Left().Exists(p => !p.IsHeld || p.Author == reader);

        List<Post> Left() => s.All<Post>(p => p.Topic == from && p is { IsDeleted: false, IsErased: false, Author.IsRemoved: false });
    }

    [Action(3)]
    public static async Task Erase(Scene s)
    {
        var post = s.Any<Post>(p => !p.IsErased);
        var call = s.Either($"POST /api/v1/posts/{post.Id}/erase", $"POST /p/{post.Id}/erase");
        await s.SendAsync(s.Administrator, call, ("reason", "private"));
        post.IsErased = true;
        foreach (var begun in post.FormerTopics.Append(post.Topic).Where(topic => topic.Author == post.Author))
            begun.Titles.Add("maybe erased");
    }

    private static Topic AnyInChannel(Scene s) => s.Any<Topic>(t => t.Channel is not null);

    internal static bool CanMove(Post post) => post is { IsPublished: true, Topic: { Channel: not null, IsHeld: false } };

    private static Task<Answer> Change(Scene s, Topic topic, string field, object value) =>
        s.SendAsync(s.Moderator(), $"PATCH /api/v1/topics/{topic.Id}", (field, value), ("allowMoreReaders", true));

    /// <returns>True if it was rejected.</returns>
    private static async Task<bool> Review(Scene s, string id)
    {
        s.Changes("/moderation", "/api/v1/waiting");
        var call = s.Either(
            $"POST /api/v1/waiting/{id}/approve",
            $"POST /moderation?handler=approve&act=approve&post={id}",
            $"POST /api/v1/waiting/{id}/reject"
        );
        await s.SendAsync(s.Moderator(), call, ("reason", "checked"));
        return call.Format.Contains("reject");
    }

    /// <summary>Posts that are moved to a merged topic can go where its address leads.</summary>
    private static Topic Reached(Scene s, Topic named, Answer move) =>
        named.IsMerged ? s.Touch(s.All<Topic>(t => t.Id == (move.Status == 302 ? move.Id : move["topic"])).Single()) : named;

    private static async Task Moved(Scene s, List<Post> posts, Topic to)
    {
        to.KeepsPostFor = null;
        foreach (var post in posts)
        {
            s.Changes([.. post.Addresses]);
            post.FormerTopics.Add(post.Topic);
            post.Versions[..^1].ForEach(version => version.IsHidden = true);
            (post.Versions[^1].WasClosedToGuests, post.IsReviewed) = (false, post.IsHeld);
            (post.Id, post.Topic) = ((await s.GetAsync(s.Administrator, $"/api/v1/posts/{post.Id}"))["movedTo"], to);
        }
    }
}
