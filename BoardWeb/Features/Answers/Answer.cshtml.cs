using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Answers;

/// <summary>Takes the forms for answers. Its page only says why a post cannot be accepted.</summary>
[Authorize]
public sealed class AnswerModel(PostReader posts, TopicReader topics, AnswerReader answers, AnswerWriter writer, ChangeFeed feed)
    : BoardPage
{
    /// <summary>The address of the post.</summary>
    public string Back { get; private set; } = "/";

    public IActionResult OnGet(Guid id) => LocalRedirect($"/p/{id}#answer");

    public Task<IActionResult> OnPostAcceptAsync(Guid id, CancellationToken cancel) => SetAsync(id, true, cancel);

    public Task<IActionResult> OnPostRemoveAsync(Guid id, CancellationToken cancel) => SetAsync(id, false, cancel);

    private async Task<IActionResult> SetAsync(Guid id, bool accepts, CancellationToken cancel)
    {
        if (
            await posts.Uncounted.FindAsync(id, User, cancel) is not { } post
            || await topics.FindAsync(post.Topic, User, cancel) is not { } topic
        )
            return NotFound();
        Back = post.Address;
        await feed.CurrentAsync(cancel);
        // An old page must not take back an answer that somebody has chosen since.
        return accepts || (await answers.OfAsync(topic.Id, cancel)).Chosen == id
            ? Written(post.Address, await writer.SetAsync(User, topic, accepts ? id : null, cancel))
            : Written(post.Address, AnswerWriter.WhyNot(topic, User) ?? new Outcome(WriteResult.Unchanged, null));
    }
}
