using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.TwoFactor;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Html;
using Microsoft.AspNetCore.Mvc;
using OtpNet;
using QRCoder;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>Turns two-factor authentication on and off.</summary>
[Authorize]
[RequiresRecentSignIn]
public sealed class AccountTwoFactorModel(
    AccountReader accounts,
    SecondFactors factors,
    FormTickets tickets,
    Sessions sessions,
    PasswordConfirmation password
) : BoardPage
{
    private const string Address = "/account/two-factor";

    /// <summary>Null if it is off.</summary>
    public SecondFactor? Factor { get; private set; }

    /// <summary>The secret that is offered to the user's app.</summary>
    public string Secret { get; private set; } = OneTimeCodes.NewSecret();

    /// <summary>Contains <see cref="Secret"/>.</summary>
    public string Ticket { get; private set; } = "";

    /// <summary>Empty, except directly after it was turned on.</summary>
    public IReadOnlyList<string> RecoveryCodes { get; private set; } = [];

    /// <summary><see cref="Secret"/> as an SVG element. Screen readers get the secret as text instead.</summary>
    public HtmlString QrCode
    {
        get
        {
            var link = new OtpUri(OtpType.Totp, Secret, User.Identity!.Name, Request.Host.Host);
            using var data = QRCodeGenerator.GenerateQrCode(link.ToString(), QRCodeGenerator.ECCLevel.L);
            using var svg = new SvgQRCode(data);
            return new(svg.GetGraphic(pixelsPerModule: 4).Replace("<svg ", "<svg aria-hidden=\"true\" ", StringComparison.Ordinal));
        }
    }

    protected override bool AllowsReadOnlyUsers => true;

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        if (await accounts.FindAsync(Me!.Value, cancel) is not { } account)
            return NotFound();
        (Factor, Ticket) = (await factors.OfAsync(account.Id, cancel), tickets.Create(Address, account, Secret));
        return Page();
    }

    public async Task<IActionResult> OnPostOnAsync(string? ticket, string? code, CancellationToken cancel)
    {
        if (await tickets.ReadAsync(Address, ticket, cancel) is not var (account, secret) || account.Id != Me)
            return await AgainAsync(T["TwoFactorSetUpExpired"], cancel);
        Secret = secret;
        if (!await password.IsGivenAsync(this))
            return await AgainAsync(null, cancel);
        if (await factors.TurnOnAsync(account.Id, secret, code, cancel) is not var (codes, result))
            return await AgainAsync(T["TwoFactorWrong"], cancel);
        RecoveryCodes = codes;
        Remember(result);
        // Read the new sign-out time, so that this browser's session starts after it.
        await sessions.BeginAsync(HttpContext, await accounts.FindAsync(account.Id, cancel) ?? account);
        return Page();
    }

    public async Task<IActionResult> OnPostOffAsync(CancellationToken cancel)
    {
        if (!await password.IsGivenAsync(this))
            return await AgainAsync(null, cancel);
        return await factors.TurnOffAsync(Me!.Value, cancel) is { } result ? Written(Address, result) : LocalRedirect(Address);
    }

    /// <param name="fault">Null if a field shows the error.</param>
    private async Task<IActionResult> AgainAsync(string? fault, CancellationToken cancel)
    {
        await OnGetAsync(cancel);
        AddError("", fault);
        return FormWithErrors();
    }
}
