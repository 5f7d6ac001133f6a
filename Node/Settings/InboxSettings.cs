using System.Text;

namespace Connect.Node.Settings;

/// <summary>The mailbox from which the board reads replies and new topics (docs/use/mail.md). Only the ring has these settings, because any
/// node can become the reader.</summary>
public sealed record InboxSettings : IMailAccount
{
    /// <summary>The characters that an address can have before a plus sign and the secret of a reply (RFC 5321 allows 64).</summary>
    public const int MaxBeforeSecret = 15;

    private const int PortWithStartTls = 143;

    /// <summary>The IMAP server. Empty if the board reads no mail.</summary>
    public string Host { get; init; } = "";

    public int Port { get; init; } = 993;

    /// <summary>Null for what fits the port.</summary>
    public MailTls? Tls { get; init; }

    public string Account { get; init; } = "";

    public string Password { get; init; } = "";

    /// <summary>Where the refresh token is exchanged. Empty for a password.</summary>
    public string TokenUrl { get; init; } = "";

    public string ClientId { get; init; } = "";

    public string ClientSecret { get; init; } = "";

    public string RefreshToken { get; init; } = "";

    public string Scope { get; init; } = "";

    /// <summary>The address to which people reply.</summary>
    public string Address { get; init; } = "";

    /// <summary>Emails to <c>name+anything@domain</c> reach the mailbox too.</summary>
    public bool PlusAddressing { get; init; }

    /// <summary>Where emails go after they were handled.</summary>
    public string Folder { get; init; } = "Connect";

    /// <summary>The server whose <c>Authentication-Results</c> count. Empty if senders must confirm each new topic.</summary>
    public string AuthServer { get; init; } = "";

    /// <summary>When this mailbox was set up, in Unix seconds. The daemon sets it.</summary>
    public long Since { get; init; }

    /// <summary>The key for the secrets of replies. The daemon creates it.</summary>
    public string Key { get; init; } = "";

    /// <summary>The names of the values that decide who gets the secrets. If one changes, the secrets must be given again.</summary>
    public static IReadOnlyList<string> OfServer { get; } = ["host", "port", "tls", "account", "tokenUrl"];

    public static IReadOnlyList<string> Secrets { get; } = ["password", .. MailOAuth.Secrets];

    public bool IsSetUp => Host.Length > 0;

    public MailTls Encryption => Tls ?? (Port == PortWithStartTls ? MailTls.StartTls : MailTls.Tls);

    public static bool HasRoomForSecret(string address) => address.IndexOf('@', StringComparison.Ordinal) <= MaxBeforeSecret;

    /// <summary>Describes invalid values, for an operator.</summary>
    public IEnumerable<string> Faults()
    {
        if (Uri.CheckHostName(Host) == UriHostNameType.Unknown)
        {
            yield return "inbox:host must be the name or the address of an IMAP server. To read no email, unset inbox";
            yield break;
        }
        if (Port is < 1 or > 65535)
            yield return "inbox:port must be 1 to 65535";
        if (!Enum.IsDefined(Encryption))
            yield return "inbox:tls must be tls, starttls or none";
        if (Encryption == MailTls.None && !new UriBuilder("imap", Host).Uri.IsLoopback)
            yield return "inbox:tls can be none only for a server on this machine, because others could read the password";
        if (Account.Length == 0)
            yield return "inbox:account is missing";
        if (TokenUrl.Length == 0 && Password.Length == 0)
            yield return "inbox:password is missing. A stored one is used only with the same host, port, tls and account";
        foreach (var fault in MailOAuth.Faults(this, RingSettings.Inbox))
            yield return fault;
        if (!System.Net.Mail.MailAddress.TryCreate(Address, out var parsed) || parsed.Address != Address || !Ascii.IsValid(Address))
            yield return "inbox:address must be the email address of the mailbox";
        if (PlusAddressing && !HasRoomForSecret(Address))
            yield return $"inbox:plusAddressing needs an address with at most {MaxBeforeSecret} characters before the @";
        if (Folder.Length == 0 || Folder.Equals("INBOX", StringComparison.OrdinalIgnoreCase))
            yield return "inbox:folder must be another folder than INBOX";
        if (AuthServer.Any(c => char.IsWhiteSpace(c) || c == ';'))
            yield return "inbox:authServer must be the first word of the header Authentication-Results, like mx.example.org";
    }

    /// <summary>Never prints a secret.</summary>
    public override string ToString() => $"{Host}:{Port}";
}
