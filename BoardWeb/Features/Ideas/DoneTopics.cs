using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>A topic keeps its status in an ordinary channel, but it does not count there.</summary>
internal sealed class DoneTopics(IdeaDirectory ideas, TopicDirectory directory) : IDoneTopics
{
    public bool Contains(Guid topic) =>
        ideas.KindOf(directory.Known.ChannelOf(topic)) is not null && ideas.StatusOf(topic) == IdeaKinds.Done;
}
