using System.IO.Enumeration;

namespace Connect.Node.Settings;

/// <summary>The SMTP or IMAP server of a provider.</summary>
/// <param name="Right">The permission that the account needs; null if it needs an app password.</param>
/// <param name="TokenUrl">Null if it accepts a password.</param>
/// <param name="PerMinute">Null if the provider names no rate.</param>
public sealed record PresetServer(string Host, int Port, string Tls, string? Right = null, string? TokenUrl = null, int? PerMinute = null)
{
    /// <summary>As settings, by keys like <c>host</c>.</summary>
    public Dictionary<string, string> Values =>
        new (string Key, string Value)[]
        {
            ("host", Host),
            ("port", $"{Port}"),
            ("tls", Tls),
            ("tokenUrl", $"{TokenUrl}"),
            ("perMinute", $"{PerMinute}"),
        }
            .Where(each => each.Value.Length > 0)
            .ToDictionary();

    /// <summary>Whether a host is this server, in any region.</summary>
    public bool Has(string? host) => FileSystemName.MatchesSimpleExpression(Host.Replace("{region}", "*", StringComparison.Ordinal), host);
}

/// <summary>What an email provider documents about its servers (docs/use/mail.md). It fills in settings, and is not stored.</summary>
/// <param name="PerDay">The emails that a new account can send in 24 hours; null if that is not known.</param>
public sealed record MailPreset(string Name, string Title, PresetServer Smtp, PresetServer? Imap, int? PerDay)
{
    private const string MicrosoftTokens = "https://login.microsoftonline.com/{tenant}/oauth2/v2.0/token";

    private static readonly string[] Blanks = ["{tenant}", "{region}"];

    public static IReadOnlyList<MailPreset> All { get; } =
    [
        new("gmail", "Gmail", new("smtp.gmail.com", 587, "starttls"), new("imap.gmail.com", 993, "tls"), PerDay: 500),
        new(
            "microsoft365",
            "Microsoft 365",
            new("smtp.office365.com", 587, "starttls", "SMTP.SendAsApp", MicrosoftTokens, PerMinute: 30),
            new("outlook.office365.com", 993, "tls", "IMAP.AccessAsApp", MicrosoftTokens),
            PerDay: 10_000
        ),
        new(
            "ses",
            "Amazon SES",
            new("email-smtp.{region}.amazonaws.com", 587, "starttls", "ses:SendRawEmail", PerMinute: 60),
            Imap: null,
            PerDay: 200
        ),
        new("fastmail", "Fastmail", new("smtp.fastmail.com", 465, "tls"), new("imap.fastmail.com", 993, "tls"), PerDay: null),
    ];

    /// <summary>Those with a server for a group of the <see cref="RingSettings"/>.</summary>
    public static IEnumerable<MailPreset> For(string group) => All.Where(preset => preset.ServerOf(group) is not null);

    public static MailPreset? Find(string group, string? name) =>
        For(group).FirstOrDefault(preset => preset.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>The part of these values that the owner has yet to replace, like <c>{region}</c>; null if there is none.</summary>
    public static string? BlankIn(params string?[] values) =>
        Array.Find(Blanks, blank => values.Any(value => value?.Contains(blank, StringComparison.Ordinal) == true));

    public PresetServer? ServerOf(string group) =>
        group switch
        {
            RingSettings.Mail => Smtp,
            RingSettings.Inbox => Imap,
            _ => null,
        };
}
