using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>Decides whose posts and HTML are kept in memory. Most old topics are read once. Keeping them would push out what members
/// use, and cost the collector more than building them. Thread-safe.</summary>
public sealed class TopicDemand(TopicTable topics, TimeProvider time)
{
    /// <summary>Topics on the first two pages of the list are kept if they have a post within <see cref="ActiveFor"/>.</summary>
    public const int Active = 2 * TopicReader.PageSize;

    /// <summary>About as many topics as the caches hold.</summary>
    private const int Remembered = 400;

    private static readonly TimeSpan ActiveFor = TimeSpan.FromDays(7);

    private readonly Cache<Guid, bool> _visited = new(Remembered);

    /// <summary>Counts a visit. Older topics are kept when members come a second time. Guests have a cache of whole pages.</summary>
    public bool Keeps(Guid topic, Viewer reader)
    {
        if (IsActive(topic, reader))
            return true;
        if (reader.Account is null)
            return false;
        if (_visited.TryGet(topic, out _))
            return true;
        _visited.Put(topic, true);
        return false;
    }

    /// <summary>The size of a page tells whether it is kept, so only topics that the reader can see count.</summary>
    private bool IsActive(Guid topic, Viewer reader) =>
        topics.ShownEntryOf(reader, topic)?.Latest is { } latest
        && latest > Uuid7.LowestAt(time.GetUtcNow() - ActiveFor)
        && latest >= topics.Recent(reader, null, Active).ElementAtOrDefault(Active - 1).Latest;
}
