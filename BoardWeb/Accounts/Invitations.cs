using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.Node.Database;
using Microsoft.AspNetCore.DataProtection;

namespace Connect.BoardWeb.Accounts;

public enum InvitationState
{
    Open,
    Revoked,
    Expired,
    UsedUp,

    /// <summary>Its creator is no moderator any more, or is banned. It works again if that is undone.</summary>
    CreatorGone,
}

/// <summary>An invitation as it is now.</summary>
/// <param name="Code">The end of its link; null if its key was revoked, which ends it.</param>
/// <param name="AddsTo">Its group, unless that is deleted, or its creator cannot add people to it any more.</param>
public sealed record Invitation(StoredInvitation Stored, string? Code, InvitationState State, Guid? AddsTo)
{
    public bool IsOpen => State == InvitationState.Open;
}

/// <summary>Says who can add people to a group. Groups are in a layer above accounts.</summary>
public interface IInvitationGroups
{
    /// <summary>False also for a group that is deleted or unknown.</summary>
    Task<bool> MayAddAsync(ClaimsPrincipal user, Guid group, CancellationToken cancel);
}

/// <summary>Makes the codes of invitations, and decides whether one works.</summary>
public sealed class Invitations(
    InvitationTable table,
    BoardSettingsReader settings,
    AccountCache accounts,
    IInvitationGroups groups,
    IDataProtectionProvider protection,
    TimeProvider time
)
{
    /// <summary>32 characters, without those that people confuse. So a code has 80 bits.</summary>
    private const string Alphabet = "23456789abcdefghijkmnpqrstuvwxyz";

    private const int CodeLength = 16;

    private readonly IDataProtector _protector = protection.CreateProtector("invitation-code");

    /// <summary>A random code, with the two forms in which it is stored.</summary>
    public (string Code, byte[] Hash, string Sealed) NewCode()
    {
        var code = RandomNumberGenerator.GetString(Alphabet, CodeLength);
        return (code, HashOf(code), _protector.Protect(code));
    }

    /// <summary>Null if no stored invitation has this code. Upper case does not matter.</summary>
    public async Task<Invitation?> FindAsync(string? code, CancellationToken cancel) =>
        code is { Length: CodeLength } && await table.WithHashAsync(HashOf(code), cancel) is { } stored
            ? await ViewAsync(stored, cancel)
            : null;

    public async Task<Invitation> ViewAsync(StoredInvitation stored, CancellationToken cancel)
    {
        var (code, now) = (CodeOf(stored), time.GetUtcNow());
        var creator = await accounts.FindAsync(stored.Creator, cancel);
        var hasCreator = creator is not null && await accounts.StillMayAsync(creator.Id, stored.Id, Right.Invite, cancel);
        var state = stored switch
        {
            _ when stored.IsRevoked || code is null || stored.Revocation < settings.Current.Revocation => InvitationState.Revoked,
            // One from a clock that was ahead would be valid for too long.
            _ when stored.ExpiresAt <= now || stored.Id > Uuid7.Horizon(now) => InvitationState.Expired,
            _ when stored.Uses >= stored.MaxUses => InvitationState.UsedUp,
            _ when !hasCreator => InvitationState.CreatorGone,
            _ => InvitationState.Open,
        };
        var adds = hasCreator && stored.Group is { } group && await groups.MayAddAsync(Identity.Of(creator!, "link", now), group, cancel);
        return new(stored, code, state, adds ? stored.Group : null);
    }

    private static byte[] HashOf(string code) => SHA256.HashData(Encoding.UTF8.GetBytes(code.ToLowerInvariant()));

    /// <summary>A node that was locked out knows the old keys, and so the codes.</summary>
    private string? CodeOf(StoredInvitation stored)
    {
        try
        {
            return _protector.Unprotect(stored.SealedCode);
        }
        catch (Exception e) when (e is CryptographicException or FormatException)
        {
            return null;
        }
    }
}
