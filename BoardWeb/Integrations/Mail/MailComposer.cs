using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Mail;
using Connect.Node.Settings;
using MimeKit;
using MimeKit.Utils;
using Razor.Templating.Core;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Creates the emails of the board. Text by users is always escaped, and has no line breaks in headers.</summary>
public sealed class MailComposer(
    NotificationReader notifications,
    CallbackLog callbacks,
    BoardSettingsReader board,
    AccountLanguages languages,
    ClosedBoard closed,
    MailTokens tokens,
    NodeSettings settings,
    TimeProvider time,
    IRazorTemplateEngine templates
)
{
    /// <summary>The maximum number of entries in a digest.</summary>
    public const int MaxItems = 30;

    /// <summary>The maximum length of a title in a subject, in characters.</summary>
    private const int MaxInSubject = 80;

    /// <summary>The previous digest can have missed posts from this time before it. One minute.</summary>
    private static readonly TimeSpan Overlap = TimeSpan.FromMinutes(1);

    public string BoardName => UserText.OneLine(board.Current.Title);

    private string Board => settings.MailLinksBegin();

    /// <inheritdoc cref="AccountLanguages.OfAsync"/>
    public ValueTask<Wording> LanguageOfAsync(Guid account, string? otherwise, CancellationToken cancel) =>
        languages.OfAsync(account, otherwise, cancel);

    /// <summary>Creates the digest of an account; null if there is nothing new.</summary>
    /// <param name="sent">When the previous digest was created; null if there is none.</param>
    public async Task<Digest?> OfAsync(AccountView account, string frequency, DateTimeOffset? sent, CancellationToken cancel)
    {
        var language = await LanguageOfAsync(account.Id, null, cancel);
        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (language, language);
        // A digest contains only what members can see. Moderators' content stays on the board.
        var reader = Identity.Of(account, "digest", time.GetUtcNow(), scopes: TokenScopes.Of([TokenScopes.Reading]));
        if (closed.Excludes(reader))
            return null;
        var page = await notifications.PageAsync(reader, null, NotificationReader.PageSize, cancel, withGrouped: false);
        var news = page.Items.Where(i => i.IsNew);
        var items = news.Where(i => sent is null || i.At > sent - Overlap).ToList();
        if (items.Count > 0)
        {
            var mailed = await callbacks.OfAsync(account.Id, items.Min(i => i.At) - Overlap, cancel);
            mailed.RemoveAll(m => m.Target != NotificationMails.Target || m.Outcome != LoggedCallback.Sent);
            items.RemoveAll(i => CallbackReader.PostOf(i) is { } post && mailed.Exists(m => m.HasTimeOf(post)));
        }
        return items.Count == 0
            ? null
            : new(
                account.Name,
                frequency,
                [.. items.Take(MaxItems).Select(i => new DigestItem(i.Text, UserText.OneLine(i.Title), Board + i.Address, i.At))],
                items.Count > MaxItems || page.Next is not null,
                Board,
                $"{Board}/mail/unsubscribe?token={tokens.ForUnsubscribing(account.Id)}"
            )
            {
                BoardName = BoardName,
            };
    }

    /// <summary>Creates the email in HTML and plain text, with one-click unsubscription (RFC 8058).</summary>
    public async Task<MimeMessage> MakeAsync(Digest digest, Guid account, string address, int period)
    {
        var language = await LanguageOfAsync(account, null, CancellationToken.None);
        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (language, language);
        var first = digest.Items[0];
        var message = New(digest.Name, address, $"{first.What}: {UserText.Cut(first.Title, MaxInSubject)}{Others(digest)}");
        OfferUnsubscribing(message, digest.Unsubscribe);
        // Both sides of a partition use the same Message-ID, so some mail servers drop the duplicate.
        var name = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{account:N} {period} {address}")).AsSpan(0, 16));
        message.MessageId = $"digest-{period}-{name}@{MailDomain.Of(settings)}";
        message.Body = new Multipart("alternative")
        {
            new TextPart("plain") { Text = PlainText(digest) },
            new TextPart("html") { Text = await templates.RenderAsync("/Integrations/Mail/DigestHtml.cshtml", digest) },
        };
        return message;
    }

    /// <summary>Creates an email with plain text.</summary>
    public MimeMessage Plain(string name, string address, string subject, string text)
    {
        var message = New(name, address, subject);
        message.Body = new TextPart("plain") { Text = text };
        return message;
    }

    /// <summary>Adds the headers for unsubscribing with one click (RFC 8058).</summary>
    public static void OfferUnsubscribing(MimeMessage message, string url)
    {
        message.Headers.Add(HeaderId.ListUnsubscribe, $"<{url}>");
        message.Headers.Add(HeaderId.ListUnsubscribePost, "List-Unsubscribe=One-Click");
    }

    private static string Others(Digest digest) =>
        digest.Items.Count == 1
            ? ""
            : " " + (digest.HasMore ? T["DigestOthersOrMore", digest.Items.Count - 1] : T.Count("DigestOthers", digest.Items.Count - 1));

    /// <summary>The plain text of a digest.</summary>
    public static string PlainText(Digest digest)
    {
        var text = new StringBuilder($"{T["DigestHello", digest.Name, digest.BoardName]}\n");
        foreach (var item in digest.Items)
            text.Append($"\n* {item.Title}\n  {item.What}, {Times.Format(item.At)} UTC\n  {item.Url}\n");
        if (digest.HasMore)
            text.Append($"\n{T["DigestMore", digest.Board + "/notifications"]}\n");
        return text.Append(
                $"\n{T["DigestBecause", DigestFrequency.Words(digest.Frequency)]}\n{T["DigestEnd", digest.Unsubscribe]}\n"
                    + $"{T["DigestChoose", digest.Board + "/account/mail"]}\n"
            )
            .ToString();
    }

    private MimeMessage New(string name, string address, string subject)
    {
        var message = new MimeMessage { Date = time.GetUtcNow() };
        message.SetSubject(subject);
        message.MessageId = MimeUtils.GenerateMessageId(MailDomain.Of(settings));
        message.SetMailbox(HeaderId.From, BoardName, settings.Mail.From);
        message.SetMailbox(HeaderId.To, name, address);
        message.Headers.Add("Auto-Submitted", "auto-generated"); // prevents automatic replies
        return message;
    }
}
