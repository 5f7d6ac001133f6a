using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.KeyRing;
using Microsoft.AspNetCore.Authentication;

namespace Connect.BoardWeb.Accounts;

/// <summary>Decrypts each session cookie once, as long as its key is not revoked. Each request still checks whether the session has
/// expired or ended (<see cref="Sessions"/>).</summary>
public sealed class DecryptedTickets(ISecureDataFormat<AuthenticationTicket> inner, KeyRingRepository keys)
    : ISecureDataFormat<AuthenticationTicket>
{
    /// <summary>16 MiB: about 5,000 sessions.</summary>
    private const int MaxBytes = 16 << 20;

    /// <summary>The approximate size of a ticket without its cookie.</summary>
    private const int TicketBytes = 2500;

    private readonly Cache<string, (AuthenticationTicket Ticket, int Length)> _known = new(MaxBytes)
    {
        SizeOf = known => TicketBytes + (sizeof(char) * known.Length),
    };

    public string Protect(AuthenticationTicket data) => inner.Protect(data);

    public string Protect(AuthenticationTicket data, string? purpose) => inner.Protect(data, purpose);

    public AuthenticationTicket? Unprotect(string? protectedText) => Unprotect(protectedText, null);

    public AuthenticationTicket? Unprotect(string? protectedText, string? purpose)
    {
        if (protectedText is null || purpose is not null || !keys.HasKeyOf(protectedText))
            return inner.Unprotect(protectedText, purpose);
        // Requests get copies, because they can change them.
        if (_known.TryGet(protectedText, out var known))
            return known.Ticket.Clone();
        var ticket = inner.Unprotect(protectedText);
        if (ticket is not null)
            _known.Put(protectedText, (ticket.Clone(), protectedText.Length));
        return ticket;
    }
}
