using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.Screening;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>Applies the blocks and the checker to people for whom neither an invitation nor a required provider speaks.</summary>
internal sealed class ScreenedSignUp(SignUpRules rules, BlockList blocks, SignUpScreening screening, BoardSettingsReader settings)
    : ISignUpPart
{
    public async Task<Func<Func<Guid>, Guid, IEnumerable<NewRow>>> PlanAsync(EntryPage page, string? invitation, CancellationToken cancel)
    {
        if (settings.Current.Providers.IsOn || await rules.IsValidAsync(invitation, cancel))
            return (_, _) => [];
        var client = page.HttpContext.Connection.RemoteIpAddress;
        if (blocks.Has(client))
            page.ModelState.AddModelError(nameof(NewAccountPage.Name), T["Spam.NetworkBlocked"]);
        if (page.Address is { } address && blocks.FaultOf(address) is { } fault)
            page.ModelState.AddModelError(nameof(page.Address), fault);
        return page.ModelState.IsValid ? await screening.PlanAsync(client, page.Address, cancel) : (_, _) => [];
    }
}
