using System.Security.Cryptography;
using Connect.BoardWeb.Data.KeyRing;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Accounts.External;

/// <summary>Shows on any node that an administrator has just signed in at a provider, and has met a rule.</summary>
public sealed class TrialProofs(ExpiringTokens protection)
{
    /// <summary>Enough to read the list of people who would lose access.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(30);

    private readonly ExpiringTokens _protector = protection.For("provider-trial");

    public string Create(Guid account, ClaimRule rule) => _protector.Protect($"{account:N} {rule.Value}", Lifetime);

    /// <summary>Null if the proof is invalid, too old, or that of somebody else.</summary>
    public ClaimRule? Read(Guid account, string? proof)
    {
        try
        {
            return proof is not null && _protector.Unprotect(proof).Split(' ', 2) is [var by, var rule] && by == $"{account:N}"
                ? ClaimRule.Parse(rule)
                : null;
        }
        catch (Exception e) when (e is CryptographicException or FormatException)
        {
            return null;
        }
    }
}
