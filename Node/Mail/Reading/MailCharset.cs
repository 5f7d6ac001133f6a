using System.Text;
using System.Text.Unicode;
using Connect.Node.Files;
using MimeKit;
using MimeKit.Utils;

namespace Connect.Node.Mail;

/// <summary>Decodes headers with MimeKit. Old programs write them without encoded words, in the charset of the email's text.</summary>
public static class MailCharset
{
    /// <summary>The decoded value of a header; null if the email does not have it.</summary>
    public static string? Header(HeaderList headers, HeaderId id) =>
        headers.FirstOrDefault(h => h.Id == id) is { } header ? Text(headers, header) : null;

    /// <summary>The decoded value of a header.</summary>
    public static string Text(HeaderList headers, Header header) => Rfc2047.DecodeText(InUtf8(headers, header));

    /// <summary>The addresses in a header; null if it cannot be read.</summary>
    public static InternetAddressList? Addresses(HeaderList headers, Header header) =>
        InternetAddressList.TryParse(MailParser.Options, InUtf8(headers, header), out var list) ? list : null;

    private static byte[] InUtf8(HeaderList headers, Header header)
    {
        var charset =
            !Utf8.IsValid(header.RawValue) && ContentType.TryParse(headers[HeaderId.ContentType] ?? "", out var type) ? type.Charset : null;
        // The text can be in UTF-8 although a header is not.
        return Encoding.UTF8.GetBytes(TextBytes.Decode(header.RawValue, TextBytes.Named(charset) is UTF8Encoding ? null : charset));
    }
}
