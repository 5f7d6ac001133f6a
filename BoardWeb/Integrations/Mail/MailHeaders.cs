using System.Text;
using Connect.BoardWeb.Data;
using Connect.Node.Mail;
using MimeKit;
using MimeKit.Utils;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Puts texts by users into headers. Mail programs decode what looks like an encoded word (RFC 2047), also in quotes, and MimeKit
/// leaves such text as it is. So it is encoded here.</summary>
public static class MailHeaders
{
    /// <summary>With four bytes each, the first line of a subject stays within the 76 characters of RFC 2047.</summary>
    private const int RunesInWord = 9;

    public static void SetSubject(this MimeMessage message, string text)
    {
        message.Subject = text = UserText.OneLine(text);
        if (LooksEncoded(text))
        {
            var words = text.EnumerateRunes().Chunk(RunesInWord).Select(runes => Encoded(string.Concat(runes)));
            SetRaw(message, HeaderId.Subject, string.Join("\r\n ", words));
        }
    }

    /// <param name="header"><c>From</c> or <c>To</c>.</param>
    public static void SetMailbox(this MimeMessage message, HeaderId header, string name, string address)
    {
        var mailbox = new MailboxAddress(UserText.OneLine(name), address);
        (header == HeaderId.From ? message.From : message.To).Add(mailbox);
        // One word, because some parsers keep the space between the words of a name.
        if (LooksEncoded(name))
            SetRaw(message, header, $"{Encoded(mailbox.Name!)}\r\n <{mailbox.GetAddress(idnEncode: true)}>");
    }

    /// <param name="id">In ASCII, without angle brackets.</param>
    public static void AddListId(this MimeMessage message, string title, string id)
    {
        var phrase = LooksEncoded(title) ? Encoded(title) : Encoding.ASCII.GetString(Rfc2047.EncodePhrase(Encoding.UTF8, title));
        message.Headers.Add(HeaderId.ListId, "");
        SetRaw(message, HeaderId.ListId, $"{phrase} <{id}>");
    }

    /// <summary>Copies the present Message-ID into a header that relays keep. MimeKit would fold a long id in the middle.</summary>
    public static void AddIdForBounces(this MimeMessage message)
    {
        var header = new Header(Bounce.IdHeader, "");
        header.SetRawValue(Encoding.UTF8.GetBytes($" <{message.MessageId}>\r\n"));
        message.Headers.Add(header);
    }

    private static bool LooksEncoded(string text) => text.Contains("=?", StringComparison.Ordinal);

    private static string Encoded(string text) => $"=?utf-8?b?{Convert.ToBase64String(Encoding.UTF8.GetBytes(text))}?=";

    private static void SetRaw(MimeMessage message, HeaderId header, string value) =>
        message.Headers[message.Headers.IndexOf(header)].SetRawValue(Encoding.UTF8.GetBytes($" {value}\r\n"));
}
