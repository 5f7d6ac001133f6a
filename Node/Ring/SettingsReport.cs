using System.Text.Json.Serialization;

namespace Connect.Node.Ring;

/// <summary>The body of <c>POST /v1/settings</c>.</summary>
/// <param name="Set">New values, by names like <c>mail:host</c>.</param>
/// <param name="Unset">The names of values or groups that are removed.</param>
/// <param name="TestTo">The recipient of the test email; null for the sender's address.</param>
/// <param name="NoCheck">Does not contact the mail server or the sign-in provider.</param>
/// <param name="DryRun">Checks, but changes nothing.</param>
public sealed record SettingsChange(
    IReadOnlyDictionary<string, string>? Set,
    IReadOnlyList<string>? Unset = null,
    string? TestTo = null,
    bool NoCheck = false,
    bool DryRun = false
)
{
    /// <summary>It comes from a form of the board, by <c>POST /v1/settings/browser</c>. An empty value then removes that value.</summary>
    [JsonIgnore]
    public bool FromBrowser { get; init; }
}

/// <summary>The answer to <c>POST /v1/settings/browser</c>.</summary>
/// <param name="Report">Null if the change was refused.</param>
public sealed record SettingsAnswer(SettingsReport? Report, Trial Trial);

/// <summary>The result of a check of new settings.</summary>
/// <param name="Fault">What went wrong, in English; null if nothing did.</param>
/// <param name="Cause">One of <see cref="TrialCause"/>; null for others.</param>
public sealed record Trial(string? Fault, string? Cause = null)
{
    public static Trial Passed { get; } = new(Fault: null);
}

/// <summary>Kinds of failed trials, for which pages have advice.</summary>
public static class TrialCause
{
    public const string Unreachable = "unreachable",
        Encryption = "encryption",
        Account = "account",
        Sender = "sender",
        Recipient = "recipient",
        Bucket = "bucket",
        PublicBucket = "public-bucket",
        NoProvider = "no-provider",
        Client = "client";
}

/// <summary>The settings of the ring: the answer to <c>GET</c> and <c>POST /v1/settings</c>.</summary>
/// <param name="Values">By name. A secret has the value null.</param>
/// <param name="Nodes">All members.</param>
/// <param name="Checked">What was tried with success, as sentences.</param>
public sealed record SettingsReport(
    IReadOnlyDictionary<string, string?> Values,
    IReadOnlyList<SettingsOfNode> Nodes,
    IReadOnlyList<string> Checked
)
{
    /// <summary>Empty unless the mail server and the mailbox were tried together.</summary>
    public IReadOnlyList<TripFinding> Trip { get; init; } = [];
}

/// <summary>What a member does with the settings of the ring.</summary>
/// <param name="HasThem">False if it has others, or does not answer.</param>
/// <param name="Overrides">The names of its own settings that win over the ring's.</param>
/// <param name="Faults">The parts that it cannot use, each with the reason.</param>
public sealed record SettingsOfNode(string Node, bool HasThem, IReadOnlyList<string> Overrides, IReadOnlyList<string> Faults);

/// <summary>The state of the certificate that the ring gets by itself: the answer to <c>GET /v1/certificate</c>.</summary>
/// <param name="ValidUntil">Null if the ring has none for its name from its authority.</param>
/// <param name="IsDue">A new one is needed.</param>
/// <param name="Fault">Why the last attempt with the current settings failed; null if it did not.</param>
public sealed record CertificateReport(DateTimeOffset? ValidUntil, bool IsDue, string? Fault);
