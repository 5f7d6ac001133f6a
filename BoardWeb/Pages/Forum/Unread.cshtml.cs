using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The topics with unread posts in all channels, latest activity first.</summary>
[Authorize]
public sealed class UnreadModel(TopicReader topics, TopicRows rows, Unread unread, ReadMarks marks, BoardOverviewReader overview)
    : TopicListPage
{
    public async Task OnGetAsync(Guid? before, CancellationToken cancel)
    {
        Overview = await overview.ReadAsync(User, cancel);
        IsLaterPage = before is not null;
        var found = await unread.TopicsAsync(User, before, TopicReader.PageSize + 1, cancel);
        Next = found.Count > TopicReader.PageSize ? found[TopicReader.PageSize - 1].Topic.Latest : null;
        var shown = await topics.FindAsync([.. found.Take(TopicReader.PageSize).Select(t => t.Topic.Topic)], User, cancel);
        Topics = [.. (await rows.OfAsync(shown, User, cancel)).Select(row => row with { Next = null })];
    }

    /// <summary>Goes to the next unread post of the board, or to the empty list if everything has been read.</summary>
    /// <param name="topic">The topic that the reader leaves; null if they come from a list.</param>
    /// <param name="upTo">The last post that they have seen in it.</param>
    /// <param name="stay">Not null if the browser shall stay where it is when everything has been read. For wwwroot/js/keys.js.</param>
    public async Task<IActionResult> OnGetNextAsync(Guid? topic, Guid? upTo, string? stay, CancellationToken cancel)
    {
        var isSaved = true;
        if (topic is { } left && await topics.FindAsync(left, User, cancel) is { } view)
        {
            // The page has queued the same mark, but it may not be saved yet, or only on another node.
            if (marks.WhyNot(upTo) is null)
                isSaved = await SaveAsync(Me!.Value, view.Id, upTo!.Value, cancel);
            BeginReading(); // again, so that this mark counts
            if (isSaved && (await unread.OfAsync(Me!.Value, [view], cancel)).TryGetValue(view.Id, out var more))
                return LocalRedirect(AddressOf(view.Id, more.First));
        }
        // Without the mark, the topic that the reader leaves would come again.
        var found = (await unread.ConversationsAsync(User, cancel)).Concat(await unread.TopicsAsync(User, null, 2, cancel));
        var next = found.Where(t => isSaved || t.Topic.Topic != topic).ToList();
        if (next.Count > 0)
            return LocalRedirect(AddressOf(next[0].Topic.Topic, next[0].Posts.First));
        return stay is null ? LocalRedirect("/unread") : StatusCode(StatusCodes.Status204NoContent);

        static string AddressOf(Guid topic, Guid post) => $"/t/{topic}?at={post}#p-{post}";
    }

    /// <returns>False if this node cannot write now. Reading goes on.</returns>
    private async Task<bool> SaveAsync(Guid account, Guid topic, Guid upTo, CancellationToken cancel)
    {
        try
        {
            Remember(await marks.MarkAsync(account, topic, upTo, cancel));
            return true;
        }
        catch (DatabaseUnavailableException)
        {
            return false;
        }
    }

    /// <summary>Marks a topic as unread from a post on, and leaves it, because its page would read it again.</summary>
    public async Task<IActionResult> OnPostFromAsync(
        Guid post,
        [FromServices] PostReader posts,
        [FromServices] UnreadMarkWriter again,
        CancellationToken cancel
    )
    {
        if (await posts.Uncounted.FindAsync(post, User, cancel) is not { } first)
            return NotFound();
        var list = first.Channel == Conversations.Channel ? "/messages" : "/unread";
        return WrittenOrErrorPage(list, await again.MarkAsync(Me!.Value, first, cancel));
    }

    /// <summary>Marks everything on the board as read that was there when the page was shown.</summary>
    public async Task<IActionResult> OnPostReadAsync(Guid? upTo, CancellationToken cancel)
    {
        List<Guid> channels = [.. (await overview.ReadAsync(User, cancel)).Channels.Select(c => c.Id)];
        return (await marks.MarkAsync(Me!.Value, channels, upTo, cancel)).Result is { } result ? Written("/unread", result) : BadRequest();
    }
}
