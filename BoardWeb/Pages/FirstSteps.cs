using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Ring;

namespace Connect.BoardWeb.Pages;

/// <summary>The first steps for the administrator of a new board.</summary>
/// <param name="All">Each with its page, a description, and whether it is done.</param>
public sealed record FirstSteps(IReadOnlyList<(string Address, string Text, bool IsDone)> All)
{
    /// <summary>Null if all steps are done, if an administrator closed the list, or for other users.</summary>
    public static async Task<FirstSteps?> FindAsync(
        ClaimsPrincipal user,
        BoardSettings settings,
        IReadOnlyList<ChannelView> channels,
        AccountReader accounts,
        bool sendsMail,
        ConsoleClient daemon,
        CancellationToken cancel
    )
    {
        if (settings.HasStarted || !user.May(Right.ChangeSettings))
            return null;
        var hasOwner = settings.HasOwner || await accounts.FindAsync(Identity.AccountOf(user)!.Value, cancel) is { PasswordHash: not null };
        var isProtected = settings.Entry.AsksQuestion || settings.Entry.ConfirmsAddress || settings.SignUp != SignUpPolicy.Everybody;
        var steps = new FirstSteps([
            ("/settings/owner", T["FirstStep.Account"], hasOwner),
            ("/settings#name", T["FirstStep.Name"], settings.Name is not null),
            ("/admin/appearance", T["FirstStep.Logo"], settings.HasLogo),
            ("/settings#welcome", T["FirstStep.Welcome"], settings.Welcome.Length > 0 || settings.HasRules),
            ("/admin/pages", T["FirstStep.Imprint"], settings.HasPages),
            ("/admin/mail", T["FirstStep.Mail"], sendsMail || settings.Entry.Contact.Length > 0),
            ("/admin/backups", T["FirstStep.Backup"], await daemon.HasBackupAsync(cancel)),
            ("/admin/sign-up", T["FirstStep.Spam"], isProtected),
            ("/new-channel", T["FirstStep.Channels"], channels.Count > 1), // every board begins with one
            ("/admin/invitations", T["FirstStep.Invite"], (await accounts.NewestAsync(3, cancel)).Count > (settings.HasOwner ? 2 : 1)),
        ]);
        return steps.All.All(s => s.IsDone) ? null : steps;
    }
}
