using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>
/// The number of new notifications in the page header. It is cached for each user, and left out if the database does not answer quickly.
/// </summary>
public sealed class NotificationCount(NotificationReader notifications, TopicDirectory directory, TimeProvider time)
{
    /// <summary>How long the number is cached. 10 s.</summary>
    public static readonly TimeSpan CacheDuration = TimeSpan.FromSeconds(10);

    /// <summary>How long it is cached if it is 0 and nothing has arrived on this node since. One minute, because imported rows have old
    /// ids, which are not noticed.</summary>
    private static readonly TimeSpan QuietCacheDuration = TimeSpan.FromMinutes(1);

    /// <summary>How long a page waits for the number, 300 ms, and how long it is left out after a failure, 2 s.</summary>
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromMilliseconds(300),
        RetryInterval = TimeSpan.FromSeconds(2);

    private const int MaxKnown = 10_000;

    /// <summary>The numbers, and what this node had received before they were counted.</summary>
    private readonly BoundedCache<Guid, (int? Count, Watermarks? Seen)> _known = new(MaxKnown, time);

    /// <summary>Null for guests, and if the number is not available.</summary>
    public async Task<int?> OfAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        if (Identity.AccountOf(user) is not { } account)
            return null;
        if (_known.Find(account, directory.Generation) is { } known && known.Age < CacheDurationOf(known.Value))
            return known.Value.Count;
        var (generation, seen) = (directory.Generation, directory.KnownSeen);
        try
        {
            return Cache(account, generation, await notifications.CountAsync(user, cancel).WaitAsync(QueryTimeout, time, cancel), seen);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or TimeoutException or DbException or OperationCanceledException)
        {
            return Cache(account, generation, null); // do not delay pages because of this number
        }
    }

    /// <summary>Removes the number from the cache after a change on this node.</summary>
    public void Forget(Guid account) => _known.Forget(account);

    /// <summary>The user has read something. This can only make the number lower.</summary>
    public void Lower(Guid account)
    {
        if (_known.Find(account, directory.Generation) is { Value.Count: > 0 })
            Forget(account);
    }

    /// <summary>The user has opened the list, so there are no new notifications.</summary>
    public void Seen(Guid account) => Cache(account, directory.Generation, 0);

    private TimeSpan CacheDurationOf((int? Count, Watermarks? Seen) known) =>
        known.Count is null ? RetryInterval
        : known.Count == 0 && known.Seen is not null && known.Seen == directory.KnownSeen ? QuietCacheDuration
        : CacheDuration;

    private int? Cache(Guid account, long generation, int? count, Watermarks? seen = null)
    {
        _known.Put(account, (count, seen), generation);
        return count;
    }
}
