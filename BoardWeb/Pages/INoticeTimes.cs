using System.Security.Claims;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Pages;

/// <summary>A time in the text of a notification.</summary>
/// <param name="Words">The part of the text that names it, with its zone.</param>
public sealed record NoticeTime(string Words, DateTimeOffset At);

/// <summary>Finds the times in notifications, which the list then shows in the browser's zone. A feature registers it as a
/// service.</summary>
public interface INoticeTimes
{
    /// <summary>By the id of the notification. Those without a time are left out.</summary>
    Task<Dictionary<Guid, NoticeTime>> OfAsync(IReadOnlyList<Notification> items, ClaimsPrincipal user, CancellationToken cancel);
}
