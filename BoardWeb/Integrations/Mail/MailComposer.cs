using System.Text.RegularExpressions;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Languages;
using Connect.Node.Mail;
using Connect.Node.Settings;
using MimeKit;
using Razor.Templating.Core;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Makes each email of the board from a <see cref="Letter"/>, in the current culture. Text by users is always escaped, and has no
/// line breaks in headers.</summary>
public sealed partial class MailComposer(
    BoardSettingsReader board,
    AccountLanguages languages,
    MailLogo logos,
    MailIds ids,
    NodeSettings settings,
    TimeProvider time,
    IRazorTemplateEngine templates
)
{
    public string BoardName => UserText.OneLine(board.Current.Title);

    /// <inheritdoc cref="AccountLanguages.OfAsync"/>
    public ValueTask<Wording> LanguageOfAsync(Guid account, string? otherwise, CancellationToken cancel) =>
        languages.OfAsync(account, otherwise, cancel);

    /// <summary>The email as HTML and as text. It loads nothing.</summary>
    public async Task<MimeMessage> MakeAsync(Letter letter, string name, string address)
    {
        var (look, logoId) = (board.Current, $"logo@{MailDomain.Of(settings)}");
        var png = look.Look.Logo is { } logo ? await logos.FindAsync(logo) : null;
        var view = new LetterView(letter, look, settings.MailLinksBegin())
        {
            Logo = png is null ? null : MailLogo.Shown(look.Look.Logo!, $"cid:{logoId}"),
        };
        var text = await templates.RenderAsync("/Integrations/Mail/LetterText.cshtml", view);
        var body = new BodyBuilder { TextBody = EmptyLines().Replace(text, "\n\n").Trim() + "\n", HtmlBody = await HtmlAsync(view) };
        if (png is not null)
            body.LinkedResources.Add("logo.png", png, new ContentType("image", "png")).ContentId = logoId;
        foreach (var file in letter.Files)
            body.Attachments.Add(file.ToPart());

        var message = new MimeMessage { Date = time.GetUtcNow(), Body = body.ToMessageBody() };
        message.SetSubject(letter.Subject);
        message.MessageId = ids.Of($"{Guid.NewGuid():N}", address);
        message.AddIdForBounces();
        message.SetMailbox(HeaderId.From, BoardName, settings.AlertMail().From);
        message.SetMailbox(HeaderId.To, name, address);
        message.Headers.Add("Auto-Submitted", "auto-generated"); // prevents automatic replies
        if (view.Unsubscribe is { } url)
        {
            message.Headers.Add(HeaderId.ListUnsubscribe, $"<{url}>");
            message.Headers.Add(HeaderId.ListUnsubscribePost, "List-Unsubscribe=One-Click");
        }
        return message;
    }

    /// <summary>The whole document, for a preview on the board. It has inline styles, and loads the logo by its path.</summary>
    public Task<string> HtmlAsync(Letter letter)
    {
        var look = board.Current;
        var logo = look.Look.Logo is { } own ? new ShownLogo(own.Source, own.Width, own.Height) : null;
        return HtmlAsync(new LetterView(letter, look, settings.MailLinksBegin()) { Logo = logo });
    }

    private Task<string> HtmlAsync(LetterView view) => templates.RenderAsync("/Integrations/Mail/LetterHtml.cshtml", view);

    [GeneratedRegex(@"\n{3,}")]
    private static partial Regex EmptyLines();
}
