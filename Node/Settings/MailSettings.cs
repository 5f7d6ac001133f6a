namespace Connect.Node.Settings;

/// <summary>Settings for outgoing mail.</summary>
public sealed class MailSettings : IMailAccount
{
    /// <summary>The mail server (SMTP). Empty by default: the board sends no mail.</summary>
    public string Host { get; set; } = "";

    /// <summary>The port of the mail server. 587 by default.</summary>
    public int Port { get; set; } = 587;

    /// <summary>The encryption of the connection. <c>None</c> is allowed only for a mail server on this machine.</summary>
    public MailTls Tls { get; set; } = MailTls.StartTls;

    /// <summary>The sender's address.</summary>
    public string From { get; set; } = "";

    /// <summary>The account on the mail server. Empty if it needs none.</summary>
    public string Account { get; set; } = "";

    /// <summary>A file with the account's password. Only its owner may read it.</summary>
    public string PasswordFile { get; set; } = "";

    /// <summary>The password, also if it comes from <see cref="PasswordFile"/>. It is not accepted from a settings file.</summary>
    public string Password { get; set; } = "";

    /// <inheritdoc/>
    public string TokenUrl { get; set; } = "";

    public string ClientId { get; set; } = "";

    /// <summary>Like <see cref="RefreshToken"/>, it is not accepted from a settings file.</summary>
    public string ClientSecret { get; set; } = "";

    /// <inheritdoc/>
    public string RefreshToken { get; set; } = "";

    /// <inheritdoc/>
    public string Scope { get; set; } = "";

    /// <summary>The beginning of links in emails. Empty by default: <see cref="WebSettings.LinksBegin"/>.</summary>
    public string BoardUrl { get; set; } = "";

    /// <summary>The number of emails that the mail server accepts in a minute. 0 by default: no limit.</summary>
    public int PerMinute { get; set; }

    /// <summary>The hour at which digests are sent, in UTC. 6.</summary>
    public int DigestHour { get; set; } = 6;

    /// <summary>The delay before a refused mail is sent again, in seconds. Further delays grow. 60.</summary>
    public int RetrySeconds { get; set; } = 60;

    public bool IsSetUp => Host.Length > 0;

    /// <summary>Describes invalid values, for an operator.</summary>
    public IEnumerable<string> Faults()
    {
        if (!IsSetUp)
            yield break;
        if (Uri.CheckHostName(Host) == UriHostNameType.Unknown)
        {
            yield return "mail:host must be the name or the address of a mail server. The port is in mail:port";
            yield break;
        }
        if (Port is < 1 or > 65535)
            yield return "mail:port must be 1 to 65535";
        if (!Enum.IsDefined(Tls))
            yield return "mail:tls must be starttls, tls or none";
        if (Tls == MailTls.None && !new UriBuilder("smtp", Host).Uri.IsLoopback)
            yield return "mail:tls can be none only for a mail server on this machine, because emails would be sent unencrypted";
        if (
            From.Length > 254
            || From.IndexOf('@', StringComparison.Ordinal) < 1
            || From.Any(c => char.IsControl(c) || char.IsWhiteSpace(c))
        )
            yield return "mail:from must be the sender's email address";
        if (Account.Length > 0 && Password.Length == 0 && PasswordFile.Length == 0 && TokenUrl.Length == 0)
            yield return "mail:account has no password: name a file with mail:passwordFile, or remove the account";
        foreach (var fault in MailOAuth.Faults(this, "mail"))
            yield return fault;
        if (BoardUrl.Length > 0 && !(Uri.TryCreate(BoardUrl, UriKind.Absolute, out var board) && board.Scheme is "http" or "https"))
            yield return "mail:boardUrl must be the address that users type, like https://board.example";
        if (PerMinute < 0)
            yield return "mail:perMinute must be the number of emails that the mail server accepts in a minute, or 0 for no limit";
        if (DigestHour is < 0 or > 23)
            yield return "mail:digestHour must be 0 to 23";
        if (RetrySeconds is < 1 or > 3600)
            yield return "mail:retrySeconds must be 1 to 3600";
    }
}

/// <summary>Encryption that starts after a plain-text command (port 587), from the beginning (port 465), or none.</summary>
public enum MailTls
{
    StartTls,
    Tls,
    None,
}
