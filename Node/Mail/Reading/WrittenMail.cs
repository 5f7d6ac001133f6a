using System.Text.RegularExpressions;
using MimeKit;

namespace Connect.Node.Mail;

/// <param name="Name">The name that the sender gave it; not checked.</param>
/// <param name="Mark">The text in <see cref="WrittenMail.Markdown"/> that stands where the picture was; null for an attachment.</param>
public sealed record WrittenFile(string Name, MimePart Part, string? Mark);

/// <summary>What a person wrote in an email, without the email that they answer and without their signature.</summary>
/// <param name="Subject">Without prefixes like "Re:"; may be empty.</param>
/// <param name="Markdown">Empty if the person wrote nothing. It can be too long for a post.</param>
public sealed partial record WrittenMail(string Subject, string Markdown, IReadOnlyList<WrittenFile> Files)
{
    /// <summary>The characters that are converted: twice the longest post, so a text that is cut here is also refused.</summary>
    private const int MaxText = 64 << 10;

    /// <summary>The characters of a subject that are read.</summary>
    private const int MaxSubject = 1000;

    /// <summary>As Markdown, the lines that the person may have typed into the quote, and that are not in <see cref="Markdown"/>.</summary>
    public string Cut { get; private init; } = "";

    /// <summary>As Markdown, the lines that look like a signature. The person may have typed them too.</summary>
    public string Signature { get; private init; } = "";

    /// <param name="isReply">False if the email starts a topic. Then its quotes stay, unless it answers another email.</param>
    /// <param name="sent">The plain text of the post that it answers; empty if that is not known.</param>
    public static WrittenMail Of(MimeMessage mail, bool isReply, string sent = "")
    {
        var header = MailLine.Cut(MailLine.Of(MailCharset.Header(mail.Headers, HeaderId.Subject)), MaxSubject);
        var subject = MailSubject.Of(header);
        var isAnswer = isReply || (subject.IsReply && !MailSubject.IsForward(header));
        var content = new MailContent(mail);
        var own = new OwnText(subject.Text, isAnswer, content.Logos);
        var chosen = content.Rich;
        var (text, signature, appended) = own.Of(chosen.Text);
        if (content.Plain is { } plain && !content.NeedsHtml(text))
        {
            chosen = plain;
            (text, signature, appended) = own.Of(plain.Text);
        }
        text = BoardFooter.WithoutSecrets(string.Join("\n\n", [text, .. content.Forwarded]));
        var markdown = MarkdownOf(text, chosen.IsFlowed);
        var known = string.Join('\n', sent, MailLine.Cut(text, MaxText), MailLine.Cut(signature, MaxText));
        var cut = isAnswer ? TypedInQuote.Of(content.Rich.Text, subject.Text, known, knowsPost: sent.Length > 0) : "";
        return new(subject.Text, markdown, content.FilesOf(markdown))
        {
            Cut = Apart($"{cut}\n{appended}".Trim('\n'), isFlowed: false),
            Signature = Apart(signature, isFlowed: true),
        };

        string Apart(string lines, bool isFlowed) =>
            MarkdownOf(BoardFooter.WithoutSecrets(content.WithNamesOfPictures(MailLine.Cut(lines, MaxText))), isFlowed);
    }

    private static string MarkdownOf(string text, bool isFlowed) =>
        MailText.Markdown(Tidy(MailLine.Cut(text, MaxText)), isFlowed).TrimEnd();

    /// <summary>Removes what mail programs put into plain text for links and pictures.</summary>
    private static string Tidy(string text) =>
        Placeholder().Replace(RepeatedAddress().Replace(text.Replace('\u00A0', ' '), WithoutRepetition), "");

    private static string WithoutRepetition(Match link)
    {
        var (text, target) = (link.Groups["text"].Value, link.Groups["target"].Value.TrimEnd('/'));
        return text.TrimEnd('/') == target || text.TrimEnd('/') == link.Groups["scheme"].Value + target ? text : link.Value;
    }

    [GeneratedRegex(
        @"(?<![^\s<(\[])(?<text>[^\s<>(\[]{1,500}) ?<(?<scheme>mailto:|https?://)(?<target>[^\s<>]{1,500})>",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex RepeatedAddress();

    [GeneratedRegex(@"\[cid:[^\]\s]{1,200}\]|[\uFFFC\uFEFF]", RegexOptions.CultureInvariant)]
    private static partial Regex Placeholder();
}
