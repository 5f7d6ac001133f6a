using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Integrations.Inviting;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Ring;

namespace Connect.BoardWeb.Pages;

/// <summary>The first steps for the administrator of a new board.</summary>
/// <param name="All">Each with its page, a description, and whether it is done.</param>
public sealed record FirstSteps(IReadOnlyList<(string Address, string Text, bool IsDone)> All)
{
    /// <summary>So many open steps are shown. The others are folded.</summary>
    public const int Shown = 3;
}

/// <summary>Finds out which of the <see cref="FirstSteps"/> work.</summary>
public sealed class FirstStepChecks(
    BoardSettingsReader board,
    AccountReader accounts,
    MailSender mail,
    RelayHealth relay,
    MailAddresses addresses,
    MailedInvitations invitations,
    DemoRows demos,
    ConsoleClient daemon
)
{
    /// <summary>Null if all steps are done, if an administrator closed the list, or for other users.</summary>
    public async Task<FirstSteps?> FindAsync(ClaimsPrincipal user, IReadOnlyList<ChannelView> channels, CancellationToken cancel)
    {
        var settings = board.Current;
        if (settings.HasStarted || !user.May(Right.ChangeSettings))
            return null;
        var hasOwner =
            settings.HasOwner
            || settings.Providers.IsOn
            || await accounts.FindAsync(Identity.AccountOf(user)!.Value, cancel) is { PasswordHash: not null };
        var isProtected =
            settings.Providers.IsOn
            || settings.Entry.AsksQuestion
            || (settings.Entry.ConfirmsAddress && mail.IsSetUp)
            || settings.SignUp != SignUpPolicy.Everybody;
        var sendsMail = await relay.WorksAsync(cancel);
        var demo = await demos.FindAsync(cancel);
        var ownChannels = channels.Count(channel => !channel.IsDeleted && !demo.HasCreated(channel.Id, channel.Origin));
        List<(string Address, string Text, bool IsDone)> steps =
        [
            ("/settings/owner", T["FirstStep.Account"], hasOwner),
            ("/settings#name", T["FirstStep.Name"], settings.Name is not null),
            ("/admin/appearance", T["FirstStep.Logo"], settings.HasLogo),
            ("/settings#welcome", T["FirstStep.Welcome"], settings.Welcome.Length > 0 || settings.HasRules),
            ("/admin/pages", T["FirstStep.Imprint"], settings.HasPages && HasBothPages(settings)),
            ("/admin/mail", mail.IsSetUp && !sendsMail ? T["FirstStep.MailUnproven"] : T["FirstStep.Mail"], sendsMail),
            ("/account/mail", T["FirstStep.Address"], mail.IsSetUp && await HasAddressAsync(user, cancel)),
            ("/admin/backups", T["FirstStep.Backup"], await daemon.HasBackupAsync(cancel)),
            ("/admin/sign-up", T["FirstStep.Spam"], isProtected),
            ("/new-channel", T["FirstStep.Channels"], ownChannels > 1), // every board begins with one
            ("/admin/invitations", T["FirstStep.Invite"], await invitations.AnyWorksAsync(cancel)),
        ];
        if (
            !settings.IsFoundedNew
            && await WereDoneEarlierAsync(settings, steps.Where(s => !s.IsDone).Select(s => s.Address), channels.Count, cancel)
        )
            return null;
        if (demo.IsPresent)
            steps.Insert(1, ("/admin/demo", T["Demo.Remove"], false));
        return steps.TrueForAll(step => step.IsDone) ? null : new(steps);
    }

    /// <summary>The user has a confirmed address, so reports and a reset of their password can reach them.</summary>
    public async Task<bool> HasAddressAsync(ClaimsPrincipal user, CancellationToken cancel) =>
        await addresses.InUseAsync(Identity.AccountOf(user)!.Value, cancel) is not null;

    /// <summary>Earlier releases asked for less, and stored nothing when the list was finished. It must not come back.</summary>
    private async Task<bool> WereDoneEarlierAsync(
        BoardSettings settings,
        IEnumerable<string> open,
        int channels,
        CancellationToken cancel
    ) =>
        open.All(step =>
            step switch
            {
                "/admin/pages" => settings.HasPages,
                "/admin/mail" => mail.IsSetUp || settings.Entry.Contact.Length > 0,
                "/admin/sign-up" => settings.Entry.ConfirmsAddress,
                "/new-channel" => channels > 1,
                _ => step is "/account/mail" or "/admin/invitations" or "/admin/backups",
            }
        )
        && (await accounts.NewestAsync(3, cancel)).Count > (settings.HasOwner ? 2 : 1);

    /// <summary>They can have any address, but guests must be able to read them.</summary>
    private static bool HasBothPages(BoardSettings settings) =>
        settings.Look.Pages.Count(page => page.Slug != FreePage.Terms && page.Readers <= ShownTheme.ReaderOf(settings, Identity.Guest)) > 1;
}
