using System.Text.RegularExpressions;
using Connect.Node.Mail;
using MimeKit;

namespace Connect.Importers.Lists;

/// <summary>An address in lower case, and a name without any address. Both can be empty.</summary>
internal sealed record MailPerson(string Address, string Name)
{
    /// <summary>The part before the "@", also of an address that an archive has disguised.</summary>
    public string LocalPart => Address.Split('@', ' ', '=', '%')[0];
}

/// <summary>What the headers of one email say about its author. <see cref="MailAuthors"/> decides who it is.</summary>
/// <param name="Via">The list in a name like "Ann via Harbour"; null if there is none.</param>
/// <param name="Originals">Where lists keep the sender that they have replaced, the most reliable first.</param>
/// <param name="ReplyTo">They can be the author, but also anybody else.</param>
internal sealed partial record MailSender(
    MailPerson From,
    string? Via,
    IReadOnlyList<MailPerson> Originals,
    IReadOnlyList<MailPerson> ReplyTo
)
{
    /// <summary>Longer names are cut anyway, and the patterns need little time for this length. Characters.</summary>
    private const int MaxText = 300;

    public static MailSender Of(HeaderList headers)
    {
        var (address, shown) = Written(headers, "From").Concat(Written(headers, "Sender")).FirstOrDefault(("", ""));
        var via = ViaList().Match(shown);
        var from = PersonOf((address, via.Success ? shown[..via.Index] : shown));
        List<MailPerson> replyTo = [.. Written(headers, "Reply-To").Select(PersonOf)];
        IEnumerable<MailPerson> originals =
        [
            .. Written(headers, "X-Original-From").Concat(Written(headers, "X-Original-Sender")).Select(PersonOf),
            // Mailman adds the author to Cc if replies go to the list.
            .. replyTo.Concat(Written(headers, "Cc").Select(PersonOf)).Where(p => p.Name.Length > 0 && p.Name == from.Name),
            .. AddressInName().Matches(shown).Select(found => PersonOf((found.Groups["address"].Value, from.Name))),
        ];
        return new(
            from,
            via.Success && !Wrapped().IsMatch(address) ? via.Groups[1].Value : null,
            [.. originals.Where(IsOther)],
            [.. replyTo.Where(IsOther)]
        );

        bool IsOther(MailPerson person) => person.Address.Contains('@', StringComparison.Ordinal) && person.Address != from.Address;
    }

    /// <summary>The addresses and names in a header, also in the forms of web archives: "ann at example.org (Ann)".</summary>
    public static IEnumerable<(string Address, string Name)> Written(HeaderList headers, string field)
    {
        if (headers.IndexOf(field) is not (>= 0 and var index))
            return [];
        var (header, text) = (headers[index], MailLine.Of(MailCharset.Text(headers, headers[index])));
        if (text.Length <= MaxText && WithComment().Match(text) is { Success: true } found)
        {
            var (address, name) = (found.Groups["address"].Value, found.Groups["name"].Value);
            return [(address, name.Equals(address, StringComparison.OrdinalIgnoreCase) ? "" : name)];
        }
        var list = MailCharset.Addresses(headers, header);
        if (text.Length <= MaxText && InBrackets().Match(text) is { Success: true } hidden)
            return [(hidden.Groups[1].Value, text[..hidden.Index])];
        return list?.Mailboxes.Select(m => (m.GetAddress(idnEncode: false), MailLine.Cut(MailLine.Of(m.Name), MaxText))) ?? [];
    }

    public static MailPerson PersonOf((string Address, string Name) written)
    {
        var address = At().Replace(MailLine.Cut(written.Address.Trim(), MaxText), "@", 1).ToLowerInvariant();
        address = Invalidated().Replace(Wrapped().Replace(address, "$1@$2"), "$1");
        var name = MailLine.Of(Additions().Replace(AddressInName().Replace(written.Name, " "), " "));
        return new(address, name.Replace("\\\"", "\"", StringComparison.Ordinal).Trim('"', '\'', ' ', ',', '-'));
    }

    [GeneratedRegex(@"[\s(](?:via|vía|über) (.+)$")]
    private static partial Regex ViaList();

    /// <summary>Pipermail translates the "at", and some archives replace further letters by "@".</summary>
    [GeneratedRegex(
        @"^(?<address>[^\s<>(),""]+ (?:\p{Ll}{1,4} [^\s<>(),""]+\.\w+|at [\w-]+))(?: ?\((?<name>.*)\))?$"
            + @"|^(?<address>[^<>(),""@]*@[^<>(),""]*?) ?\((?<name>[^,]*|[^@]*)\)$"
    )]
    private static partial Regex WithComment();

    [GeneratedRegex(@"<([^\s<>]+ at [^\s<>]+)>$")]
    private static partial Regex InBrackets();

    [GeneratedRegex(@"(?<=^[^\s@]+)(?: \p{L}{1,4} | ?[(\[]at?[)\]] ?)(?=[^\s@]+$)", RegexOptions.IgnoreCase)]
    private static partial Regex At();

    /// <summary>Finds a person's address that a list has rewritten, as in "ann=example.org@groups.io" or
    /// "ann=40example.org@dmarc.…".</summary>
    [GeneratedRegex(@"^([^=@]+)=(?:40(?=.*@dmarc\.))?([^=@]+\.[^=@]+)@.+$")]
    private static partial Regex Wrapped();

    /// <summary>Lists that run ezmlm append this to the domain of a sender.</summary>
    [GeneratedRegex(@"(@[^@.]+\.[^@]+)\.invalid$")]
    private static partial Regex Invalidated();

    [GeneratedRegex(
        @"(?<![^\s""'(<\[])[(<\[]?(?<address>[^\s""(<\[@]+(?:@[^\s""')>\]]+|(?: at | ?[(\[]at?[)\]] ?| ?@ ?|=)[\w-]+(?:\.[\w-]+)+))[)>\]]?",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex AddressInName();

    /// <summary>What FreeLists adds to a name, and the "[group]" that Yahoo put after the address in it.</summary>
    [GeneratedRegex(@"\(Redacted sender .*|(?<=\s\s|^\s+)\[[\w.-]+\]$")]
    private static partial Regex Additions();
}
