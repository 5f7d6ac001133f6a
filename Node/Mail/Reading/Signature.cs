using System.Text.RegularExpressions;

namespace Connect.Node.Mail;

/// <summary>Finds what a mail program or a company has added below a person's text. A greeting and the name below it stay.</summary>
internal static partial class Signature
{
    /// <summary>Lines around a signature that HTML has marked. They are noncharacters of Unicode, which no text contains.</summary>
    public const string Start = "\uFDD0",
        End = "\uFDD1";

    /// <summary>The maximum number of lines with text: after "-- " or a greeting, and after dashes that people also type.</summary>
    private const int MaxLines = 25,
        MaxAfterDashes = 10;

    /// <summary>A line with this many words and a full stop, or with more in lower case, is a sentence.</summary>
    private const int MinWords = 4;

    /// <summary>A shorter remark that an email is confidential is the person's own. Characters.</summary>
    private const int MinNotice = 120;

    private const RegexOptions AnyCase = RegexOptions.CultureInvariant | RegexOptions.IgnoreCase;

    /// <param name="logos">The marks of pictures that are small enough to be a logo.</param>
    /// <returns>The person's text, and what looks like a signature. That is a guess, so the caller must not drop it.</returns>
    public static (List<ReplyLine> Own, List<ReplyLine> Signature) Split(List<ReplyLine> given, IReadOnlySet<string> logos)
    {
        var (unmarked, marked) = SplitMarked(given);
        var lines = WithoutEnding(unmarked);
        for (var i = Math.Max(0, lines.Count - (3 * MaxLines)); i < lines.Count; i++)
        {
            var postscript = lines.FindIndex(i + 1, line => Postscript().IsMatch(line.Short)) is >= 0 and var found ? found : lines.Count;
            var before = i > 0 ? lines[lines.FindLastIndex(i - 1, line => !line.IsBlank)] : null;
            if (StartAt(lines[i..postscript], before, logos) is { } start)
            {
                var own = ReplyLine.Trimmed([.. WithoutEnding(lines[..(i + start)]), ReplyLine.Blank, .. lines[postscript..]]);
                return (own, WordsOf([.. lines[(i + start)..postscript], ReplyLine.Blank, .. marked], logos));
            }
        }
        return (lines, WordsOf(marked, logos));
    }

    /// <summary>Leaves out what no person has typed: the dashes above a signature, logos, stock lines and the board's own footer.</summary>
    public static List<ReplyLine> WordsOf(List<ReplyLine> signature, IReadOnlySet<string> logos)
    {
        var typed = BoardFooter.Without(signature).Where(l => l.Text is not (Start or End) && !logos.Contains(l.Text));
        return WithoutEnding([.. typed.SkipWhile(line => line.IsBlank || line.IsRule || line.Text == "—")]);
    }

    /// <summary>The index at which a signature starts, if the first line announces one; otherwise null.</summary>
    /// <param name="before">The last line with text above; null if there is none.</param>
    private static int? StartAt(List<ReplyLine> lines, ReplyLine? before, IReadOnlySet<string> logos)
    {
        var first = lines[0];
        var rest = lines.Skip(1).Where(line => !line.IsBlank).ToList();
        if (first.IsCode || first.Depth > 0 || rest.Count > MaxLines || rest.Exists(line => line.IsCode))
            return null;
        var isStandard = first.Source is "-- " or "--\u00A0" || (before is null && first.Text == "--");
        if (isStandard && !(rest.Count > 0 && lines[1].IsBlank && IsSentence(rest[0])))
            return 0;
        if (before is { Text: [.., ':' or '：'] })
            return null;
        var (isDashes, isRule) = (first.Text is "--" or "—" or "__", first.IsRule);
        if (!isDashes && !isRule && !Greeting().IsMatch(first.Short) && !Thanks().IsMatch(first.Short))
            return IsNotice(ReplyLine.Trimmed(lines)) ? 0 : null;
        var notice = rest.FindIndex(line => Notice().IsMatch(line.Text));
        if (rest.Take(notice < 0 ? rest.Count : notice).Any(IsSentence))
            return null;
        if (isDashes && rest.Count <= MaxAfterDashes && !rest.Exists(line => line.Text.StartsWith("- ", StringComparison.Ordinal)))
            return 0;
        var isCard = notice >= 0 || rest.Exists(line => Contact().IsMatch(line.Short));
        if (isDashes || isRule)
            return isCard ? 0 : null;
        if (before is null || rest.Count < 2)
            return null;
        // In Japanese, the company comes before the name.
        var name = rest[rest.Count > 2 && rest[0].Text.Contains("会社", StringComparison.Ordinal) && IsName(rest[1]) ? 1 : 0];
        var isSigned = (IsName(name) || LowerCaseName().IsMatch(name.Short)) && !Salutation().IsMatch(before.Short);
        var isClosing = CanBeName(name) && (isSigned || !Thanks().IsMatch(first.Short));
        var hasNumber = IsName(name) && !rest.Exists(line => line.Text.EndsWith(':')) && rest.Exists(l => BareNumber().IsMatch(l.Short));
        return isClosing && (isCard || hasNumber || rest.Exists(line => logos.Contains(line.Text))) ? lines.IndexOf(name) + 1 : null;
    }

    private static bool CanBeName(ReplyLine line) =>
        char.IsLetter(line.Text[^1]) && line.Text.Count(c => c == ' ') < MinWords && !JapaneseParticle().IsMatch(line.Text);

    private static bool IsName(ReplyLine line) => CanBeName(line) && !CommonWord().IsMatch(line.Text);

    private static bool IsNotice(List<ReplyLine> lines) =>
        lines.Count > 0 && Notice().IsMatch(lines[0].Text) && !lines.Exists(l => l.IsBlank) && lines.Sum(l => l.Text.Length) >= MinNotice;

    /// <summary>People also type into the signature that their program has prepared. So it stays if it starts with a sentence.</summary>
    private static (List<ReplyLine> Kept, List<ReplyLine> Marked) SplitMarked(List<ReplyLine> lines)
    {
        var (kept, marked) = (new List<ReplyLine>(), new List<ReplyLine>());
        for (var i = 0; i < lines.Count; i++)
        {
            if (lines[i].Text != Start)
            {
                kept.Add(lines[i]);
                continue;
            }
            var end = lines.FindIndex(i + 1, line => line.Text is Start or End) is >= 0 and var found ? found : lines.Count;
            var isAnnounced = kept.FindLast(line => !line.IsBlank)?.Text == "--";
            if (isAnnounced || lines[(i + 1)..end].Find(line => !line.IsBlank) is not { } first || !IsSentence(first))
            {
                marked.AddRange(lines[(i + 1)..end]);
                i = end - 1;
            }
        }
        kept.RemoveAll(line => line.Text == End);
        return (kept, marked);
    }

    /// <summary>Removes rules and lines like "Sent from my iPhone" from the end.</summary>
    private static List<ReplyLine> WithoutEnding(List<ReplyLine> lines)
    {
        var kept = ReplyLine.Trimmed(lines[..(lines.FindLastIndex(l => !l.IsBlank && !l.IsRule && !StockLine.Is(l.Short)) + 1)]);
        if (kept is [.., { IsCode: false, Depth: 0 } last])
            kept[^1] = ReplyLine.In(StockLine.WithoutJoined(last.Source))[0];
        return kept;
    }

    private static bool IsSentence(ReplyLine line)
    {
        var words = Link().Replace(line.Text, "").Split(' ').Where(word => word.Any(char.IsLetter)).ToList();
        var isLong = words.Count(word => char.IsLower(word[0])) > MinWords || (words.Count >= MinWords && ".?!:".Contains(line.Text[^1]));
        return (isLong || JapaneseSentence().IsMatch(line.Text))
            && !StockLine.Is(line.Short)
            && !Greeting().IsMatch(line.Short)
            && !Contact().IsMatch(line.Short)
            && !Company().IsMatch(line.Short);
    }

    /// <summary>Japanese has no spaces, so a sentence is known by its end. The time and place of an event count too.</summary>
    [GeneratedRegex(
        @"[。！？]|(?:です|ます|ません|ました|ください)[かねよ]?$|\p{IsHiragana}[!?]$|(?:日時|日程|場所|会場|集合)(?:時間|は|\b)",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex JapaneseSentence();

    [GeneratedRegex(@"[<(]?https?://\S*", RegexOptions.CultureInvariant)]
    private static partial Regex Link();

    [GeneratedRegex(
        @"^(?:(?:(?:with )?(?:best|kind|kindest|warm) )?regards|best(?: wishes)?|cheers|(?:yours )?sincerely"
            + @"|(?:mit )?(?:freundliche|beste|viele|liebe|herzliche|schöne)[nm]? gr(?:ü|ue|u)(?:ß|ss)(?:en?)?|gr(?:ü|u)(?:ß|ss)e?"
            + @"|[vlb]g|mfg|cordiali saluti|met vriendelijke groet(?:en)?|med v[äe]nlig h(?:älsning|ilsen)"
            + @"|(?:bien |très )?(?:cordialement|amicalement|sincèrement)|cdl?t|bien à (?:vous|toi)|amitiés|bonne (?:journée|soirée)"
            + @"|(?:meilleures |sincères |cordiales )?salutations(?: distinguées)?|[àa] bientôt"
            + @"|(?:(?:muchas )?gracias y |recib[ae] )?(?:un )?(?:cordial |fuerte )?(?:saludo|abrazo)s?(?: cordial(?:es)?)?"
            + @"|(?:muy )?atentamente|cordialmente|at\.?te|att|atenciosamente|(?:um )?(?:grande |forte )?abraços?|abs"
            + @"|(?:com (?:os )?)?(?:melhores )?cumprimentos|saudações|敬具|草々|以上(?:です)?"
            + @"|(?:(?:以上|今後とも|引き続き|どうぞ|何卒|それでは|では)、?){0,3}(?:よろ|宜)しくお(?:願|ねが)い(?:します|いたします|致します|申し上げます)"
            + @")(?: ?[/|] ?[\w ]{1,30})?\.? ?[,!。、！]?$",
        AnyCase
    )]
    private static partial Regex Greeting();

    /// <summary>A line that only addresses the readers.</summary>
    [GeneratedRegex(
        @"^(?:hi|hey|hello|dear|good (?:morning|afternoon|evening)|hallo|moin|servus|lieber?|sehr geehrter?|guten (?:morgen|tag|abend)"
            + @"|bonjour|bonsoir|salut|ch[eè]re?s?|hola|buenos días|buenas|(?:estimad|querid|prezad|car)[oa]s?|ol[aá]|oi|bom dia"
            + @"|boa (?:tarde|noite))(?:\.|(?:, \w+|(?: (?:\w{1,4}\.|[\w'’-]+)){0,3}) ?[,!]?)$",
        AnyCase
    )]
    private static partial Regex Salutation();

    /// <summary>These words can close a text, but also open it.</summary>
    [GeneratedRegex(
        @"^(?:(?:many )?thanks|thank you|danke|vielen dank|merci(?: beaucoup| d['’]avance)?|(?:muchas )?gracias|(?:muito )?obrigad[oa]"
            + @"|grat[oa])(?: ?[/|] ?[\w ]{1,30})? ?[,.!]?$",
        AnyCase
    )]
    private static partial Regex Thanks();

    /// <summary>A telephone number with its label, or the entry in a register, or the footer of a mailing list.</summary>
    [GeneratedRegex(
        @"(?:^\W{0,3}|[|·•] )(?:(?:t[eé]l|tel[eé]fon[eo]?|t[eé]l[eé]phone|phone|fone?|fax|mob|mobile?|handy|cell?|office|direct|[tmpf]"
            + @"|te?lf|tl?fno|m[oó]vil|celular|telemóvel|tlm|fijo|fix[eo]|port(?:able|\.)|whatsapp|ｔｅｌ|ｆａｘ|(?:携帯)?電話(?:番号)?|携帯)"
            + @"[./:：\s]{1,4}){1,2}\(?\+?\d[\d ()./–－-]{5}"
            + @"|^\W{0,3}\+\d[\d ()./–-]{7}|\bHR[AB] ?\d"
            + @"|^(?:geschäftsführ\w+|sitz der gesellschaft|registered (?:in|office))\b"
            + @"|^\S+ mailing list(?: -- \S+@\S+)?$|^to unsubscribe send an email to \S+$",
        AnyCase
    )]
    private static partial Regex Contact();

    /// <summary>A telephone number without a label. It has groups or a leading zero, and is no date or IP address.</summary>
    [GeneratedRegex(
        @"^(?!\d+(?:\.\d+){3}$|[1-9]\d*$|.*[./](?:20\d\d$| ?[-–]))\(?(?:\d[ ()./–－-]{0,3}){9,13}$",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex BareNumber();

    /// <summary>A further word in lower case that is not part of names.</summary>
    [GeneratedRegex(@" (?!(?:d[aeiou]s?|de[lnr]|v[ao]n|l[ae]|[ey]) )\p{Ll}", RegexOptions.CultureInvariant)]
    private static partial Regex CommonWord();

    /// <summary>Two words of somebody who types no capitals, unless they begin like a sentence.</summary>
    [GeneratedRegex(@"^(?!(?:my|our|the|call|meine?|d(?:er|ie|as)|mi|el|mon|le|meu|o) )\p{Ll}\S* \S+$", RegexOptions.CultureInvariant)]
    private static partial Regex LowerCaseName();

    /// <summary>Given names like はるか have the same letters, but end a few syllables later.</summary>
    [GeneratedRegex(@"\S(?:を|[はが](?:[こそ]|(?!\p{IsHiragana}{1,3}$)))", RegexOptions.CultureInvariant)]
    private static partial Regex JapaneseParticle();

    [GeneratedRegex(@"\b(?:Inc|Ltda?|Lda|S\. ?[AL]|Co|Corp|e\. ?V)\.$", RegexOptions.CultureInvariant)]
    private static partial Regex Company();

    /// <summary>The start of a legal notice, or of the line of a virus scanner.</summary>
    [GeneratedRegex(
        @"^\W{0,3}(?:confidentiality notice|(?:this|the information (?:contained )?in this) (?:e-?mail|message|communication)\b.{0,80}"
            + @"\b(?:(?:is|are|be|contains?) (?:\w+ )?(?:confidential|privileged)|intended (?:only|solely)|checked for viruses)"
            + @"|diese (?:e-?mail|nachricht)\b.{0,80}\b(?:vertrauliche? (?:und|oder|informationen)|auf viren geprüft)"
            + @"|(?:este (?:mensaje|correo|e-?mail)|esta mensagem|ce (?:message|courriel)|cet e-?mail)\b"
            + @"(?=.{0,300}\bdestinat).{0,200}\b(?:confiden[ct]i|exclusiv)|(?:この|本)(?:電子)?メール.{0,40}(?:機密|秘密)情報.{0,200}誤"
            + @"|please consider the environment before)",
        AnyCase
    )]
    private static partial Regex Notice();

    [GeneratedRegex(@"^(?:P\.? ?(?:P\.? ?)?S\b|P\.? ?D[.:]|追伸)", RegexOptions.CultureInvariant)]
    private static partial Regex Postscript();
}
