using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Mail;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Inbox;

/// <param name="Written">What is posted.</param>
/// <param name="Signature">As Markdown, the lines that look like a signature.</param>
/// <param name="Quoted">As Markdown, the lines that look like a quote, although the person may have written them.</param>
public sealed record MailedWords(WrittenMail Written, string Signature, string Quoted)
{
    public string LeftOut => $"{Signature}\n\n{Quoted}".Trim('\n');

    /// <summary>The text of a post with the signature in a folded section below it.</summary>
    public string FoldedBelow(string body) =>
        $"{body}\n\n[details=\"{T["Inbox.Signature"]}\"]\n{ReplySecret.RemoveFrom(Signature)}\n\n[/details]";
}

/// <summary>Reads what a person wrote in an email, and cuts what is left of the notification that they got in the current language.
/// </summary>
public sealed class OwnWords(MailComposer composer, NodeSettings settings, TimeProvider time)
{
    public MailedWords OfReply(IncomingMail mail, PostView post, string title)
    {
        var text = post.IsHeld
            ? ""
            : MailedPost.Of(WholePost.MarkdownOf(post, time.GetUtcNow()), null, null, formulas: post.ShowsFormulas).Text;
        var written = WrittenMail.Of(mail.Message, isReply: true, text);
        string[] titles = [title, MailSubject.WithoutTag(written.Subject)];
        var (author, editor) = post.IsHeld ? ("", "") : (post.Author, post.Writer);
        return Without(SentTo(mail) with { Titles = titles, Author = author, Editor = editor, Text = text }, written);
    }

    /// <summary>People also begin a topic by replying to a notification. What they forward is meant to be shown.</summary>
    public MailedWords OfTopic(IncomingMail mail)
    {
        var written = WrittenMail.Of(mail.Message, isReply: false);
        return mail.LooksLikeReply && !MailSubject.IsForward(mail.Title)
            ? Without(SentTo(mail) with { Titles = [""] }, written)
            : new(written, written.Signature, written.Cut);
    }

    /// <summary>As Markdown, all that the person may have written in a reply that is not posted.</summary>
    public string ToReturn(IncomingMail mail, PostView post, string title)
    {
        var words = OfReply(mail, post, title);
        return $"{WithNames(words.Written.Markdown, words.Written)}\n\n{words.LeftOut}".Trim('\n');
    }

    /// <summary>Names the pictures in a text that is mailed back.</summary>
    private static string WithNames(string text, WrittenMail written) =>
        written
            .Files.Where(file => file.Mark is not null)
            .Aggregate(text, (all, file) => all.Replace(file.Mark!, T["Letter.Picture", file.Name], StringComparison.Ordinal));

    private static MailedWords Without(SentMail sent, WrittenMail written)
    {
        var (own, cut) = LeftoverQuote.Split(written.Markdown, sent);
        if (cut.Length == 0)
        {
            var (above, below) = LeftoverQuote.Split(written.Signature, sent);
            return new(written, above, Joined(below, written.Cut));
        }
        (own, var signature) = SignedText.Split(own);
        var files = written.Files.Where(file => file.Mark is null || own.Contains(file.Mark, StringComparison.Ordinal));
        // What seemed to be the signature is below the cut, so it can be a part of the notification.
        var quoted = Joined(WithNames(cut, written), written.Signature, written.Cut);
        return new(written with { Markdown = own, Files = [.. files] }, WithNames(signature, written), quoted);

        static string Joined(params string[] parts) => string.Join("\n\n", parts.Where(part => part.Length > 0));
    }

    private SentMail SentTo(IncomingMail mail) =>
        new(composer.BoardName, settings.MailLinksBegin(), [settings.Mail.From, settings.Inbox().Address], mail.From)
        {
            Button = T["PostMail.Open"],
            Sentences = [T["Letter.Reply"], T["Callback.OnlyOnBoard"], T["PostMail.BecauseUnseen", composer.BoardName]],
        };
}
