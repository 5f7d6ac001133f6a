using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Tables;
using MimeKit;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Finds what a person has not seen yet, and makes their digest of it.</summary>
public sealed class DigestComposer(
    NotificationReader notifications,
    ReaderTopics marks,
    RowDates dates,
    PostReader posts,
    CallbackLog callbacks,
    ClosedBoard closed,
    MailComposer mail,
    MailTokens tokens,
    MailIds ids,
    TimeProvider time
)
{
    /// <summary>The maximum number of entries in a digest.</summary>
    public const int MaxItems = 30;

    /// <summary>The previous digest can have missed posts from this time before it. One minute.</summary>
    private static readonly TimeSpan Overlap = TimeSpan.FromMinutes(1);

    /// <summary>Creates the digest of an account; null if there is nothing new.</summary>
    /// <param name="sent">When the previous digest was created; null if there is none.</param>
    public async Task<Digest?> OfAsync(AccountView account, string frequency, DateTimeOffset? sent, CancellationToken cancel)
    {
        var language = await mail.LanguageOfAsync(account.Id, null, cancel);
        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (language, language);
        // A digest contains only what members can see. Moderators' content stays on the board.
        var reader = Identity.Of(account, "digest", time.GetUtcNow(), scopes: TokenScopes.Of([TokenScopes.Reading]));
        if (account.IsSuspended || closed.Excludes(reader))
            return null;
        var page = await notifications.PageAsync(reader, null, NotificationReader.PageSize, cancel, withGrouped: false);
        var news = page.Items.Where(i => i.IsNew);
        var earlier = (await marks.OfAsync([(account.Id, CoreTables.Digests)], cancel)).Values.Single().Marks.Parts;
        var items = news.Where(i => sent is null || i.At > sent - Overlap || (earlier.Length > 0 && IsLate(i))).ToList();
        if (items.Count > 0)
        {
            var mailed = await callbacks.OfAsync(account.Id, items.Min(i => i.At) - Overlap, cancel);
            mailed.RemoveAll(m => m.Target != NotificationMails.Target || m.Outcome != LoggedCallback.Sent);
            items.RemoveAll(i => CallbackReader.PostOf(i) is { } post && mailed.Exists(m => m.HasTimeOf(post)));
        }
        if (items.Count == 0)
            return null;
        var listed = items.Take(MaxItems).ToList();
        var written = await posts.Uncounted.FindAsync(
            [.. listed.Select(i => i.Post).Distinct()],
            Viewer.Of(reader) with
            {
                OnlyPublished = true,
            },
            cancel
        );
        return new(account.Name, frequency, listed.ConvertAll(ItemOf), items.Count > MaxItems || page.Next is not null);

        // It had not arrived when the earlier digests were sent.
        bool IsLate(Notification item) =>
            item.Kind == NotificationKind.Topic
                ? item.Unseen.Any(post => !earlier.Any(digest => digest.Showed(post, dates)))
                : !earlier.Any(digest => digest.Had(item.Origin, item.Id, dates));

        DigestItem ItemOf(Notification item) =>
            new(item.Text, UserText.OneLine(item.Title), item.Address, item.At)
            {
                Details = written.TryGetValue(item.Post, out var post) ? WholePost.DetailsOf(post, time.GetUtcNow()) : "",
            };
    }

    public async Task<MimeMessage> MakeAsync(Digest digest, Guid account, string address, int period)
    {
        var language = await mail.LanguageOfAsync(account, null, CancellationToken.None);
        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (language, language);
        var unsubscribe = $"/mail/unsubscribe?token={tokens.ForUnsubscribing(account, address)}";
        var message = await mail.MakeAsync(digest.ToLetter(mail.BoardName) with { Unsubscribe = unsubscribe }, digest.Name, address);
        // Both sides of a partition use the same Message-ID, so some mail servers drop the duplicate.
        message.MessageId = ids.Of($"digest-{period}-{account:N}", address);
        return message;
    }
}
