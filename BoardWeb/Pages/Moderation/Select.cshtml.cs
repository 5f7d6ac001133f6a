using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages.Triage;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Search;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>A topic or post that can be selected.</summary>
public sealed record Choice(Guid Id, string Text, string Author, DateTimeOffset At, string Address, IEnumerable<string> Badges);

/// <summary>The latest topics of the board or of a channel, or the latest posts of a topic or a person, to act on several at
/// once.</summary>
[Needs(nameof(Right.SelectAcrossBoard))]
public sealed class SelectModel(
    TopicReader topics,
    PostReader posts,
    ChannelReader channels,
    AccountReader accounts,
    BoardSearch search,
    IEnumerable<ITopicPart> parts
) : SelectionPage
{
    private const int PageSize = 50;

    [FromQuery]
    public string? Channel { get; set; }

    [FromQuery]
    public Guid? Topic { get; set; }

    [FromQuery]
    public Guid? Person { get; set; }

    /// <summary>The topics that were selected in another list.</summary>
    [FromQuery]
    public List<Guid> Only { get; set; } = [];

    [FromQuery]
    public Guid? Before { get; set; }

    public string Title => (Topic ?? Person) is null ? T["Selection.Topics"] : T["Selection.Posts"];

    /// <summary>What the list belongs to; null for the whole board.</summary>
    public (string Name, string Address)? Place { get; private set; }

    public IReadOnlyList<Choice> Items { get; private set; } = [];

    /// <summary>The address of the next page; null at the end.</summary>
    public string? Next { get; private set; }

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel) => await LoadAsync(cancel) ? Page() : NotFound();

    public Task<IActionResult> OnPostSelectionAsync(CancellationToken cancel) => ActAsync(cancel);

    protected override Task<bool> LoadAsync(CancellationToken cancel) =>
        (Topic, Person) switch
        {
            ({ } topic, _) => LoadOfTopicAsync(topic, cancel),
            (_, { } person) => LoadOfPersonAsync(person, cancel),
            _ when Only.Count > 0 => LoadChosenAsync(cancel),
            _ => LoadTopicsAsync(cancel),
        };

    private async Task<bool> LoadTopicsAsync(CancellationToken cancel)
    {
        var channel = Channel is null ? null : await channels.FindAsync(Channel, User, cancel);
        if (Channel is not null && channel is null)
            return false;
        var found = channel is null
            ? await topics.RecentAsync(User, Before, PageSize, cancel)
            : await topics.RecentAsync(channel.Id, User, Before, PageSize, cancel, withSubchannels: true);
        if (found.Count == PageSize)
            Next = $"{Request.Path}?{(channel is null ? "" : $"channel={channel.Slug}&")}before={found[^1].LastPost}";
        if (channel is not null && Before is null)
            found.InsertRange(0, await topics.PinnedAsync(channel.Id, User, cancel, withSubchannels: true));
        Place = channel is null ? null : (channel.Title, $"/c/{channel.Slug}");
        await ShowAsync(found, cancel);
        return true;
    }

    private async Task<bool> LoadChosenAsync(CancellationToken cancel)
    {
        await ShowAsync(await topics.FindAsync([.. Only.Distinct()], User, cancel), cancel);
        return true;
    }

    private async Task ShowAsync(List<TopicView> found, CancellationToken cancel)
    {
        Menus = MenuButton.MenusFor(HttpContext, await parts.DescribeAsync(found, cancel));
        Items = found.ConvertAll(t => new Choice(t.Id, t.Title, t.Author, t.CreatedAt, t.Address, TopicBadges.Of(t, default)));
        Actions = [.. SelectionAction.OfTopics, SelectionAction.RemoveAuthors];
        Channels = await channels.AllAsync(User, cancel);
    }

    private async Task<bool> LoadOfTopicAsync(Guid id, CancellationToken cancel)
    {
        if (await topics.FindAsync(id, User, cancel) is not { } topic)
            return false;
        var page = await posts.PageAsync(topic.Id, Before is null ? PageFrom.End : PageFrom.Before, Before, User, cancel);
        (Place, Next) = ((topic.Title, topic.Address), page.HasEarlier ? $"{Request.Path}?topic={id}&before={page.Posts[0].Id}" : null);
        Show(page.Posts.Reverse());
        return true;
    }

    private async Task<bool> LoadOfPersonAsync(Guid id, CancellationToken cancel)
    {
        if (await accounts.FindAsync(id, cancel) is not { } person)
            return false;
        var found = await search.WrittenByAsync(id, Before, PageSize, User, cancel);
        AddError("", found.Fault);
        (Place, Next) = ((person.Name, $"/u/{id}"), found.Next is { } next ? $"{Request.Path}?person={id}&before={next}" : null);
        Show(found.Hits.Select(hit => hit.Post));
        return true;
    }

    private void Show(IEnumerable<PostView> found)
    {
        Actions = [SelectionAction.Delete, SelectionAction.Restore, SelectionAction.RemoveAuthors];
        Items =
        [
            .. found.Select(p => new Choice(p.Id, TextOf(p), p.Byline, p.CreatedAt, $"/p/{p.Id}", p.IsDeleted ? [T["BadgeDeleted"]] : [])),
        ];

        static string TextOf(PostView post) => post.ShownExcerpt().Text is { Length: > 0 } text ? text : T["APost"];
    }
}
