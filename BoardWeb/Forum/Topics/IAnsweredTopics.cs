namespace Connect.BoardWeb.Forum.Topics;

/// <summary>Finds the topics with an accepted answer, for other features than the one that keeps the answers.</summary>
public interface IAnsweredTopics
{
    /// <summary>The topics in which an answer was accepted in this time, whoever can see them, and also if it was taken back.</summary>
    Task<List<Guid>> BetweenAsync(DateTimeOffset first, DateTimeOffset last, CancellationToken cancel);

    /// <summary>For those of these topics whose accepted answer is shown, the id of the row that has accepted it. Projections after that of
    /// the answers can ask too.</summary>
    Task<Dictionary<Guid, Guid>> AcceptingRowsAsync(IEnumerable<Guid> topics, CancellationToken cancel);
}
