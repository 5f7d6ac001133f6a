using System.Text.RegularExpressions;

namespace Connect.Node.Mail;

/// <summary>Names one notification where relays leave it alone: as its last reference. The other references
/// have secrets too, but those are of earlier posts.</summary>
/// <param name="SentAt">An id from the time of sending. It is not signed, because it protects only the person who replies.</param>
public sealed partial record ReplyMark(ReplySecret Secret, Guid SentAt)
{
    public string Text => $"{Secret.Text}-{SentAt:N}";

    /// <summary>The marks in an id. Their secrets are not checked.</summary>
    public static IEnumerable<ReplyMark> In(string text) =>
        Whole().Matches(text).Select(match => new ReplyMark(ReplySecret.In(match.Value)!, Guid.ParseExact(match.Groups[1].ValueSpan, "N")));

    /// <summary>Never prints the secret.</summary>
    public override string ToString() => $"{Secret} at {SentAt}";

    [GeneratedRegex(ReplySecret.WholePattern + "-([0-9a-f]{32})", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Whole();
}
