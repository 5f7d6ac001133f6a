using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>Topics that a reader follows as if they followed their channels. A feature registers it as a service.</summary>
public interface IFollowedTopics
{
    /// <summary>As of the feed's last step, mostly without a query. The caller checks who can see the topics.</summary>
    /// <returns>Each topic, and the id after which its posts count.</returns>
    ValueTask<IEnumerable<(Guid Topic, Guid Since)>> OfAsync(Viewer viewer, CancellationToken cancel);

    /// <summary>Those of these accounts that may follow a topic in this way, with one query.</summary>
    Task<List<Guid>> AmongAsync(List<Guid> accounts, CancellationToken cancel);

    /// <summary>When the result of <see cref="OfAsync"/> last changed, by <c>Versions</c>.</summary>
    long VersionOf(Guid reader);
}
