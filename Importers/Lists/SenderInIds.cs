using System.Text;
using System.Text.RegularExpressions;
using Connect.Node.Files;
using Connect.Node.Mail;
using MimeKit;

namespace Connect.Importers.Lists;

/// <summary>
/// The sender that tells emails with the same Message-ID apart. Ids of posts depend on it, so it must never change, and no detected
/// charset counts. <see cref="MailAuthors"/> finds the real author.
/// </summary>
internal static partial class SenderInIds
{
    private const int Iso2022Jp = 50220;

    /// <summary>The code pages that imports up to 0.1.3173 could choose instead of the declared one.</summary>
    private static readonly int?[] Chosen = [1252, 1251, 20866, Iso2022Jp, 1254, 874, 54936, 949, 932, 950];

    public static string Of(HeaderList headers)
    {
        var from = headers.FirstOrDefault(h => h.Id == HeaderId.From) ?? headers.FirstOrDefault(h => h.Id == HeaderId.Sender);
        var mailbox =
            from is not null && InternetAddressList.TryParse(MailParser.Options, BytesOf(from), out var list)
                ? list.Mailboxes.FirstOrDefault()
                : null;
        if (mailbox?.GetAddress(idnEncode: false).Trim().ToLowerInvariant() is { Length: > 0 } address)
            return address;
        var name = MailLine.Of(mailbox?.Name).Trim('"', '\'', ' ');
        return name.Length == 0 || name.Contains('@', StringComparison.Ordinal) ? "name:unknown" : $"name:{name}";
    }

    /// <summary>Imports up to 0.1.3173 replaced the charset of an encoded word, also in a damaged address. These are its forms.</summary>
    public static IEnumerable<string> EarlierForms(string sender) =>
        Charset().Match(sender) is { Success: true } word
            ? Chosen
                .Append(TextBytes.Named(word.Value.Split('*')[0])?.CodePage)
                .Select(page => $"cp{page}")
                .Append("utf-8")
                .Select(charset => Charset().Replace(sender, charset))
            : [];

    private static byte[] BytesOf(Header from)
    {
        var raw = from.RawValue.AsSpan();
        // Web archives use the form "ann at example.org (Ann)".
        if (!raw.Contains((byte)'@'))
            return Encoding.UTF8.GetBytes(Disguised().Replace(from.Value.Trim(), "$1@$2", 1));
        var isJapanese = raw.IndexOf("\e$B"u8) >= 0 || raw.IndexOf("\e$@"u8) >= 0;
        return isJapanese ? Encoding.Convert(Encoding.GetEncoding(Iso2022Jp), Encoding.UTF8, from.RawValue) : from.RawValue;
    }

    [GeneratedRegex(@"^\s*(\S+) at (\S+)", RegexOptions.CultureInvariant, 1000)]
    private static partial Regex Disguised();

    [GeneratedRegex(@"(?<==\?)[^?\s]+(?=\?[bq]\?)", RegexOptions.CultureInvariant, 1000)]
    private static partial Regex Charset();
}
