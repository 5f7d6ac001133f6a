using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Reading.Lists;
using Connect.Node.Database;

namespace Connect.BoardWeb.Integrations.Mailings;

/// <summary>The best topics of a week, for people who have not opened the board in it.</summary>
public sealed class WeeklySummary(BoardDatabase database, BestTopics best, PostReader posts, MailComposer composer, TimeProvider time)
{
    private const int MaxTopics = 10;

    private static readonly TimeSpan Week = TimeSpan.FromDays(7);

    /// <param name="period">As in <see cref="DigestPeriod.At"/>.</param>
    public Mailing MailingOf(int period) =>
        new(Uuid7.LowestAt(DateTimeOffset.UnixEpoch.AddDays(period)), MailKind.Summary, Subscription.Summary, null, WriteAsync);

    private async Task<Letter?> WriteAsync(AccountView account, CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        var stored = await database.ReadAsync(c => StoredMember.Of(c, [account.Id], now + Uuid7.MaxDrift), cancel);
        if (stored.Exists(person => person.Visit > (now - Week).ToUnixTimeMilliseconds()))
            return null;
        // What the person reads only as a moderator stays on the board, as in digests.
        var member = Identity.Of(account, "summary", now, scopes: TokenScopes.Of([TokenScopes.Reading]));
        var viewer = Viewer.Of(member) with { OnlyPublished = true };
        var items = new List<LetterItem>();
        foreach (var (topic, count) in await best.SinceAsync(Uuid7.LowestAt(now - Week), viewer, MaxTopics, cancel))
        {
            var earliest = await posts.Uncounted.AfterAsync(topic.Id, null, 1, viewer, cancel);
            // The first post of somebody else can have become the first one that is left.
            var first = earliest.Find(p => !p.IsDeleted && p.AuthorId == topic.AuthorId);
            var byline = T.Count("Summary.Byline", count, first?.Editor is null ? topic.Author : first.Byline);
            var excerpt = first is null ? "" : WholePost.ExcerptOf(first, now);
            items.Add(new(UserText.OneLine(topic.Title), topic.Address, excerpt.Length > 0 ? $"{byline}: {excerpt}" : byline, null));
        }
        return items.Count == 0
            ? null
            : new Letter(T["Summary.Subject", composer.BoardName], T["Summary.Lead", composer.BoardName])
            {
                Items = items,
                Action = new LetterLink(T["Summary.Open"], "/"),
                Because = T["Summary.Because"],
            };
    }
}
