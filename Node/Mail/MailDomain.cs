using Connect.Node.Settings;

namespace Connect.Node.Mail;

/// <summary>The domain in each Message-Id and in the greeting (EHLO). Mail servers refuse a host name without a dot, and the name of the
/// machine differs between nodes.</summary>
public static class MailDomain
{
    private const string Fallback = "localhost.localdomain";

    /// <summary>The domain of the sender's address, or else that of the board's address, in ASCII.</summary>
    public static string Of(NodeSettings settings)
    {
        string[] addresses = [$"https://{settings.AlertMail().From.Split('@')[^1]}", settings.Web.PublicUrl];
        return addresses
            .Select(a => Uri.TryCreate(a, UriKind.Absolute, out var url) && url.HostNameType == UriHostNameType.Dns ? url.IdnHost : "")
            .Select(host => host.TrimEnd('.'))
            .FirstOrDefault(host => host.Contains('.', StringComparison.Ordinal))
            ?? Fallback;
    }
}
