using System.Security.Cryptography;
using Connect.BoardWeb.Accounts;
using Microsoft.AspNetCore.DataProtection;

namespace Connect.BoardWeb.Integrations.Inviting;

/// <summary>The address to which an invitation was sent.</summary>
/// <param name="IsProven">The person has come by the link in that email, so it needs no confirmation.</param>
public sealed record InvitedAddress(string Address, bool IsProven)
{
    public bool Confirms(string? entered) => IsProven && Address.Equals(entered, StringComparison.OrdinalIgnoreCase);
}

/// <summary>Says to which address an invitation was sent. Its creator sees its link too, so the email's link has a proof of its own. The
/// proof is stored nowhere.</summary>
public sealed class InvitedAddresses(Invitations invitations, MailedInvitations mailed, IDataProtectionProvider protection)
{
    /// <summary>The parameter of the link with the proof, and the cookie that keeps it until the sign-up.</summary>
    public const string Parameter = "mail",
        Cookie = SignUpRules.Cookie + "-mail";

    /// <summary>In characters. Real ones are shorter.</summary>
    public const int MaxProof = 500;

    private readonly IDataProtector _protector = protection.CreateProtector("invitation-mail");

    public string ProofOf(InvitationMail mail) => _protector.Protect($"{mail.Id:N}");

    /// <summary>Null unless the code is that of an open invitation with an email.</summary>
    public async Task<InvitedAddress?> FindAsync(string? code, string? proof, CancellationToken cancel) =>
        await invitations.FindAsync(code, cancel) is { IsOpen: true } invitation
        && await mailed.OfAsync([invitation.Stored.Id], cancel) is [{ Address.Length: > 0 } mail, ..]
            ? new(mail.Address, Proves(proof, mail))
            : null;

    private bool Proves(string? proof, InvitationMail mail)
    {
        try
        {
            return proof is { Length: > 0 and <= MaxProof } && _protector.Unprotect(proof) == $"{mail.Id:N}";
        }
        catch (Exception e) when (e is CryptographicException or FormatException)
        {
            return false;
        }
    }
}
