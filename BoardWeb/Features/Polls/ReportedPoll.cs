using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>A report keeps the question and the choices, but no votes.</summary>
internal sealed class ReportedPoll : IReportedPart
{
    public ValueTask<string> TextAsync(PostView post, TopicView? opened, CancellationToken cancel) =>
        new(Poll.Of(post) is { } poll ? string.Join('\n', poll.Choices.Select(choice => $"- {choice.Text}").Prepend(poll.Question)) : "");
}
