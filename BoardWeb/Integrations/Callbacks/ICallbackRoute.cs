using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Callbacks;

/// <summary>A way to tell people about notifications while they are away, registered as a service (docs/use/mail.md).</summary>
public interface ICallbackRoute
{
    /// <summary>A table whose <see cref="Table.Owner"/> column has every account that can have a target; null if nobody has one.
    /// </summary>
    Table? Subscribers { get; }

    /// <summary>Where this account wants to be called now.</summary>
    Task<IReadOnlyList<CallbackTarget>> TargetsAsync(AccountView account, CancellationToken cancel);
}

/// <summary>A mailbox or a device.</summary>
/// <param name="Id">The same on all nodes.</param>
/// <param name="Since">Notifications with a lower id are from before it was turned on.</param>
/// <param name="Delay">The time that the person has to see a notification on the board first.</param>
/// <param name="FirstPause">The pause after a failure. Each further pause is twice as long.</param>
/// <param name="SendAsync">Tries once, with a deadline. It runs in <paramref name="Language"/>.</param>
public sealed record CallbackTarget(
    Guid Id,
    Guid Since,
    CultureInfo Language,
    TimeSpan Delay,
    TimeSpan FirstPause,
    Func<CallbackMessage, CancellationToken, Task<MailOutcome>> SendAsync
)
{
    /// <summary>It gets every post of the followed channels instead of notifications, without their limits.</summary>
    public bool IsList { get; init; }

    /// <summary>As <see cref="MailPace.WaitAsync"/>; null if it has no rate. Only one target of a turn can have it.</summary>
    public Func<bool, CancellationToken, Task<bool>>? WaitAsync { get; init; }
}

/// <summary>How long a notification stays unseen before it is sent. A page that is open marks a new post as read within seconds.</summary>
public sealed record CallbackDelays(TimeSpan Mail, TimeSpan Push)
{
    public static readonly CallbackDelays Default = new(TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(5));

    public TimeSpan Shortest => Mail < Push ? Mail : Push;
}
