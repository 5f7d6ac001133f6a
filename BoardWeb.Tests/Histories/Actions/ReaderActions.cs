using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>What people keep for themselves, and reactions.</summary>
internal static class ReaderActions
{
    [Action(6, Needs.Nothing)]
    public static Task React(Scene s)
    {
        var ((post, who), kind) = (AnyReader(s), s.OneOf("like", "thanks"));
        var call = s.Either($"PUT /api/v1/posts/{post.Id}/reactions/{kind}", $"POST /p/{post.Id}?handler=react&toggle={kind}");
        s.Add(new Item("reaction", kind, who, [.. post.Addresses]) { Place = post.Id });
        return s.SendAsync(who, call);
    }

    [Action(2, Needs.Nothing, After = nameof(React))]
    public static Task TakeReactionBack(Scene s)
    {
        var reaction = s.AnyItem("reaction");
        return s.SendAsync(s.Touch(reaction.Owner), $"DELETE /api/v1/posts/{reaction.Place}/reactions/{reaction.Id}");
    }

    [Action(8, Needs.Nothing)]
    public static Task MarkAsRead(Scene s)
    {
        var (post, who) = AnyReader(s);
        var slug = post.Topic.Channel?.Slug ?? "general";
        s.Changes("/unread", $"/api/v1/channels/{slug}/unread", "/api/v1/notifications");
        var call = s.Either(
            $"PUT /api/v1/topics/{post.Topic.Id}/read",
            $"PUT /api/v1/channels/{slug}/read",
            $"PUT /api/v1/notifications/seen",
            $"POST /c/{slug}?handler=read",
            $"POST /unread?handler=read"
        );
        return s.SendAsync(who, call, ("upTo", post.Id));
    }

    [Action(2, Needs.Nothing)]
    public static Task MarkAsUnread(Scene s)
    {
        var (post, who) = AnyReader(s);
        s.Changes("/unread", $"/api/v1/channels/{post.Topic.Channel?.Slug ?? "general"}/unread");
        return s.SendAsync(who, s.Either($"PUT /api/v1/posts/{post.Id}/unread", $"POST /unread?handler=from&post={post.Id}"));
    }

    [Action(5, Needs.Nothing)]
    public static Task ChooseLevel(Scene s)
    {
        var (post, who) = AnyReader(s);
        var call = s.Either($"PUT /api/v1/topics/{post.Topic.Id}/attention", $"POST /t/{post.Topic.Id}/{""}?handler=attention");
        return s.SendAsync(who, call, ("level", s.OneOf("follow", "follow", "normal", "mute")));
    }

    [Action(4)]
    public static async Task SaveDraft(Scene s)
    {
        var ((post, who), word) = (AnyReader(s), s.Model.NewWord());
        var draft = s.Touch(new Item("draft", post.Topic.Id, who, "/drafts", $"/t/{post.Topic.Id}"));
        await s.SendAsync(who, $"POST /write/draft", ("place", $"reply-{draft.Id}"), ("seen", long.MaxValue), ("body", word));
        s.All<Item>(item => (item.Kind, item.Id, item.Owner) == ("draft", draft.Id, who)).ForEach(old => old.IsRemoved = true);
        s.Add(draft);
        s.Model.Allow(word, p => p == who && !draft.IsRemoved);
        s.Model.Expect(word, "/drafts", p => p == who && !draft.IsRemoved);
    }

    [Action(2, After = nameof(SaveDraft))]
    public static async Task DiscardDraft(Scene s)
    {
        var draft = s.AnyItem("draft");
        await s.SendAsync(s.Touch(draft.Owner), $"POST /drafts?handler=discard", ("place", $"reply-{draft.Id}"));
        draft.IsRemoved = true;
    }

    [Action(3, After = nameof(SaveDraft))]
    public static async Task PostDraft(Scene s)
    {
        var (draft, word) = (s.AnyItem("draft"), s.Model.NewWord());
        var topic = s.Any<Topic>(t => t.Id == draft.Id);
        var answer = await s.SendAsync(s.Touch(draft.Owner), $"POST /t/{topic.Id}/{""}", ("body", PostActions.Text(s, word)));
        PostActions.Added(s, answer.Id, topic, draft.Owner, word);
        draft.IsRemoved = true;
    }

    [Action(4, Needs.Nothing)]
    public static async Task AddBookmark(Scene s)
    {
        var (post, who) = AnyReader(s);
        var bookmark = s.Touch(new Item("bookmark", post.Id, who, "/bookmarks", "/api/v1/bookmarks", $"/t/{post.Topic.Id}"));
        await s.SendAsync(who, s.Either($"PUT /api/v1/posts/{post.Id}/bookmark", $"POST /bookmarks?handler=add&post={post.Id}"));
        s.Add(bookmark);
    }

    [Action(2, Needs.Nothing, After = nameof(AddBookmark))]
    public static Task RemoveBookmark(Scene s)
    {
        var bookmark = s.AnyItem("bookmark");
        var call = s.Either($"DELETE /api/v1/posts/{bookmark.Id}/bookmark", $"POST /bookmarks?handler=remove&post={bookmark.Id}");
        return s.SendAsync(s.Touch(bookmark.Owner), call);
    }

    private static (Post Post, Person Reader) AnyReader(Scene s)
    {
        var post = s.Any<Post>(p => p.IsPublished);
        return (post, s.Writer(post.Topic.IsOpenTo));
    }
}
