using System.Security.Claims;
using System.Text.RegularExpressions;
using System.Threading.RateLimiting;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Search;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Moderation;

/// <summary>
/// Limits for new members (<c>/admin/sign-up</c>, or settings <c>posts:newMembers</c>): posts per hour, links and mentions in a post,
/// files, and whether their posts are held for review. A member is new for some days and until some of their posts are published.
/// Moderators and requests with an unlimited token are exempt.
/// </summary>
public sealed partial class NewMembers : IDisposable
{
    /// <summary>The maximum number of cached accounts that are not new any more.</summary>
    private const int MaxSettled = 20_000;

    /// <summary>While posts cannot be counted, accounts that are older than this are not new. 30 days.</summary>
    public static readonly TimeSpan FallbackAge = TimeSpan.FromDays(30);

    private readonly BoardDatabase _database;
    private readonly BoardSettingsReader _board;
    private readonly NewMemberSettings _node;
    private readonly SearchIndexer _search;
    private readonly TimeProvider _time;
    private readonly Versions _versions;
    private readonly RowDates _dates;
    private readonly PartitionedRateLimiter<(Guid Account, int Limit)> _hourly;

    /// <summary>Accounts with at least so many published posts. The search index is behind the feed, so only this answer is kept.</summary>
    private readonly Cache<(Guid Account, int Posts), bool> _reached;

    public NewMembers(
        NodeSettings settings,
        BoardSettingsReader board,
        SearchIndexer search,
        TimeProvider time,
        Versions versions,
        RowDates dates,
        BoardDatabase database
    )
    {
        (_dates, _database) = (dates, database);
        (_node, _board, _search, _time, _versions) = (settings.Posts.NewMembers, board, search, time, versions);
        _reached = new(MaxSettled, versions, (_, _) => versions.Of(CoreTables.PostRevision, CoreTables.Decision));
        _hourly = PartitionedRateLimiter.Create<(Guid Account, int Limit), (Guid, int)>(of =>
            RateLimitPartition.GetFixedWindowLimiter(of, _ => new() { PermitLimit = of.Limit, Window = TimeSpan.FromHours(1) })
        );
    }

    /// <summary>The settings of the board; those of this node if an administrator has not changed them on the board.</summary>
    public NewMemberSettings Limits => BoardSettings.LimitsOf(_board.Current.NewMembers) ?? _node;

    /// <summary>
    /// Why a member cannot post this now; null if it is allowed. Each call for a new post counts towards the hourly limit.
    /// </summary>
    /// <param name="isNew">False for an edit that mentions no further people.</param>
    /// <param name="before">The text that is edited, or an empty one. In a shared post, others can have exceeded these limits.</param>
    public async Task<Refusal?> WhyNotAsync(ClaimsPrincipal user, string before, string body, bool isNew, CancellationToken cancel)
    {
        var limits = Limits;
        if (await UntilAsync(user, cancel) is not { } until)
            return null;
        if (LinksIn(body) is { Count: var links } all && links > limits.Links && all.Except(LinksIn(before)).Any())
            return Refusal.OfBody(T["NewMemberLinks", AtMost("Links", limits.Links), links, until]);
        if (MarkdownText.MentionsIn(body).Count is var people && people > limits.Mentions && GroupMentions.AddedTo(before, body).Count > 0)
            return Refusal.OfBody(T["NewMemberMentions", AtMost("People", limits.Mentions), people, until]);
        return isNew ? Count(user, "body", until) : null;
    }

    /// <summary>Why a member cannot notify so many people at once; null if they can. The limit is that of mentions, but one person can
    /// always be reached.</summary>
    public async Task<string?> WhyTooManyAsync(ClaimsPrincipal user, int people, CancellationToken cancel)
    {
        var limit = Math.Max(1, Limits.Mentions);
        return people > limit && await UntilAsync(user, cancel) is { } until ? T["NewMemberReach", AtMost("People", limit), until] : null;
    }

    /// <summary>Counts something that notifies people like a post. Null if it is within the hourly limit.</summary>
    public async Task<Refusal?> CountAsync(ClaimsPrincipal user, string field, CancellationToken cancel) =>
        await UntilAsync(user, cancel) is { } until ? Count(user, field, until) : null;

    /// <summary>
    /// Whether a post is held for review, because too few posts of its author are published. While the search index of this node is
    /// incomplete, only the posts of young accounts are counted (<see cref="FallbackAge"/>).
    /// </summary>
    public Task<bool> IsHeldAsync(ClaimsPrincipal user, CancellationToken cancel) => IsHeldAsync(user, mayQuery: true, cancel);

    /// <param name="mayQuery">It may ask the database if the index lacks posts. That takes too long for lists of people.</param>
    private async Task<bool> IsHeldAsync(ClaimsPrincipal user, bool mayQuery, CancellationToken cancel, int? published = null)
    {
        var limits = Limits;
        if (
            limits.Wait == 0
            || Identity.AccountOf(user) is not { } account
            || user.May(Right.SkipLimits)
            || user.HasClaim(Identity.Unlimited, "1")
        )
            return false;
        return !await HasPublishedAsync(account, limits.Wait, mayQuery, cancel, published);
    }

    /// <summary>Why the user cannot upload files; null if they can.</summary>
    public async Task<string?> WhyNoFilesAsync(ClaimsPrincipal user, CancellationToken cancel) =>
        !Limits.Files && await UntilAsync(user, cancel) is { } until ? T["NewMemberFiles", until] : null;

    /// <summary>The standing of an account, with the difference between newcomers and members.</summary>
    /// <param name="published">Its published posts, if a list has counted them for many accounts at once.</param>
    public async Task<Standing> StandingOfAsync(AccountView account, CancellationToken cancel, int? published = null)
    {
        var now = _time.GetUtcNow();
        var user = Identity.Of(account, "standing", now);
        var isNew = await LackAsync(user, cancel, published) is not null || await IsHeldAsync(user, mayQuery: false, cancel, published);
        return Standings.Of(account, now, isNew);
    }

    /// <summary>While posts cannot be counted, it depends on the age of the account (<see cref="FallbackAge"/>).</summary>
    internal Task<bool> HasPublishedAsync(Guid account, int posts, CancellationToken cancel) =>
        HasPublishedAsync(account, posts, mayQuery: true, cancel);

    private async Task<bool> HasPublishedAsync(Guid account, int posts, bool mayQuery, CancellationToken cancel, int? published = null)
    {
        // Asked before the count, because a new index can become complete meanwhile.
        var (isComplete, lacksPosts) = (_search.IsComplete, _search.LacksPostsSince(_dates.Of(account)));
        if (!isComplete && Uuid7.TimeOf(_dates.Of(account)) + FallbackAge < _time.GetUtcNow())
            return true;
        if ((published ?? await PublishedAsync(account, posts, cancel)) >= posts)
            return true;
        if (!lacksPosts || !mayQuery)
            return false;
        return await _database.ReadAsync(c => PublishedPosts.CountOf(c, account, _dates.Of(account), posts), cancel) >= posts;
    }

    public void Dispose() => _hourly.Dispose();

    /// <summary>
    /// The links in the rendered text, including images of other sites. Links to files of this board do not count.
    /// </summary>
    private List<string> LinksIn(string body) =>
        [.. Link().Matches(MarkdownText.ToHtml(body, null, _board.Current.HasFormulas)).Select(link => link.Value)];

    private Refusal? Count(ClaimsPrincipal user, string field, string until)
    {
        var limit = Limits.PostsPerHour;
        using var lease = _hourly.AttemptAcquire((Identity.AccountOf(user)!.Value, limit));
        if (lease.IsAcquired)
            return null;
        var wait = lease.TryGetMetadata(MetadataName.RetryAfter, out var after) ? after : TimeSpan.FromHours(1);
        var minutes = Math.Max(1, (int)Math.Ceiling(wait.TotalMinutes));
        return new(StatusCodes.Status429TooManyRequests, [(field, T["NewMemberPosts", AtMost("Times", limit), minutes, until])], wait);
    }

    /// <summary>A sentence that says until when the user is new; null if they are not.</summary>
    private async Task<string?> UntilAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        if (await LackAsync(user, cancel) is not var (settles, written))
            return null;
        var day = settles is { } at ? Times.Format(at) : null;
        if (written is not { } few)
            return T["NewUntilDay", day!];
        var (wanted, there) = (T.Count("PublishedNeeded", Limits.Posts), T.Count("PublishedSoFar", few));
        return day is null ? T["NewUntilPosts", wanted, there] : T["NewUntilBoth", day, wanted, there];
    }

    /// <summary>What keeps the user new: a day that has not come, or too few posts. Null if they are not new.</summary>
    private async Task<(DateTimeOffset? Settles, int? Written)?> LackAsync(
        ClaimsPrincipal user,
        CancellationToken cancel,
        int? published = null
    )
    {
        var limits = Limits;
        if (
            limits is { Days: 0, Posts: 0 }
            || Identity.AccountOf(user) is not { } account
            || user.May(Right.SkipLimits)
            || user.HasClaim(Identity.Unlimited, "1")
        )
            return null;
        var settles = Uuid7.TimeOf(_dates.Of(account)) + TimeSpan.FromDays(limits.Days);
        var young = settles > _time.GetUtcNow();
        // While the search index cannot be used, posts cannot be counted, so only the age of the account matters.
        var written =
            limits.Posts > 0 && _search.IsComplete ? published ?? await PublishedAsync(account, limits.Posts, cancel) : limits.Posts;
        var few = written < limits.Posts;
        return young || few ? (young ? settles : null, few ? written : null) : null;
    }

    private async Task<int> PublishedAsync(Guid account, int limit, CancellationToken cancel)
    {
        if (_reached.TryGet((account, limit), out _))
            return limit;
        var since = _versions.Now;
        var posts = _search.Index is { } index ? await index.CountOfAsync(account, limit, cancel) : 0;
        if (posts == limit)
            _reached.Put((account, limit), true, since);
        return posts;
    }

    private static string AtMost(string what, int number) => number == 0 ? T[$"AtMost.{what}.None"] : T.Count($"AtMost.{what}", number);

    [GeneratedRegex("<a href=\"(?:https?:|mailto:)[^\"]*", RegexOptions.CultureInvariant)]
    private static partial Regex Link();
}
