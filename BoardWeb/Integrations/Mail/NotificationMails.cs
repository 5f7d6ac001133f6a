using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.Node.Mail;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Dapper;
using MimeKit;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>An email for each message, mention and reply. Mail programs show those of one topic as a thread.</summary>
public sealed class NotificationMails(
    BoardDatabase database,
    MailChoices choices,
    MailComposer composer,
    MailSender sender,
    MailTokens tokens,
    CallbackDelays delays,
    NodeSettings settings
) : ICallbackRoute
{
    /// <summary>The <see cref="CallbackTarget.Id"/> of a person's mailbox, whichever address it has.</summary>
    public static readonly Guid Target = Guid.Empty;

    /// <summary>The maximum length of a post in an email, in characters. The link leads to the rest.</summary>
    private const int MaxText = 10_000;

    public Table Subscribers => CoreTables.MailChoice;

    public async Task<IReadOnlyList<CallbackTarget>> TargetsAsync(AccountView account, CancellationToken cancel)
    {
        if (!sender.IsSetUp || await choices.OfAsync(account.Id, cancel) is not { Enabled: true } choice)
            return [];
        var (row, address) = await database.ReadAsync(
            c =>
                c.QueryFirstOrDefault<(byte[] Id, string Address)>(
                    "SELECT m.id, m.address FROM mail_address m WHERE m.account_id = @id AND m.confirmed AND "
                        + RowOrder.MailAddresses.IsLatest("m"),
                    new { id = Ids.Bytes(account.Id) }
                ),
            cancel
        );
        if (MailRules.Fault(address) is not null)
            return [];
        var (since, pause) = (new[] { choice.Id, Ids.Of(row) }.Max(), TimeSpan.FromSeconds(settings.Mail.RetrySeconds));
        var language = await composer.LanguageOfAsync(account.Id, choice.Language, cancel);
        return [new(Target, since, language, delays.Mail, pause, SendAsync)];

        async Task<MailOutcome> SendAsync(CallbackMessage call, CancellationToken end)
        {
            using var message = Make(account, address, call);
            return await sender.SendAsync(message, end);
        }
    }

    private MimeMessage Make(AccountView account, string address, CallbackMessage call)
    {
        var board = settings.MailLinksBegin();
        var unsubscribe = $"{board}/mail/unsubscribe?token={tokens.ForEndingNotifications(account.Id)}";
        var text = new StringBuilder(UserText.OneLine(call.What)).Append("\n\n");
        // Quoted, so that no post can pass for the lines of the board below it.
        if (call.Text.Length > 0)
            text.Append("> ").Append(UserText.Cut(call.Text, MaxText).TrimEnd().ReplaceLineEndings("\n> ")).Append("\n\n");
        var link = call.IsNotice ? T["Callback.OpenNotice", board + call.Address] : T["Callback.Open", board + call.Address];
        text.AppendJoin('\n', link, "", "-- ", T["Callback.Because", composer.BoardName]);
        text.AppendJoin('\n', "", T["DigestEnd", unsubscribe], T["Callback.Settings", board + "/account/mail"], "");

        var subject = $"{(call.IsFirst ? "" : "Re: ")}[{composer.BoardName}] {call.Title}";
        var message = composer.Plain(account.Name, address, subject, text.ToString());
        MailComposer.OfferUnsubscribing(message, unsubscribe);

        // Every node gives a post the same id, so that mail programs can drop a repetition.
        string IdOf(string kind, Guid id) => $"{kind}-{id:N}-{account.Id:N}@{MailDomain.Of(settings)}";
        message.MessageId = call.IsFirst ? IdOf("topic", call.Topic) : IdOf("post", call.Post);
        if (call.IsFirst)
            return message;
        message.References.Add(IdOf("topic", call.Topic));
        if (call.RepliesTo is { } parent)
            message.References.Add(IdOf("post", parent));
        message.InReplyTo = message.References[^1];
        return message;
    }
}
