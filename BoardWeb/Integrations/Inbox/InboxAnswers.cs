using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Mail;

namespace Connect.BoardWeb.Integrations.Inbox;

/// <summary>Tells known senders what became of their emails. An answer goes to their account. Of an email that is not proven, it repeats
/// only the subject. Not thread-safe.</summary>
public sealed class InboxAnswers(MailComposer composer, MailSender sender, MailIds ids, AccountLanguages languages, TimeProvider time)
{
    /// <summary>For one account, because programs can answer back. Questions and answers to proven emails are counted separately, so
    /// that forged emails cannot use them up with refusals.</summary>
    public const int MaxPerDay = 20;

    /// <summary>The topics that one email asks about. Each link has about 1 KB.</summary>
    private const int MaxTopics = 100;

    /// <summary>Longer ids are not repeated. In characters.</summary>
    private const int MaxMessageId = 250;

    /// <summary>An email that was not handled again for so long has left the mailbox.</summary>
    private static readonly TimeSpan Forgotten = TimeSpan.FromHours(1);

    /// <summary>The questions above the limit, by the key of their email, which waits in the mailbox. The next question includes them, so
    /// forged emails can only delay a real topic. Then their link becomes null.</summary>
    private readonly Dictionary<(Guid Account, string Key), (LetterItem? Link, long SeenAt)> _delayed = [];

    private readonly LeakyBuckets<(Guid Account, bool IsQuestion, bool IsProven)> _sent = new(MaxPerDay, TimeSpan.FromDays(1), time);

    /// <param name="cause">In the current language.</param>
    /// <param name="notes">What else was wrong, each as a paragraph.</param>
    public static Handled Refusal(IncomingMail mail, string outcome, string cause, IReadOnlyList<string>? notes = null) =>
        new(outcome) { Answer = About(mail, T["Inbox.NotPosted"], cause) with { Notes = notes ?? [] } };

    /// <summary>A refusal that gives a proven sender their text back, so that they can post it on the board.</summary>
    public static Handled Return(IncomingMail mail, string outcome, string cause, string markdown, IReadOnlyList<string>? notes = null)
    {
        var letter = About(mail, T["Inbox.NotPosted"], cause) with { Notes = notes ?? [] };
        var text = new LetterItem(null, null, null, ReplySecret.RemoveFrom(markdown));
        return new(outcome) { Answer = markdown.Length == 0 ? letter : letter with { Items = [.. letter.Items, text] } };
    }

    public static Letter Question(IncomingMail mail, string author, string address, string link) =>
        About(mail, T["Inbox.Confirm"], T["Inbox.Question", address, author, TopicConfirmations.ValidDays]) with
        {
            Action = new(T["Inbox.Confirm"], link),
        };

    /// <summary>Null if there is nothing to tell.</summary>
    /// <param name="faults">Why files were left out.</param>
    /// <param name="cut">As Markdown, the lines that the post lacks.</param>
    public static Letter? OfPost(IncomingMail mail, Guid topic, bool isHeld, IReadOnlyList<string> faults, string cut)
    {
        if (!isHeld && faults.Count == 0 && cut.Length == 0)
            return null;
        var (subject, lead) = (isHeld, faults.Count) switch
        {
            (true, _) => (T["Inbox.Held"], T["Inbox.HeldLead"]),
            (_, > 0) => (T["Inbox.FilesLeftOut"], T["Inbox.FilesLeftOutLead"]),
            _ => (T["Inbox.QuoteCut"], T["Inbox.QuoteCutLead"]),
        };
        var letter = About(mail, subject, lead);
        return letter with
        {
            Notes = faults,
            Items = cut.Length == 0 ? letter.Items : [.. letter.Items, new(null, null, T["Inbox.CutLines"], ReplySecret.RemoveFrom(cut))],
            Action = new(T["Inbox.OpenTopic"], $"/t/{topic}"),
        };
    }

    /// <returns>False if the answer cannot be sent at the moment. Then call it again.</returns>
    public async Task<bool> SendAsync(IncomingMail mail, Handled handled, CancellationToken cancel)
    {
        if (handled is not { Answer: { } letter, Sender: { } to } || (mail.RepliesToAnswer && handled.Outcome == MailResult.NoSecret))
            return true;
        var (isQuestion, key) = (handled.Outcome == MailResult.Asked, (to.Account.Id, mail.Key));
        var budget = (to.Account.Id, isQuestion, handled.IsProven);
        // What a post lacks is told without using up the refusals: posts have their own limit. A reply to an answer can be part of a loop.
        var counts = handled.Outcome != MailResult.Posted || mail.RepliesToAnswer;
        var isOver = counts && _sent.WaitFor(budget, 1) is not null;
        if (isQuestion && _delayed.TryGetValue(key, out var earlier) && earlier.Link is null)
            return true;
        if (isQuestion && isOver)
            _delayed[key] = (LinkOf(mail, letter), time.GetTimestamp());
        if (isOver)
            return !isQuestion;
        var language = await languages.OfAsync(to.Account.Id, null, cancel);
        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (language, language);
        var others = isQuestion ? DelayedBeside(key) : [];
        if (others.Count > 0)
        {
            letter = new(letter.Subject, T["Inbox.Questions", to.Account.Name, TopicConfirmations.ValidDays])
            {
                Items = [LinkOf(mail, letter), .. others.Select(other => _delayed[other].Link!)],
            };
        }
        using var message = await composer.MakeAsync(letter, to.Account.Name, to.Address);
        // Every node uses the same id, so that mail programs can drop a repetition.
        message.MessageId = ids.Of(IncomingMail.AnswerPrefix + mail.Key[..32], to.Address);
        message.Headers["Auto-Submitted"] = "auto-replied";
        if (mail.Message.MessageId is { Length: <= MaxMessageId } id && MailAddressForm.IsValid(id) && ReplySecret.In(id) is null)
        {
            message.InReplyTo = id;
            message.References.Add(id);
        }
        message.References.Add(ids.Of($"{IncomingMail.AnswerPrefix}to-{mail.Key[..32]}", to.Address));
        if (await sender.SendAsync(message, MailKind.Answer, to.Account.Id, cancel) is MailOutcome.NotSent or MailOutcome.Deferred)
            return false;
        if (counts)
            _sent.Add(budget, 1);
        _delayed.Remove(key);
        foreach (var other in others)
            _delayed[other] = (null, time.GetTimestamp());
        return true;
    }

    private static LetterItem LinkOf(IncomingMail mail, Letter question) =>
        new(mail.Title.Length == 0 ? null : mail.Title, question.Action?.Address, null, null);

    /// <summary>The other emails of the account whose questions are not sent yet.</summary>
    private List<(Guid Account, string Key)> DelayedBeside((Guid Account, string Key) mail)
    {
        foreach (var gone in _delayed.Where(each => time.GetElapsedTime(each.Value.SeenAt) > Forgotten).ToList())
            _delayed.Remove(gone.Key);
        var unsent = _delayed.Where(each => each.Value.Link is not null).Select(each => each.Key);
        return [.. unsent.Where(other => other.Account == mail.Account && other != mail).Take(MaxTopics - 1)];
    }

    private static Letter About(IncomingMail mail, string subject, string lead) =>
        new(subject, lead) { Items = mail.Title.Length == 0 ? [] : [new(mail.Title, null, null, null)] };
}
