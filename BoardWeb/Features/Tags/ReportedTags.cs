using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>The report of a first post keeps the tags of its topic.</summary>
internal sealed class ReportedTags(TagDirectory tags) : IReportedPart
{
    public ValueTask<string> TextAsync(PostView post, TopicView? opened, CancellationToken cancel) =>
        new(opened is null ? "" : string.Join(' ', tags.Known.NamesOf(opened.Id).Select(name => $"#{name.Text}")));
}
