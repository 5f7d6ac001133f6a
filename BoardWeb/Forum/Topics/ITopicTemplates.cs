using Connect.BoardWeb.Forum.Channels;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>The text with which the form for a new topic begins. A feature registers it as a service.</summary>
public interface ITopicTemplates
{
    /// <summary>Null if the channel has none. That needs no query.</summary>
    Task<string?> OfAsync(ChannelView channel, CancellationToken cancel);
}
