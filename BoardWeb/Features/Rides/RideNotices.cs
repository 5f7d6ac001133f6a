using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Writes each <see cref="RideNotice"/> that is missing. Every node does this, so it does not depend on one of them, and it
/// includes what follows only when both sides of a partition have merged.</summary>
public sealed class RideNotices(
    ChangeFeed feed,
    RideReader rides,
    ChannelReader channels,
    RideRecipients recipients,
    BoardDatabase database,
    WriteBatcher writes
) : IJobSource
{
    /// <summary>The least time between two checks, because each reads all coming rides of the changed channels. 2 s.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>The number of notifications that one query looks for, and that one transaction writes.</summary>
    private const int AskedAtOnce = 1000,
        WrittenAtOnce = 50;

    private long _checkedAt;

    public IEnumerable<Job> Jobs => [new("ride notifications", Pause, CheckAsync) { WaitForWork = ChangedAsync }];

    /// <summary>A channel can arrive after its rides. It comes with a decision.</summary>
    private Task ChangedAsync(CancellationToken cancel) =>
        feed.WaitAsync(_checkedAt, [CoreTables.Document, CoreTables.Decision], Timeout.InfiniteTimeSpan, cancel);

    private async Task<TimeSpan?> CheckAsync(CancellationToken cancel)
    {
        if (writes.Closed is not null)
            return Pause;
        var now = feed.Versions.Now;
        foreach (var channel in await channels.OfKindAsync(RidesFeature.Kind, Identity.Staff, cancel))
            if (VersionOf(channel.Id) > _checkedAt)
                await NotifyAsync(channel.Id, cancel);
        _checkedAt = now;
        return Pause;
    }

    private long VersionOf(Guid channel) =>
        Math.Max(feed.Versions.Of(Ride.CollectionOf(channel), CoreTables.Document), feed.Versions.Of(channel, CoreTables.Decision));

    private async Task NotifyAsync(Guid channel, CancellationToken cancel)
    {
        const string Told = "SELECT text_id FROM mention WHERE text_id IN @ids";
        string? after = null;
        do
        {
            (var page, after) = await rides.RecentAsync(channel, after, _ => true, DocumentStore.MaxPage, cancel);
            foreach (var due in page.SelectMany(RideNotice.Of).OrderBy(notice => notice.Cause).Chunk(AskedAtOnce))
            {
                var told = await database.ReadAsync(c => c.Query<byte[]>(Told, new { ids = due.Select(n => Ids.Bytes(n.Cause)) }), cancel);
                List<RideNotice> missing = [.. due.ExceptBy(told.Select(Ids.Of), notice => notice.Cause)];
                foreach (var some in (await recipients.FilterAsync(channel, missing, cancel)).Chunk(WrittenAtOnce))
                    await writes.WriteAsync(new(next => [.. some.Select(notice => notice.Row(next(), channel))]));
            }
        } while (after is not null);
    }
}
