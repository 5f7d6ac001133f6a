using System.Text;
using Connect.Node.Mail;
using MimeKit;

namespace Connect.BoardWeb.Tests.Integrations.Mail.Received;

/// <summary>Invented emails in the forms that mail programs write.</summary>
internal static class Mails
{
    private const string Letter =
        "Ann replied to you.\n\nGreen or black?\n\nAnd at what time?\n\n-- \nYou get this email because you follow the topic.\n"
        + "Unsubscribe: https://board.example/mail/unsubscribe?token=SECRET\nEmail settings: https://board.example/account/mail";

    private const string HtmlLetter = """
        <table><tr><td><img src="cid:board"> Board</td></tr><tr><td><p>Ann replied to you.</p><p>Green or black?</p></td></tr>
        <tr><td><div>You get this email because you follow the topic.</div><div>
        <a href="https://board.example/mail/unsubscribe?token=SECRET">Unsubscribe</a> ·
        <a href="https://board.example/account/mail">Email settings</a></div></td></tr></table>
        """;

    public const string Wrote = "On Tue, Mar 3, 2026 at 10:15\u202FAM Board <board@example.org> wrote:";

    public const string Headers = "From: Board <board@example.org>\nSent: Tuesday, March 3, 2026 10:15 AM\nTo: Ben\nSubject: Tea";

    /// <summary>Replaces LETTER and QUOTE with the board's email, without and with quote marks.</summary>
    public static TextPart Plain(string text)
    {
        var quote = string.Join('\n', Letter.Split('\n').Select(line => $"> {line}"));
        return new("plain")
        {
            Text = text.Replace("LETTER", Letter, StringComparison.Ordinal).Replace("QUOTE", quote, StringComparison.Ordinal),
        };
    }

    public static TextPart Html(string html) => new("html") { Text = html.Replace("LETTER", HtmlLetter, StringComparison.Ordinal) };

    public static MimePart Attached(string type, string name, string? id = null) =>
        new(type)
        {
            Content = new MimeContent(new MemoryStream([1, 2, 3])),
            FileName = name,
            ContentId = id,
        };

    public static MimeMessage Of(MimeEntity body, string subject = "Re: Tea") => new() { Subject = subject, Body = body };

    public static MimeMessage Parse(string source)
    {
        using var stream = new MemoryStream(Encoding.UTF8.GetBytes(source));
        return MimeMessage.Load(MailParser.Options, stream);
    }
}
