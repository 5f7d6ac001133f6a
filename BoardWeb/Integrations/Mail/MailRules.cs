using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>The rules for email addresses, and limits for requested emails.</summary>
public static partial class MailRules
{
    /// <summary>The maximum length of an address in characters (RFC 5321).</summary>
    public const int MaxAddress = 254;

    /// <summary>
    /// The maximum number of confirmation emails in 24 hours, for one account and to one address. So nobody can use the board to send spam.
    /// </summary>
    public const int MaxConfirmations = 3;

    /// <summary>The maximum number of password reset emails for an account in 24 hours.</summary>
    public const int MaxResets = 3;

    /// <summary>
    /// The error in an address, or null. Quotes, comments and non-ASCII characters are not allowed, so the text is always a single address.
    /// </summary>
    public static string? Fault(string? address) =>
        address is null || address.Length > MaxAddress || !Pattern().IsMatch(address) ? T["MailAddressInvalid"] : null;

    [GeneratedRegex(
        @"\A[A-Za-z0-9!#$%&'*+/=?^_`{|}~-]+(\.[A-Za-z0-9!#$%&'*+/=?^_`{|}~-]+)*"
            + @"@([A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?\.)+([A-Za-z]{2,63}|[Xx][Nn]--[A-Za-z0-9-]{0,58}[A-Za-z0-9])\z",
        RegexOptions.CultureInvariant | RegexOptions.NonBacktracking
    )]
    private static partial Regex Pattern();
}
