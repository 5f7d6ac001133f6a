using System.Collections.Concurrent;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Publishing;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.SlowMode;

/// <summary>Finds how long somebody must wait. It goes by their stored posts, so all nodes agree as soon as they have them.</summary>
public sealed class SlowPace(BoardDatabase database, RowDates dates, TimeProvider time) : IReplyPace
{
    /// <summary>The replies that are being saved. Each ends within the deadline of a write.</summary>
    private readonly ConcurrentDictionary<(Guid Topic, Guid? Author), Task> _locks = new();

    /// <summary>The time between two posts of a person; 0 if the topic is not in slow mode.</summary>
    public static int SecondsOf(TopicView topic) => TopicKinds.SecondsIn(topic.State.Text(TopicKinds.SlowMode));

    public static string InWords(int seconds) => TopicKinds.Duration(seconds).ToText();

    /// <summary>In seconds; 0 if the user can post now. Deleted and held posts count, and those that were moved here do not.</summary>
    private async Task<int> WaitAsync(ClaimsPrincipal user, TopicView topic, CancellationToken cancel)
    {
        var (now, seconds) = (time.GetUtcNow(), SecondsOf(topic));
        var posts = new PostSql(Viewer.Of(user), PostFacts.Review | PostFacts.Removal | PostFacts.Duplicate);
        var sql = $"""
            SELECT p.id FROM {posts.From} WHERE p.topic_id = 0x{topic.Id:N} AND p.id > 0x{Uuid7.LowestAt(now.AddSeconds(-seconds)):N}
              AND p.author_id = @me AND p.node <> {ImportedRow.Origin} AND {posts.Condition}
            """;
        var own = await database.ReadAsync(c => c.QueryOnce<byte[]>(sql, Identity.AccountOf(user)), cancel);
        // A post from a wrong clock must not stop its author until that time.
        var ages = own.Select(id => dates.Earliest(Ids.Of(id))).Where(id => id <= dates.Horizon).Select(id => now - Uuid7.TimeOf(id));
        return ages.Select(age => (int)Math.Clamp(Math.Ceiling(seconds - age.TotalSeconds), 0, seconds)).DefaultIfEmpty().Max();
    }

    public async ValueTask<ReplyLock> LockAsync(ClaimsPrincipal user, TopicView topic, CancellationToken cancel)
    {
        if (!Applies(user, topic))
            return default;
        var replyLock = await QueueAsync((topic.Id, Identity.AccountOf(user)), cancel);
        try
        {
            if (await WaitAsync(user, topic, cancel) is not (> 0 and var wait))
                return replyLock;
            var why = T["SlowMode.Wait", InWords(wait)];
            return replyLock with { Refusal = new(StatusCodes.Status429TooManyRequests, [("body", why)], TimeSpan.FromSeconds(wait)) };
        }
        catch
        {
            replyLock.Dispose();
            throw;
        }
    }

    private static bool Applies(ClaimsPrincipal user, TopicView topic) => SecondsOf(topic) > 0 && !user.May(TopicKinds.SlowDown, topic);

    private async Task<ReplyLock> QueueAsync((Guid, Guid?) key, CancellationToken cancel)
    {
        var own = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        while (_locks.GetOrAdd(key, own.Task) is var running && running != own.Task)
            await running.WaitAsync(cancel);
        return new(null, End);

        void End()
        {
            _locks.TryRemove(key, out _);
            own.SetResult();
        }
    }
}
