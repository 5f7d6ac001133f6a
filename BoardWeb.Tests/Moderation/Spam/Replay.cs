using Connect.BoardWeb.Moderation.Spam;
using Connect.Node.Files;
using Connect.Node.Mail;
using MimeKit;

namespace Connect.BoardWeb.Tests.Moderation.Spam;

/// <summary>Posts texts through the rule for repetition, without a board. Everybody stays a newcomer, and nobody moderates.</summary>
internal sealed class Replay
{
    private readonly Dictionary<string, Guid> _ids = [];

    public List<Sample> Recent { get; } = [];

    /// <summary>The emails of an archive as an import converts them, with quotes and signatures, oldest first.</summary>
    public static List<(DateTimeOffset At, string Author, string Topic, string Text)> MailsIn(string mbox)
    {
        TextBytes.Register();
        using var file = File.OpenRead(mbox);
        var parser = new MimeParser(file, MimeFormat.Mbox);
        List<MimeMessage> mails = [];
        while (!parser.IsEndOfStream)
            mails.Add(parser.ParseMessage());
        return
        [
            .. from mail in mails
            let subject = MailSubject.Of(MailSubject.WithoutTag(mail.Subject ?? ""))
            let parts = MailParts.Of(mail).Where(MailParts.IsText).Select(MailText.Of).Select(p => MailText.Markdown(p.Text, p.IsFlowed))
            let text = MailLine.Cut(string.Join("\n\n", parts), 32_000)
            orderby mail.Date
            select (mail.Date, $"{mail.From}", subject.Text, subject.IsReply ? text : $"{subject.Text}\n{text}"),
        ];
    }

    /// <param name="author">Null for a new one, as for the topic.</param>
    public bool Holds(string text, string? author = null, string? topic = null, int network = 0)
    {
        var sample = new Sample(Guid.NewGuid(), IdOf(topic), IdOf(author), network, TextPrint.Of(text, "board.example"));
        var isHeld = new Repetition(sample, Recent).IsSuspect;
        Recent.Add(isHeld ? sample with { Trust = Trust.Held } : sample);
        return isHeld;
    }

    public void Add(string text, Trust trust, string? topic = null) =>
        Recent.Add(new(Guid.NewGuid(), IdOf(topic), Guid.NewGuid(), 0, TextPrint.Of(text, "board.example"), trust));

    private Guid IdOf(string? name) => name is null ? Guid.NewGuid() : _ids[name] = _ids.GetValueOrDefault(name, Guid.NewGuid());
}
