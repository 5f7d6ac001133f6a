using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>
/// The number of new notifications in the page header. It is cached for each user, and left out if the database does not answer quickly.
/// </summary>
public sealed class NotificationCount(NotificationReader notifications, Versions versions)
{
    /// <summary>The maximum number of accounts and their topics, 16 bytes each.</summary>
    private const int MaxIds = 500_000;

    /// <summary>The size of an entry without its topics, in ids.</summary>
    private const int EntryIds = 25;

    /// <summary>How long a page waits for a number. 300 ms.</summary>
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromMilliseconds(300);

    private readonly Cache<Viewer, (int Count, List<Guid> Topics)> _known = new(MaxIds, versions, (viewer, known) =>
        known
            .Topics.Select(topic => versions.Of(topic, CoreTables.Post, CoreTables.Topic))
            .Append(versions.Of(CoreTables.Decision))
            .Append(versions.Of(viewer.Account!.Value, CoreTables.Mention, CoreTables.Attention))
            .Append(known.Count > 0 ? versions.Of(viewer.Account.Value, CoreTables.ReadMark) : 0)
            .Max()
    )
    {
        SizeOf = known => EntryIds + known.Topics.Count,
    };

    /// <summary>Null for guests, and if the number is not available.</summary>
    public async Task<int?> OfAsync(ClaimsPrincipal user, CancellationToken cancel) =>
        Viewer.Of(user) is { Account: not null } viewer
            ? (await QuicklyAsync(_known.GetAsync(viewer, () => notifications.CountWithTopicsAsync(user, default), cancel)))?.Count
            : null;

    /// <summary>Null if the number takes long or fails. No page is delayed because of it.</summary>
    internal static async ValueTask<T?> QuicklyAsync<T>(ValueTask<T> number)
        where T : struct
    {
        try
        {
            return number.IsCompleted ? await number : await number.AsTask().WaitAsync(QueryTimeout);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or TimeoutException or DbException or OperationCanceledException)
        {
            return null;
        }
    }
}
