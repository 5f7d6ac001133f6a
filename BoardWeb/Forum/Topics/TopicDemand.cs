using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>Decides whose posts and HTML are kept in memory. Most old topics are read once. Keeping them would push out what members
/// use, and cost the collector more than building them. Thread-safe.</summary>
public sealed class TopicDemand(TopicTable topics)
{
    /// <summary>The topics with the latest posts are always kept: two pages of the list.</summary>
    public const int Active = 2 * TopicReader.PageSize;

    /// <summary>About as many topics as the caches hold.</summary>
    private const int Remembered = 400;

    private readonly Cache<Guid, bool> _visited = new(Remembered);

    /// <summary>Counts a visit. Older topics are kept when members come a second time. Guests have a cache of whole pages.</summary>
    public bool Keeps(Guid topic, Viewer reader)
    {
        if (topics.IsAmongLatest(topic, Active))
            return true;
        if (reader.Account is null)
            return false;
        if (_visited.TryGet(topic, out _))
            return true;
        _visited.Put(topic, true);
        return false;
    }
}
