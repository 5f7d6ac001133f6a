using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.News;

/// <summary>What the administrator does in a history of news. Only approvals happen during a pause: the histories of two sides have the
/// conflicts of the other decisions.</summary>
internal sealed class NewsModeration(Scene s, NewsModel model)
{
    /// <summary>Both sides can approve the same reply.</summary>
    public async Task Approve(Moment at)
    {
        var held = model.Posts.FindAll(p => at.Knows(p.Written) && !p.IsThere(at) && !p.Topic.IsClosed);
        var post = s.OneOf<NewsPost>(held.FindAll(p => p != p.Topic.Opening || p.Published.Count == 0));
        await s.SendAsync(s.Administrator, $"POST /api/v1/waiting/{(post == post.Topic.Opening ? post.Topic.Id : post.Id)}/approve");
        post.Published.Add(at);
    }

    public async Task DeleteOrRestore(Moment at)
    {
        var post = Replies(at).Find(p => p.IsDeleted) ?? s.OneOf<NewsPost>(Replies(at));
        if (post.IsDeleted)
            await s.SendAsync(s.Administrator, $"POST /api/v1/posts/{post.Id}/restore?allowMoreReaders=true");
        else
            await s.SendAsync(s.Administrator, $"DELETE /api/v1/posts/{post.Id}");
        (post.IsDeleted, post.WasHidden) = (!post.IsDeleted, true);
    }

    public async Task CloseOrOpenTopic(Moment at)
    {
        var topic = Topics(at).Find(t => t.IsClosed) ?? s.OneOf<NewsTopic>(Topics(at));
        var audience = topic.IsClosed ? "everybody" : "moderators";
        await s.SendAsync(s.Administrator, $"PATCH /api/v1/topics/{topic.Id}", ("audience", audience), ("allowMoreReaders", true));
        topic.IsClosed = !topic.IsClosed;
        model.PostsIn(topic).ForEach(post => post.WasHidden = true);
    }

    public async Task Split(Moment at)
    {
        var post = s.OneOf<NewsPost>(Replies(at).FindAll(p => !p.IsDeleted));
        var answer = await MoveAsync(post, ("title", "News"), ("channel", "general"));
        var topic = new NewsTopic(answer["topic"], post.Author, null) { Opening = post, IsSplitOff = true };
        model.Topics.Add(topic);
        model.CopyChoices(post.Topic, topic);
        post.Topic = topic;
    }

    /// <summary>Moved posts lie between those of their new topic. So its marks can cover unread ones, and the moved post of a reader can
    /// end the notification about earlier ones.</summary>
    public async Task MovePost(Moment at)
    {
        var post = s.OneOf<NewsPost>(Replies(at).FindAll(p => !p.IsDeleted));
        var topic = s.OneOf<NewsTopic>(Topics(at).FindAll(t => t != post.Topic && !t.IsClosed));
        await MoveAsync(post, ("to", topic.Id));
        post.Topic = topic;
        foreach (var reader in s.All<Person>())
            model.Mark(at, reader, model.PostsIn(topic).Where(p => p.WasMoved), Told.Maybe, Told.Maybe);
        model.Mark(at, post.Author, model.PostsIn(topic).Where(p => p.IsThere(at) && !p.Addresses(post.Author)), Told.Yes, Told.Maybe);
    }

    private List<NewsTopic> Topics(Moment at) => model.Topics.FindAll(t => !model.IsPaused && !t.IsPrivate && t.Opening.IsThere(at));

    /// <summary>Published ones that begin no topic, and that no held post answers.</summary>
    private List<NewsPost> Replies(Moment at) =>
        [
            .. from topic in Topics(at)
            where !topic.IsClosed
            from post in model.PostsIn(topic).Skip(1)
            where post != topic.Opening && post.IsThere(at) && !model.Posts.Exists(other => other.Parent == post && !other.IsThere(at))
            select post,
        ];

    private async Task<Answer> MoveAsync(NewsPost post, params (string, object?)[] target)
    {
        string[] posts = [post.Id];
        var answer = await s.SendAsync(
            s.Administrator,
            $"POST /api/v1/topics/{post.Topic.Id}/move",
            [("posts", posts), ("allowMoreReaders", true), .. target]
        );
        (post.Id, post.WasMoved) = ((await s.GetAsync(s.Administrator, $"/api/v1/posts/{post.Id}"))["movedTo"], true);
        return answer;
    }
}
