using System.Security.Claims;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>Describes the notifications of a feature's <see cref="NoticeKind"/>s when they are read. So they show only what exists and
/// what the reader can see at that time. A feature registers it as a service.</summary>
public interface INoticeDetails
{
    /// <summary>All items in the same order. Those of the feature have <see cref="Notification.Details"/>.</summary>
    Task<List<Notification>> AddAsync(List<Notification> items, ClaimsPrincipal user, CancellationToken cancel);
}
