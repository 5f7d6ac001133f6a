namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>What an email is for. Each has a text <c>MailKind.VALUE</c>.</summary>
public static class MailKind
{
    /// <summary>The board sends these. An answer says why a received email was refused, or asks to confirm it.</summary>
    public const string Notification = "notification",
        Digest = "digest",
        Link = "link",
        Alert = "alert",
        Staff = "staff",
        Summary = "summary",
        Announcement = "announcement",
        Invitation = "invitation",
        Answer = "answer";

    /// <summary>The board receives these.</summary>
    public const string Reply = "reply",
        Topic = "topic",
        PublicTopic = "public-topic",
        Bounce = "bounce";

    public static readonly IReadOnlyList<string> Received = [Reply, Topic, PublicTopic, Bounce];

    public static readonly IReadOnlyList<string> All =
    [
        Notification,
        Digest,
        Link,
        Alert,
        Staff,
        Summary,
        Announcement,
        Invitation,
        Answer,
        .. Received,
    ];

    /// <summary>Such an email can tell that somebody wrote in a private place. That includes an automatic or oversized one: it can answer
    /// the email about a private message.</summary>
    public static bool CanBePrivate(string kind, string result) =>
        kind is not (Link or Alert or Announcement or Invitation or PublicTopic)
        && result is not (MailResult.UnknownSender or MailResult.NoSecret);
}

/// <summary>What became of an email, and why. Each has a text <c>MailResult.VALUE</c>.</summary>
public static class MailResult
{
    /// <summary>For sent emails.</summary>
    public const string Sent = "sent",
        Paused = "paused",
        NoMailbox = "no-mailbox",
        Refused = "refused",
        Later = "later",
        NoRelaying = "no-relaying",
        NeedsAccount = "needs-account",
        WrongAccount = "wrong-account",
        NoToken = "no-token",
        SenderRefused = "sender-refused",
        SenderLimit = "sender-limit",
        SenderFull = "sender-full",
        NoEncryption = "no-encryption",
        Unreachable = "unreachable",
        InDoubt = "in-doubt";

    /// <summary>For received emails.</summary>
    public const string Posted = "posted",
        Held = "held",
        Asked = "asked",
        Automatic = "automatic",
        UnknownSender = "unknown-sender",
        NoSecret = "no-secret",
        WrongSender = "wrong-sender",
        EndedSecret = "ended-secret",
        NotAllowed = "not-allowed",
        Invalid = "invalid",
        TooLarge = "too-large",
        Empty = "empty",
        Limit = "limit",
        Bounced = "bounced";

    public static IReadOnlyList<string> All { get; } = [.. typeof(MailResult).GetFields().Select(f => f.GetValue(null)).OfType<string>()];
}
