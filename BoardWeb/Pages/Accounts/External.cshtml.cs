using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Moderation.Providers;
using Connect.BoardWeb.Pages.Administration;
using Connect.Node.Decisions;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>
/// The page after a sign-in at another site. It signs in known users, links a login to the current account, or lets a new user choose a
/// name.
/// </summary>
public sealed class ExternalModel(
    AccountReader accounts,
    ExternalLogins logins,
    SignInProviders providers,
    SignUpRules rules,
    Sessions sessions,
    ProviderSignIns signIns,
    ProviderPeople people,
    TrialProofs proofs
) : EntryPage
{
    [BindProperty]
    public string? Name { get; set; }

    [BindProperty(SupportsGet = true)]
    public string? ReturnUrl { get; set; }

    /// <summary>The error message; null if there is none.</summary>
    public string? Problem { get; private set; }

    /// <summary>Why the other site has refused the board's request, in its own words; null if it has not.</summary>
    public string? Cause { get; private set; }

    /// <summary>The claims of an administrator who has not met the rule that they tried; else null.</summary>
    public string? Received { get; private set; }

    /// <summary>What that administrator can change at the provider; null if it has sent the claim.</summary>
    public string? Advice { get; private set; }

    /// <summary>The displayed name of the other site.</summary>
    public string Site { get; private set; } = "";

    protected override bool AllowsGuests => true;

    public async Task<IActionResult> OnGetAsync(string? problem, string? site, CancellationToken cancel)
    {
        Site = providers.Named(site)?.Title ?? T["TheOtherSite"];
        Cause = problem == SignInErrors.Refused ? SignInErrors.CauseOf(Request) : null;
        var isFaultOfSite = problem is SignInErrors.Unavailable or SignInErrors.Refused;
        if (SignInErrors.Message(problem, Site) is { } words)
            return Stopped(words, isFaultOfSite ? StatusCodes.Status502BadGateway : StatusCodes.Status400BadRequest);
        if (await WhoAsync() is not var (who, link))
            return Stopped(SignInErrors.Message(SignInErrors.Invalid, Site)!);
        await signIns.ReportWithheldAsync(who, cancel);
        if (link is not null)
            return await LinkAsync(who, link, cancel);
        if (await logins.OwnerAsync(who.SubjectHash, cancel) is { } owner)
            return await SignInAsync(owner, who, cancel);
        if (signIns.WhyNot(who) is { } why)
            return Stopped(why, StatusCodes.Status403Forbidden);
        Name = who.ProposedName;
        return Page();
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        if (await WhoAsync() is not var (who, link) || link is not null)
            return Stopped(SignInErrors.Message(SignInErrors.Invalid, T["TheOtherSite"])!);
        if (await logins.OwnerAsync(who.SubjectHash, cancel) is { } owner)
            return await SignInAsync(owner, who, cancel); // the form was sent twice
        if (signIns.WhyNot(who) is { } why)
            return Stopped(why, StatusCodes.Status403Forbidden);
        Name = Name?.Trim();
        AddError(nameof(Name), AccountName.Fault(Name));
        await CheckEntryAsync(cancel);
        if (!ModelState.IsValid)
            return FormWithErrors();
        if (await logins.SignUpAsync(Name!, InvitationCode, who, EntryRows()) is not { } result)
            return Stopped(await rules.FaultAsync(InvitationCode, cancel) ?? T["InvitationInvalid"], StatusCodes.Status403Forbidden);
        if (result.Existing is not null)
        {
            if (await logins.OwnerAsync(who.SubjectHash, cancel) is { } made)
                return await SignInAsync(made, who, cancel);
            ModelState.AddModelError(nameof(Name), T["NameTaken"]);
            return FormWithErrors(StatusCodes.Status409Conflict);
        }
        await HttpContext.SignOutAsync(SignInProviders.Scheme);
        result = await ConfirmInvitedAsync(result);
        var created = await accounts.FindAsync(result.Ids[0], cancel) ?? new(result.Ids[0], Name!, null, SubjectState.Empty);
        await sessions.BeginAsync(HttpContext, await signIns.ApplyAsync(created, who, cancel));
        return Entered(created, SafeReturn(ReturnUrl), result);
    }

    private async Task<IActionResult> SignInAsync(Guid owner, ExternalIdentity who, CancellationToken cancel)
    {
        if (await accounts.FindAsync(owner, cancel) is not { } account)
            return Stopped(T["AccountNotHere"], StatusCodes.Status503ServiceUnavailable);
        await HttpContext.SignOutAsync(SignInProviders.Scheme);
        if (account.Link == ProviderLink.Missing && signIns.WhyNot(who) is null)
        {
            // The login was linked while its site had another name in the settings.
            using (Actors.OfProof(owner).Begin())
                await logins.LinkAsync(owner, who);
            account = account with { Link = ProviderLink.Present };
        }
        account = await signIns.ApplyAsync(account, who, cancel);
        if (account.Link != ProviderLink.NotNeeded && signIns.WhyNot(who, account) is { } why)
            return Stopped(why, StatusCodes.Status403Forbidden);
        if (!account.IsClosed)
            await logins.AdoptAsync(owner, who, cancel);
        await sessions.BeginAsync(HttpContext, account);
        return LocalRedirect(SafeReturn(ReturnUrl));
    }

    private async Task<IActionResult> LinkAsync(ExternalIdentity who, string link, CancellationToken cancel)
    {
        await HttpContext.SignOutAsync(SignInProviders.Scheme);
        if (Me is not { } me || me.ToString("N") != link)
            return Stopped(SignInErrors.Message(SignInErrors.NotLinked, Site)!);
        var state = (await HttpContext.AuthenticateAsync(SignInProviders.Scheme)).Properties;
        if (ProviderClaims.TrialOf(state) is { } rule && User.May(Right.ChangeSettings))
        {
            Received = state!.GetString(ProviderClaims.Received);
            if (state.GetString(ProviderClaims.Lacking) is { } claim)
                Advice = who.Withheld.Contains(rule.Key) ? T["Ours.Withheld"] : ClaimAdvice.SwitchFor(claim);
            return await EndTrialAsync(me, who, rule, cancel);
        }
        if (signIns.WhyNot(who) is { } why)
            return Stopped(why, StatusCodes.Status403Forbidden);
        var answer = await AddLinkAsync(me, who, "/account/sign-in", cancel);
        if (Problem is null && await accounts.FindAsync(me, cancel) is { } account)
            await signIns.ApplyAsync(account, who, cancel);
        return answer;
    }

    /// <summary>The first administrator gets no link, because the person needs this login for their own account.</summary>
    private async Task<IActionResult> EndTrialAsync(Guid me, ExternalIdentity who, ClaimRule rule, CancellationToken cancel)
    {
        if (who.Meets(rule) != true)
            return Stopped(T["Ours.TrialFailed", rule.Condition], StatusCodes.Status403Forbidden);
        var next = $"{OurPeopleModel.Address}?proof={Uri.EscapeDataString(proofs.Create(me, rule))}";
        return await people.FindAsync(me, [rule], cancel) is null ? LocalRedirect(next) : await AddLinkAsync(me, who, next, cancel);
    }

    private async Task<IActionResult> AddLinkAsync(Guid me, ExternalIdentity who, string next, CancellationToken cancel)
    {
        if (await logins.OwnerAsync(who.SubjectHash, cancel) is { } owner && owner != me)
        {
            var name = (await accounts.FindAsync(owner, cancel))?.Name ?? T["AnotherAccount"];
            return Stopped(T["LinkedToOther", Site, name], StatusCodes.Status409Conflict);
        }
        var links = await logins.OfAsync(me, cancel);
        if (links.Any(login => !login.IsImported && login.Provider == who.Provider && login.SubjectHash.SequenceEqual(who.SubjectHash)))
            return LocalRedirect(next);
        return links.Count >= ExternalLogins.MaxLinked
            ? Stopped(T["TooManyLinks", ExternalLogins.MaxLinked], StatusCodes.Status409Conflict)
            : Written(next, await logins.LinkAsync(me, who));
    }

    private async Task<(ExternalIdentity Who, string? Link)?> WhoAsync()
    {
        var ticket = await HttpContext.AuthenticateAsync(SignInProviders.Scheme);
        if (ExternalIdentity.From(ticket.Principal) is not { } who)
            return null;
        Site = providers.Named(who.Provider)?.Title ?? who.Provider;
        return (who, ticket.Properties?.Items.TryGetValue(SignInEndpoints.LinkTo, out var link) == true ? link : null);
    }

    private PageResult Stopped(string words, int status = StatusCodes.Status400BadRequest)
    {
        Problem = words;
        return FormWithErrors(status);
    }
}
