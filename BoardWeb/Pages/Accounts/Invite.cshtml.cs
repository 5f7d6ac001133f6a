using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations.Inviting;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>The link of an invitation. For guests it keeps the invitation in a cookie and leads to the sign-up. Members can join its
/// group.</summary>
public sealed class InviteModel(Invitations invitations, InvitedMembers members) : BoardPage
{
    public GroupOffer Offer { get; private set; } = null!;

    private string Code => Route("code");

    private string Here => $"/invite/{Uri.EscapeDataString(Code)}";

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        var invitation = await invitations.FindAsync(Code, cancel);
        if (Me is not null)
        {
            Offer = await members.OfferAsync(User, invitation, cancel);
            return Page();
        }
        var kept = LastWrite.OptionsFor(HttpContext, SignUpRules.Validity);
        Response.Cookies.Append(SignUpRules.Cookie, Code, kept);
        if (Request.Query[InvitedAddresses.Parameter] is [{ Length: > 0 and <= InvitedAddresses.MaxProof } proof])
            Response.Cookies.Append(InvitedAddresses.Cookie, proof, kept);
        // Somebody who signs in instead comes back to join the group.
        var hasGroup = invitation is { IsOpen: true, AddsTo: not null };
        return LocalRedirect(hasGroup ? $"/signup?returnUrl={Uri.EscapeDataString(Here)}" : "/signup");
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        var outcome = await members.JoinAsync(User, Code, cancel);
        Offer = new(null, false, outcome.Refusal?.Reason);
        return Written(Here, outcome);
    }
}
