using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Timers;

/// <summary>The timers of a topic. Null means none.</summary>
/// <param name="LockDaysAfterAnswer">Null follows the channel, and 0 never locks.</param>
/// <param name="NextLock">When any timer will lock the topic, also that of its channel.</param>
public sealed record TimersItem(DateTimeOffset? LockAt, DateTimeOffset? UnpinAt, int? LockDaysAfterAnswer, DateTimeOffset? NextLock);

/// <summary>Reads the timers of a topic that the caller may see.</summary>
public sealed class TimerReader(ChannelReader channels, IEnumerable<ITopicPart> parts, TimeProvider time)
{
    /// <summary>The earliest first.</summary>
    public async Task<List<TopicTimer>> OfAsync(TopicView topic, CancellationToken cancel)
    {
        var channel = await channels.FindToWriteAsync(topic.Channel, Viewer.Staff, cancel);
        return [.. TopicTimer.Of((await parts.DescribeAsync([topic], cancel))[0], channel, time.GetUtcNow())];
    }

    public async Task<TimersItem> ItemAsync(TopicView topic, CancellationToken cancel)
    {
        var timers = await OfAsync(topic, cancel);
        var next = timers.Find(timer => timer.Locks && timer.Changes(topic))?.DueAt;
        return new(At(TimerKinds.LockAt), At(TimerKinds.UnpinAt), TimerKinds.DaysIn(topic.State.Text(TimerKinds.AfterAnswer)), next);

        DateTimeOffset? At(string property) => timers.Find(timer => timer.Setting.Property == property)?.DueAt;
    }

    /// <summary>A sentence for each timer, with times in UTC.</summary>
    public async Task<string> TextAsync(TopicView topic, CancellationToken cancel)
    {
        List<string> lines = [.. (await OfAsync(topic, cancel)).DistinctBy(timer => timer.Flag).Select(timer => timer.Text())];
        if (TimerKinds.DaysIn(topic.State.Text(TimerKinds.AfterAnswer)) is > 0 and var days)
            lines.Add(T.Count("Timers.AfterAnswer", days));
        return lines.Count == 0 ? T["Timers.None"] : string.Join(' ', lines);
    }
}
