using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Histories.Model;
using Connect.BoardWeb.Tests.Histories.TwoSides;
using Connect.BoardWeb.Tests.Integrations.Inbox;
using MimeKit;
using Xunit;

namespace Connect.BoardWeb.Tests.Histories.News;

/// <summary>What members do in a history of news. Each action sends requests to the side of its moment, and updates the model.</summary>
/// <remarks>A reader is checked before they read, because their mark would hide a fault.</remarks>
internal sealed class NewsActions(Scene s, NewsModel model, MailingSides boards, NewsCheck check, Dictionary<Person, Writer> people)
{
    private readonly List<(Person To, MimeMessage Mail)> _mails = [];

    public async Task StartTopic(Moment at)
    {
        var (who, word, isHeld) = (s.User(), s.Model.NewWord(), s.Chance(20));
        var named = s.Chance() ? s.User(p => p != who) : null;
        var body = Text(word, named, isHeld);
        var answer = await s.SendAsync(who, $"POST /api/v1/channels/{"general"}/topics", ("title", "News"), ("body", body));
        await OpenedAsync(at, new(answer.Id, who, null), word, named, isHeld);
    }

    public async Task StartConversation(Moment at)
    {
        var (who, word) = (s.User(), s.Model.NewWord());
        var to = s.User(p => p != who);
        var answer = await s.SendAsync(who, $"POST /api/v1/conversations", ("to", new[] { to.Name }), ("title", "News"), ("body", word));
        await OpenedAsync(at, new(answer.Id, who, to), word, to, isHeld: false);
    }

    public Task Reply(Moment at)
    {
        var (who, topic) = AnyReader(at, topic => !topic.IsPrivate);
        return WriteAsync(at, who, topic, isHeld: s.Chance(30));
    }

    public async Task SendMessages(Moment at)
    {
        var (who, topic) = AnyReader(at, topic => topic.IsPrivate);
        for (var left = s.OneOf(1, 2, 3); left > 0; left--)
            await WriteAsync(model.Now(at.Side), who, topic, isHeld: false);
    }

    public async Task ReadPage(Moment at)
    {
        var (who, topic) = AnyReader(at);
        await check.CheckAsync(at.Side, who);
        await OpenAsync(who, $"/t/{topic.Id}");
        MarkRead(at, who, Shown(at, who, topic)[^1]);
        // The page can end with the placeholder of a deleted post, or with the reader's own held post.
        model.Mark(at, who, model.PostsIn(topic), Told.Maybe, Told.Maybe);
    }

    public async Task MarkPost(Moment at)
    {
        var (who, topic) = AnyReader(at);
        var post = s.OneOf<NewsPost>(Shown(at, who, topic)[^1], s.OneOf<NewsPost>(Shown(at, who, topic)));
        await check.CheckAsync(at.Side, who);
        if (s.Chance())
            await s.SendAsync(who, $"PUT /api/v1/topics/{topic.Id}/read", ("upTo", post.Id));
        else
            await s.SendAsync(who, $"POST /write/read", ("topic", topic.Id), ("post", post.Id));
        MarkRead(at, who, post);
    }

    /// <summary>It ends at the latest post of the list. Notifications can stay new.</summary>
    public async Task MarkAllAsRead(Moment at)
    {
        var (who, posts) = (s.User(), model.Posts.FindAll(post => !post.Topic.IsPrivate));
        var last = posts.FindLast(post => model.Unread(post, who, at) == Told.Yes) ?? throw new NotPossibleException("nothing is unread");
        var inputs = (await check.CheckAsync(at.Side, who)).QuerySelectorAll("form#read input:not([name^=__])");
        var fields = inputs.Select(input => (input.GetAttribute("name")!, (object?)input.GetAttribute("value")));
        await s.SendAsync(who, $"POST /unread?handler=read", [.. fields]);
        model.Mark(at, who, posts[..(posts.IndexOf(last) + 1)], Told.No, Told.Maybe);
        model.Mark(at, who, posts, Told.Maybe, Told.Maybe);
    }

    public async Task OpenNotifications(Moment at)
    {
        var who = s.User();
        await OpenAsync(who, "/notifications");
        model.Mark(at, who, model.Posts, Told.Yes, Told.Maybe);
    }

    public async Task SendEmails(Moment at)
    {
        await boards.SendAsync(at.Side, people.Values.Select(writer => writer.Account.Id));
        foreach (var (who, writer) in people)
        {
            var mails = boards.Sink.To(writer.Address)[_mails.Count(known => known.To == who)..];
            _mails.AddRange(mails.Select(mail => (who, mail)));
            check.CheckMails(who, at, mails);
        }
    }

    /// <summary>It can mark as read only what the emails had.</summary>
    public async Task AnswerByEmail(Moment at)
    {
        var (who, mail) = s.OneOf<(Person, MimeMessage)>(_mails.FindAll(known => IsStillThere(known.To, check.PostsIn(known.Mail))));
        var (topic, word) = (check.PostsIn(mail)[^1].Topic, s.Model.NewWord());
        using var answer = people[who].Reply(mail, word);
        var handled = await boards.ReceiveAsync(at.Side, people[who].Account.Id, answer);
        check.Note($"     {who.Name} answers the email with {check.PostsIn(mail)[^1].Word}: {word} -> {handled.Outcome}");
        // The topic can have gained readers since the email, and the author can be too fast.
        if (handled.Topic is null)
            return;
        var item = (await ItemsAsync(who, topic))[^1]!;
        var earlier = model.PostsIn(topic).ToLookup(post => model.Mailed.Contains((who, post)));
        model.Mark(at, who, earlier[true], Told.Maybe, Told.Maybe);
        foreach (var post in earlier[false])
            model.Passed[(who, post)] = NewsFault.UnmailedPostLost;
        var parent = model.Posts.Find(post => post.Id == $"{item["inReplyTo"]}");
        Add(
            new(word, who, at)
            {
                Id = $"{item["id"]}",
                Topic = topic,
                Parent = parent,
            },
            isHeld: false
        );

        bool IsStillThere(Person reader, List<NewsPost> posts) =>
            posts.Count > 0 && posts.TrueForAll(post => !post.WasMoved && NewsModel.IsShown(post, reader, at));
    }

    public Task MuteOrFollow(Moment at)
    {
        var muted = from p in people.Keys from t in model.Topics where NewsModel.IsOpen(t, p, at) && model.IsSilent(p, t, at) select (p, t);
        var (who, topic) = muted.Any() ? muted.First() : AnyReader(at);
        var level = Toggle(at, who, topic) ? "mute" : "follow";
        return s.SendAsync(who, $"PUT /api/v1/topics/{topic.Id}/attention", ("level", level));
    }

    public Task BlockOrUnblock(Moment at)
    {
        var pairs = (from one in people.Keys from two in people.Keys where one != two select (one, two)).ToList();
        var blocked = pairs.FindAll(pair => model.IsSilent(pair.one, pair.two, at));
        var (who, other) = s.OneOf<(Person, Person)>(blocked.Count > 0 ? blocked : pairs);
        return Toggle(at, who, other)
            ? s.SendAsync(who, $"PUT /api/v1/blocks/{other.Id}")
            : s.SendAsync(who, $"DELETE /api/v1/blocks/{other.Id}");
    }

    public Task TurnEmailsOffOrOn(Moment at)
    {
        var who = people.Keys.FirstOrDefault(p => model.IsSilent(p, NewsModel.Emails, at)) ?? s.User();
        return s.SendAsync(who, $"PUT /api/v1/mail/notifications", ("enabled", !Toggle(at, who, NewsModel.Emails)));
    }

    private static string Text(string word, Person? named, bool isHeld) =>
        $"{word}{(named is null ? "" : $" @{named.Name}")}{(isHeld ? $" {Sides.ListedWord}" : "")}";

    private (Person Who, NewsTopic Topic) AnyReader(Moment at, Func<NewsTopic, bool>? where = null)
    {
        // Posts and marks must meet in one topic, so only the latest ones are used.
        var open = model.Topics.Where(t => NewsModel.IsOpen(t, t.Starter, at) && where?.Invoke(t) != false);
        var topic = s.OneOf<NewsTopic>([.. open.TakeLast(3)]);
        return (s.User(p => NewsModel.IsOpen(topic, p, at)), topic);
    }

    private List<NewsPost> Shown(Moment at, Person who, NewsTopic topic) =>
        model.PostsIn(topic).FindAll(p => NewsModel.IsShown(p, who, at));

    /// <summary>A reply by the API marks all earlier posts as read, and one by the form marks none.</summary>
    private async Task WriteAsync(Moment at, Person who, NewsTopic topic, bool isHeld)
    {
        var (word, marks) = (s.Model.NewWord(), s.Chance());
        var named = s.Chance(35) ? s.User(p => p != who) : null;
        var parent = s.Chance(30) ? s.OneOf<NewsPost>(Shown(at, who, topic)) : null;
        FormattableString byApi = $"POST /api/v1/topics/{topic.Id}/posts",
            byForm = $"POST /t/{topic.Id}";
        var answer = await s.SendAsync(who, marks ? byApi : byForm, ("body", Text(word, named, isHeld)), ("inReplyTo", parent?.Id));
        Add(
            new(word, who, at)
            {
                Id = answer.Id,
                Topic = topic,
                Named = named,
                Parent = parent,
            },
            isHeld
        );
        if (marks)
            MarkRead(at, who, model.Posts[^1]);
    }

    /// <summary>Unlike <see cref="Scene.GetAsync"/>, it sets marks.</summary>
    private async Task OpenAsync(Person who, string address)
    {
        var answer = await s.Board.SendAsync(who.Browser, new(HttpMethod.Get, address));
        check.Note($"     {who.Name}: GET {address} -> {answer.Status}");
        Assert.Equal(200, answer.Status);
    }

    private async Task OpenedAsync(Moment at, NewsTopic topic, string word, Person? named, bool isHeld)
    {
        var id = $"{(await ItemsAsync(topic.Starter, topic))[0]!["id"]}";
        topic.Opening = new(word, topic.Starter, at)
        {
            Id = id,
            Topic = topic,
            Named = named,
        };
        model.Topics.Add(topic);
        Add(topic.Opening, isHeld);
    }

    private void Add(NewsPost post, bool isHeld)
    {
        model.Posts.Add(post);
        if (!isHeld)
            post.Published.Add(post.Written);
    }

    private void MarkRead(Moment at, Person who, NewsPost last) =>
        model.Mark(at, who, model.PostsIn(last.Topic).Where(post => post.Written.Number <= last.Written.Number), Told.No, Told.No);

    /// <returns>True if the subject is silent now.</returns>
    private bool Toggle(Moment at, Person who, object subject)
    {
        var isSilent = !model.IsSilent(who, subject, at);
        model.Choose(at, who, subject, isSilent);
        return isSilent;
    }

    private async Task<JsonArray> ItemsAsync(Person who, NewsTopic topic) =>
        JsonNode.Parse((await s.GetAsync(who, $"/api/v1/topics/{topic.Id}/posts?limit=200"))["items"])!.AsArray();
}
