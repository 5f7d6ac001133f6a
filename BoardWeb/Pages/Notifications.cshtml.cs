using Connect.BoardWeb.Reading.Notifications;
using Microsoft.AspNetCore.Authorization;

namespace Connect.BoardWeb.Pages;

/// <summary>The user's notifications. Opening the first page marks them as seen.</summary>
[Authorize]
public sealed class NotificationsModel(NotificationReader notifications, ReadMarks marks) : BoardPage
{
    public NotificationPage Shown { get; private set; } = null!;

    public bool IsLaterPage { get; private set; }

    public async Task OnGetAsync(Guid? after, CancellationToken cancel)
    {
        IsLaterPage = after is not null;
        var arrived = await marks.BeginPageAsync(Me!.Value, Me.Value, cancel);
        Shown = await notifications.PageAsync(User, after, NotificationReader.PageSize, cancel);
        if (IsLaterPage || Me is not { } me || !HttpMethods.IsGet(Request.Method) || Request.Headers.ContainsKey("Sec-Purpose"))
            return;
        if (Shown.Latest is { } latest)
            await marks.AddAsync(me, me, latest, cancel, arrived);
    }
}
