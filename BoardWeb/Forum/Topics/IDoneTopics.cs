namespace Connect.BoardWeb.Forum.Topics;

/// <summary>Tells which topics have the status <c>done</c>, for those who do not know the feature that keeps the statuses.</summary>
public interface IDoneTopics
{
    /// <summary>From memory, whoever can see the topic.</summary>
    bool Contains(Guid topic);
}
