using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Mail;

/// <param name="Address">Empty if the address was removed.</param>
/// <param name="Confirmed">The owner of the address has confirmed it.</param>
public sealed record NewMailAddress(Guid Id, Guid Account, string Address, bool Confirmed)
    : NewRow(Id, CoreTables.MailAddress, [Account, Address, Confirmed]);

/// <param name="Address">Empty if the request was withdrawn.</param>
/// <param name="Replaces">The id of the row with the confirmed address.</param>
public sealed record NewAddressRequest(Guid Id, Guid Account, string Address, Guid Replaces)
    : NewRow(Id, CoreTables.AddressRequest, [Account, Address, Replaces]);

/// <param name="Frequency">One of <see cref="DigestFrequency.All"/>.</param>
public sealed record NewDigestChoice(Guid Id, Guid Account, string Frequency) : NewRow(Id, CoreTables.DigestChoice, [Account, Frequency]);

/// <param name="Period">See <see cref="DigestPeriod.At"/>.</param>
/// <param name="Outcome">One of <see cref="DigestOutcome"/>.</param>
public sealed record NewDigestSent(Guid Id, Guid Account, int Period, string Outcome)
    : NewRow(Id, CoreTables.DigestSent, [Account, Period, Outcome]);
