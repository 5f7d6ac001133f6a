namespace Connect.BoardWeb.Forum.Topics;

/// <summary>Finds topics by their <see cref="TopicDetail.AcceptedAt"/>, for other features than the one that keeps the answers.</summary>
public interface IAnsweredTopics
{
    /// <summary>The topics in which an answer was accepted in this time, whoever can see them, and also if it was taken back.</summary>
    Task<List<Guid>> BetweenAsync(DateTimeOffset first, DateTimeOffset last, CancellationToken cancel);
}
