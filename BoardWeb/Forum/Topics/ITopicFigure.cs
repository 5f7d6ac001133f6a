namespace Connect.BoardWeb.Forum.Topics;

/// <summary>A few words above the title of a topic, the same for all readers. Unlike a detail, it costs lists nothing.</summary>
public interface ITopicFigure
{
    /// <summary>From memory; null if there is none. Its table must be one of those in <c>GuestPageVersions</c>.</summary>
    string? TextOf(Guid topic);
}
