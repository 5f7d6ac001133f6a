using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Tests.Moderation.Spam;

/// <summary>Makes variations of advertisements, as scripts do. The same seed gives the same texts.</summary>
internal sealed partial class Advertisements(int seed)
{
    public static readonly Dictionary<string, string> Templates = new()
    {
        ["watches"] =
            "{Buy|Order|Get} {cheap|affordable|discount} {replica|luxury|designer} watches {today|now|online}. "
            + "{Free|Fast|Express} {shipping|delivery} {worldwide|to every country}. {Visit|Check|See} LINK for {huge|big} savings.",
        ["essays"] =
            "{Struggling|Stuck|Having trouble} with your {essay|thesis|paper}? Our {professional|expert|skilled} writers "
            + "{deliver|provide|produce} {original|unique} work before any deadline. {Prices|Rates} {start|begin} at nine dollars a page. "
            + "{Thousands|Hundreds} of {students|customers} {trust|recommend} us. {Order|Start} at LINK",
        ["short"] = "{Best|Top|Great} online casino bonus, {claim|grab|get} free spins LINK",
        ["German"] =
            "{Schneller|Günstiger|Einfacher} Kredit ohne {Schufa|Prüfung}. {Auszahlung|Überweisung} in {24|48} Stunden, "
            + "{niedrige|faire} Zinsen. {Jetzt|Sofort|Heute} Antrag stellen: LINK",
        ["Chinese"] = "{专业|快速|诚信}办理各类证件，{价格优惠|质量保证}，全国包邮. {欢迎咨询|详情请看} LINK",
    };

    public static readonly string[] Tricks =
    [
        .. "one-site subdomains many-sites short-links spelled-out phone no-link".Split(' '),
        .. "shuffled padded look-alikes invisible formats typos quoted code".Split(' '),
    ];

    private readonly Random _random = new(seed);

    /// <summary>All tricks on the text come with another site in each post.</summary>
    public string Next(string template, string trick)
    {
        var text = Choice().Replace(Templates[template], found => _random.GetItems(found.Groups[1].Value.Split('|'), 1)[0]);
        text = trick switch
        {
            "shuffled" => string.Join(". ", text.Split(". ").OrderBy(_ => _random.Next())),
            "padded" => $"{Noise(15)}\n\n{text}\n\n{Noise(15)}",
            "look-alikes" => Sometimes(text, 2, c =>
                $"{("aeoci".IndexOf(c, StringComparison.Ordinal) is >= 0 and var i ? "а3ос1"[i] : c)}"
            ),
            "invisible" => Sometimes(text, 4, c => $"{c}\u200B"),
            "formats" => Sometimes(text, 6, c => _random.Next(2) == 0 ? $"**{c}**" : $"&#{(int)c};"),
            "typos" => Sometimes(text, 25, c => _random.Next(2) == 0 ? $"{c}{c}" : ""),
            "quoted" => $"> {text}\n\nI agree!",
            "code" => $"```\n{text}\n```",
            _ => text,
        };
        var link = trick switch
        {
            "one-site" => $"https://deals.example/{Noise(1)}?ref={_random.Next()}",
            "subdomains" => $"[this page](https://{Noise(1)}.deals.example/)",
            "short-links" => $"https://bit.ly/{Noise(1)}",
            "spelled-out" => "deals (dot) example",
            "phone" => _random.Next(2) == 0 ? "+1 (202) 555-0143" : "202.555.0143",
            "no-link" => "DealKing",
            _ => $"https://{Noise(1)}.example/",
        };
        return text.Replace("LINK", link, StringComparison.Ordinal);
    }

    /// <summary>Words that no other text has.</summary>
    public string Noise(int words) =>
        string.Join(' ', Enumerable.Range(0, words).Select(_ => _random.GetString("abcdefghijkmnopqrstuvwxyz", 8)));

    private string Sometimes(string text, int oneIn, Func<char, string> change) =>
        string.Concat(text.Select(c => char.IsLower(c) && _random.Next(oneIn) == 0 ? change(c) : $"{c}"));

    [GeneratedRegex(@"\{(.*?)\}")]
    private static partial Regex Choice();
}
