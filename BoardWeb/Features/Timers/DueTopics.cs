using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Timers;

/// <summary>Finds the topics that can have a due timer. On a board without timers, only the first call sends a statement.</summary>
internal sealed class DueTopics(
    BoardDatabase database,
    DecisionReader decisions,
    ChangeFeed feed,
    TopicDirectory directory,
    IAnsweredTopics answered
)
{
    private static readonly string[] Properties = [TimerKinds.LockAt, TimerKinds.UnpinAt, TimerKinds.AfterAnswer, TimerKinds.OfChannel];

    private List<Decision> _settings = [];
    private long _readAt = -1;

    /// <summary>Not thread-safe.</summary>
    public async Task<HashSet<Guid>> FindAsync(DateTimeOffset now, CancellationToken cancel)
    {
        if (Properties.Max(property => feed.Versions.Of(property, CoreTables.Decision)) > _readAt)
        {
            var version = feed.Versions.Now;
            var all = await database.ReadAsync(c => decisions.All(c, Properties), cancel);
            _settings = [.. RowOrder.LatestFirst(all, set => set.Id).DistinctBy(set => (set.Subject, set.Property))];
            _readAt = version;
        }
        var (topics, oldest) = (new HashSet<Guid>(), now - TopicTimer.MaxDelay);
        foreach (var same in _settings.GroupBy(set => TimerKinds.DaysIn(set.Value)).Where(same => same.Key != 0))
        {
            if (same.Key is not { } days)
            {
                topics.UnionWith(same.Where(set => IsDue(Values.TimeIn(set.Value))).Select(set => set.Subject));
                continue;
            }
            topics.UnionWith(same.Where(set => IsDue(TopicTimer.SinceOf(set).AddDays(days))).Select(set => set.Subject));
            var subjects = same.Select(set => set.Subject).ToHashSet();
            var found = await answered.BetweenAsync(oldest.AddDays(-days), now.AddDays(-days), cancel);
            topics.UnionWith(found.Where(topic => subjects.Contains(topic) || subjects.Contains(directory.Known.ChannelOf(topic))));
        }
        return topics;

        bool IsDue(DateTimeOffset? at) => at > oldest && at <= now;
    }
}
