using System.Text.RegularExpressions;

namespace Connect.Node.Mail;

/// <summary>Why a mail server refuses an email, as a code like 5.1.1 (RFC 3463). Only some causes are the fault of the recipient. The
/// others, such as a relay that refuses the board, hit every address.</summary>
public static partial class DeliveryStatus
{
    /// <summary>The mailbox works, but gets too many emails. Gmail also reports this as 5.2.1, which otherwise means a disabled
    /// one.</summary>
    public const string ReceivesTooFast = "4.2.1";

    /// <summary>The characters in which words count.</summary>
    private const int MaxWords = 2000;

    private const RegexOptions AnyCase = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    /// <summary>The code in an answer. If it has none that names a cause, its words decide; otherwise it is 4.0.0 or 5.0.0.</summary>
    /// <param name="kind">'4' for a temporary error and '5' for a permanent one. It counts if the answer has no code.</param>
    public static string Of(string answer, char kind)
    {
        var codes = Code().Matches(answer).Select(code => code.Value).ToList();
        if (codes.Find(code => code[2..] is not ("0.0" or "1.0" or "5.0")) is { } exact)
            return exact == "5.2.1" && Rate().IsMatch(WordsOf(answer)) ? ReceivesTooFast : exact;
        var cause = WordsOf(answer) switch
        {
            var words when Policy().IsMatch(words) => "7.1",
            var words when FullMailbox().IsMatch(words) => "2.2",
            var words when UnknownMailbox().IsMatch(words) => "1.1",
            _ => "0.0",
        };
        return $"{(codes.Count > 0 ? codes[0][0] : kind)}.{cause}";
    }

    /// <summary>The beginning of an answer, without email addresses.</summary>
    public static string WordsOf(string answer) => Address().Replace(answer[..Math.Min(answer.Length, MaxWords)], "");

    public static bool MeansNoMailbox(string status) =>
        status is "5.1.1" or "5.1.2" or "5.1.3" or "5.1.6" or "5.1.10" or "5.2.1" or "5.4.4";

    /// <summary>The mailbox is full, or was refused without a cause. Microsoft 365 answers 5.4.1 for unknown recipients.</summary>
    public static bool MayBeAboutMailbox(string status) => status is "4.2.2" or "5.2.2" or "5.0.0" or "5.4.1";

    [GeneratedRegex(@"(?<![\d.])[45]\.[0-7]\.\d{1,3}(?!\.?\d)", RegexOptions.CultureInvariant)]
    private static partial Regex Code();

    [GeneratedRegex(@"(?<!\S)[^\s@]*@\S*", RegexOptions.CultureInvariant)]
    private static partial Regex Address();

    [GeneratedRegex(
        @"relay(?:ing)? (?:access |is )?(?:denied|not)|to relay|rcpthosts|sender (?:verif|address|rejected)|authenticat"
            + @"|\bspam\b|bl[ao]ck ?list|blocked|policy",
        AnyCase
    )]
    private static partial Regex Policy();

    [GeneratedRegex(@"\brate\b|ReceivingRate|too\s+(?:quickly|fast|many)", AnyCase)]
    private static partial Regex Rate();

    [GeneratedRegex(@"mailbox (?:is )?full|over ?quota", AnyCase)]
    private static partial Regex FullMailbox();

    [GeneratedRegex(
        @"(?:no such|unknown|invalid|unroute?able) (?:user|mailbox|recipient|address|account)|no mailbox"
            + @"|(?:user|mailbox|recipient|address|account) +(?:is )?(?:unknown|unavailable|disabled|not found|does not exist)",
        AnyCase
    )]
    private static partial Regex UnknownMailbox();
}
