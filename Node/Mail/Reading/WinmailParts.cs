using MimeKit;
using MimeKit.Tnef;

namespace Connect.Node.Mail;

/// <summary>Opens winmail.dat, the format of Outlook. Ids of imported files depend on the order of the parts, and the conversion of MimeKit
/// moves pictures into the HTML text. So the parts are taken as they are stored.</summary>
internal static class WinmailParts
{
    /// <summary>One file can fill the whole email.</summary>
    private static readonly TnefOptions Options = new() { MaxPropertyValueLength = (int)TnefOptions.DefaultMaxTotalDataBytes };

    /// <param name="withText">Also takes the text, and the pictures that it shows.</param>
    /// <returns>Null if they cannot be read.</returns>
    public static List<MimeEntity>? Of(TnefPart part, bool withText)
    {
        try
        {
            using var contents = part.LoadTnefMessage(Options);
            var files = contents.Attachments.Where(file => file.HasContent && (withText || !IsInText(file))).SelectMany(PartsOf);
            return withText ? [TextOf(contents), .. files] : [.. files];
        }
        catch (Exception e)
            when (e
                    is TnefException
                        or FormatException
                        or NotSupportedException
                        or ArgumentException
                        or InvalidOperationException
                        or IOException
            )
        {
            return null;
        }
    }

    private static bool IsInText(TnefAttachment file) => file.Flags.HasFlag(TnefAttachFlags.RenderedInBody);

    private static MultipartAlternative TextOf(TnefMessage contents)
    {
        var forms = new MultipartAlternative();
        if (contents.RtfBody is { } rtf)
            forms.Add(new TextPart("rtf") { Content = Copy(rtf.OpenDecodedRead()) });
        if (contents.HtmlBody is { } html)
            forms.Add(new TextPart("html") { Text = html.GetText() });
        if (contents.TextBody is { } plain)
            forms.Add(new TextPart("plain") { Text = plain.GetText() });
        return forms;
    }

    /// <summary>An attached email gives an empty part with its name, and then its content. Ids of files count both.</summary>
    private static MimePart[] PartsOf(TnefAttachment file) =>
        file.IsEmbeddedMessage ? [new() { FileName = file.FileName }, FileOf(file)] : [FileOf(file)];

    private static MimePart FileOf(TnefAttachment file)
    {
        var part =
            file.IsEmbeddedMessage ? new TnefPart()
            : ContentType.TryParse(file.MimeType ?? "", out var type) ? new MimePart(type)
            : new MimePart();
        (part.Content, part.FileName, part.IsAttachment) = (Copy(file.OpenRead()), file.FileName, !IsInText(file));
        if (file.ContentId is { } id)
            part.Headers[HeaderId.ContentId] = id;
        return part;
    }

    private static MimeContent Copy(Stream source)
    {
        var bytes = new MemoryStream();
        using (source)
            source.CopyTo(bytes);
        return new(bytes);
    }
}
