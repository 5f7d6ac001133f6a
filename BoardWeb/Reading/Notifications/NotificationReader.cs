using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Languages;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>
/// Reads the notifications of a user. They are computed from mentions, replies and notices (<c>mention</c>), followed topics and
/// channels (<c>attention</c>) and read marks (<see cref="MarkSet"/>). The user's own posts, deleted posts, muted places, ignored people
/// and content that the user cannot see are left out. Decisions of moderators about the user's posts and topics (also <c>mention</c>) are
/// included even if they hide them. Outside of the audience of a topic, only <see cref="NewMention.Closing"/> decisions are.
/// </summary>
public sealed class NotificationReader(
    IEnumerable<NoticeKind> notices,
    IEnumerable<GroupedNotice> grouped,
    IEnumerable<INoticeDetails> details,
    BoardDatabase database,
    NotificationScopes scopes,
    TopicNews news,
    SeenNotifications seen,
    Unread unread,
    TopicReader topics,
    PostReader posts,
    DecisionReader decisions,
    AccountReader accounts,
    ReadAccess access,
    EarlierReaders earlier,
    TopicDirectory directory,
    RowDates dates,
    Versions versions
)
{
    public const int PageSize = 50;

    /// <summary>The maximum number of counted new posts in a topic.</summary>
    public const int MaxCounted = Unread.MaxCounted;

    /// <summary>The maximum number of followed topics that are checked: the latest ones.</summary>
    public const int MaxFollowed = 200;

    /// <summary>A page that depends on so many rows, including invisible ones, is valid only until any row arrives.</summary>
    private const int MaxSources = 1000;

    /// <summary>16 MiB: about 400 full pages, and the sizes of a notification, of a row and of an id.</summary>
    private const int MaxBytes = 16 << 20,
        ItemBytes = 800,
        RowBytes = 100,
        IdBytes = 16;

    /// <summary>The ids of rows that are written together are closer than this.</summary>
    private static readonly TimeSpan OneWrite = TimeSpan.FromSeconds(2);

    /// <summary>Pages without their <see cref="INoticeDetails"/>. People return to them, and programs poll them.</summary>
    private readonly Cache<PageKey, KnownPage> _pages = new(MaxBytes, versions, (key, known) =>
        Math.Max(
            known.Sources is null ? long.MaxValue : scopes.VersionOf(key.Viewer, known.Sources),
            Math.Max(versions.Of(key.Viewer.Account!.Value, CoreTables.ReadMark), NameChanges.VersionIn(versions))
        )
    )
    {
        SizeOf = known => (ItemBytes * (known.Page.Items.Count + 1)) + (IdBytes * (known.Sources?.Count ?? 0)),
        ChecksOnce = true,
    };

    /// <summary>The slow part of the number in the header. That number changes with each read mark and each post in a followed topic,
    /// but this part only with those in its own topics.</summary>
    private readonly Cache<Viewer, Unseen> _unseen = new(MaxBytes, versions, (viewer, known) =>
        Math.Max(
            scopes.VersionOf(viewer, known.Sources),
            Math.Min(
                versions.Of(viewer.Account!.Value, CoreTables.ReadMark),
                known
                    .New.Where(row => row.Topic != viewer.Account)
                    .SelectMany(row => new[] { row.Topic, MovedMarks.SubjectOf(row.Topic) })
                    .Select(subject => versions.Of(subject, CoreTables.ReadMark))
                    .DefaultIfEmpty()
                    .Max()
            )
        )
    )
    {
        SizeOf = known => ItemBytes + (RowBytes * (known.New.Count + (known.Watched?.Count ?? 0))) + (IdBytes * known.Sources.Count),
    };

    /// <summary>True if the user has not seen all of their notices of <see cref="AccountNotices.IsForOwner"/>.</summary>
    public async Task<bool> HasNewOfAccountAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        await directory.CurrentAsync(cancel);
        var me = Identity.AccountOf(user)!.Value;
        var rows = NotificationQueries.NewOfAccount(await scopes.SeenAsync(me, cancel), dates);
        var values = new { me = Ids.Bytes(me), horizon = Ids.Bytes(dates.Horizon) };
        var found = await database.ReadAsync(
            c => c.QueryOnce<long>($"SELECT 1 {rows} AND {AccountNotices.IsForOwner} LIMIT 1", values),
            cancel
        );
        return found.Count > 0;
    }

    /// <summary>The number of new notifications, at most <see cref="NotificationQueries.MaxNew"/>.</summary>
    public async Task<int> CountAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        await directory.CurrentAsync(cancel);
        return (await CountWithTopicsAsync(user, cancel)).Count;
    }

    /// <summary>As <see cref="CountAsync"/> at the feed's last step, with the date of the earliest one, and the topics and channels
    /// whose posts can change the number.</summary>
    internal async Task<(int Count, Guid? Oldest, List<Guid> Topics)> CountWithTopicsAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        var since = versions.Now;
        var scope = await scopes.OfAsync(Viewer.Of(user), cancel);
        var sql = new NotificationQueries(scope, await access.SqlAsync(scope.Viewer, cancel), notices, grouped, dates);
        var (unseen, watched) = await UnseenAsync(scope, sql, since, cancel);
        var sources = unseen.Sources.Union(watched.Select(w => Ids.Of(w.Topic))).Union(scope.Conversations).Union(scope.Watched).ToList();
        var found = unseen.New.ToList();
        var followed = await news.FindAsync(scope, sql, watched, isForMail: false, cancel);
        found.AddRange(followed.Where(n => !n.IsSeen).Select(n => (n.Id, n.Topic, false, false)));
        if (found.Count == 0)
            return (0, null, sources);
        var table = await directory.CurrentAsync(cancel);
        var silent = await scopes.SilentAsync(scope, found.Select(f => f.Topic), cancel);
        var counted = found.FindAll(f => (f.IsClosing || table.IsOpenTo(scope.Viewer, f.Topic)) && (f.Always || !silent.Contains(f.Topic)));
        return (Math.Min(counted.Count, NotificationQueries.MaxNew), counted.Min(f => (Guid?)dates.Of(f.Id)), sources);
    }

    /// <summary>Reads a page of at most <paramref name="limit"/> notifications.</summary>
    /// <param name="user">Whose notifications.</param>
    /// <param name="after">The id of the last notification on the previous page; null for the first page.</param>
    /// <param name="limit">The maximum number.</param>
    /// <param name="cancel">Ends the call.</param>
    /// <param name="withGrouped">False for emails.</param>
    public async Task<NotificationPage> PageAsync(
        ClaimsPrincipal user,
        Guid? after,
        int limit,
        CancellationToken cancel,
        bool withGrouped = true
    )
    {
        await directory.CurrentAsync(cancel);
        var key = new PageKey(Viewer.Of(user), after, limit, withGrouped, Language.Edition);
        var page = (await _pages.GetAsync(key, () => ReadAsync(user, key, CancellationToken.None), cancel)).Page;
        var items = page.Items.ToList();
        foreach (var detail in details)
            items = await detail.AddAsync(items, user, cancel);
        return page with { Items = [.. items.Select(item => item with { At = Uuid7.TimeOf(dates.Of(item.Id)) })] };
    }

    private async Task<KnownPage> ReadAsync(ClaimsPrincipal user, PageKey key, CancellationToken cancel)
    {
        var scope = await scopes.OfAsync(key.Viewer, cancel);
        var sql = new NotificationQueries(scope, await access.SqlAsync(scope.Viewer, cancel), notices, grouped, dates);
        var (page, next, latest, sources) = await CandidatesAsync(scope, sql, key, cancel);
        var silent = await scopes.SilentAsync(scope, page.Select(p => p.Topic), cancel);
        page.RemoveAll(p => !p.IsClosing && p.Kind != NotificationKind.Decision && silent.Contains(p.Topic));
        var visible = (await topics.FindAsync([.. page.Select(p => p.Topic).Distinct()], user, cancel)).ToDictionary(t => t.Id);
        var written = await posts.Uncounted.FindAsync([.. page.Where(NeedsPost).Select(p => p.Post).Distinct()], user, cancel);
        var (decided, titles, groups) = await database.ReadAsync(
            c =>
            {
                var (decisions, titles) = Decided(
                    c,
                    user,
                    [.. page.Where(p => p.Kind is NotificationKind.Decision or NotificationKind.Account)]
                );
                var postsOf = page.ToLookup(p => p.Kind, p => p.Post);
                var groups = grouped
                    .Where(g => postsOf.Contains(g.Name))
                    .SelectMany(g => g.Read(c, postsOf[g.Name], Identity.AccountOf(user)!.Value, scope.Ignored));
                return (decisions, titles, groups.ToDictionary(g => (g.Kind.Name, g.Post)));
            },
            cancel
        );
        // People can be added later, by somebody who did not write the first post.
        List<Guid> others = [.. page.Where(IsByOther).Select(p => p.By), .. groups.Values.Select(r => r.Latest)];
        var names = (await accounts.FindAsync([.. others.Distinct()], cancel)).ToDictionary(a => a.Id, a => a.Name);
        // The topic may have been closed and changed between the first check and the query.
        var table = decided.Count == 0 ? directory.Known : await directory.CurrentAsync(cancel);
        var items = new List<Notification>();
        foreach (var found in page.Where(p => p.IsClosing || table.IsOpenTo(scope.Viewer, p.Topic)))
        {
            var topic = visible.GetValueOrDefault(found.Topic);
            var quoted = written.GetValueOrDefault(found.Post) is { } read && IsQuoted(read) ? read : null;
            var excerpt = quoted?.SignedExcerpt();
            if (notices.FirstOrDefault(n => n.Name == found.Kind) is { } kind)
                items.Add(
                    new(found.Id, found.Kind, found.Topic, kind.Title(), found.Post, null, 1, !found.Seen)
                    {
                        Notice = kind,
                        Item = found.Item,
                        Author = found.By,
                    }
                );
            else if (found.Kind == NotificationKind.Account)
            {
                if (decided.TryGetValue(found.Id, out var notice))
                    items.Add(new(found.Id, found.Kind, Guid.Empty, T["YourAccount"], Guid.Empty, notice.By, 1, !found.Seen, notice));
            }
            else if (found.Kind == NotificationKind.Decision)
            {
                var title = topic?.Title ?? titles.GetValueOrDefault(found.Topic) ?? T["ATopic"];
                if (!decided.TryGetValue(found.Text, out var decision) || !titles.ContainsKey(found.Topic))
                    continue;
                // An earlier title follows the rule for earlier versions of posts.
                if (
                    decision.Property == DecisionProperty.Title
                    && topic?.State[DecisionProperty.Title] is { } present
                    && present.Id != decision.Id
                    && !(await access.PastAsync(topic.Id, user, cancel)).WasOpen(decision.Id, present.Id)
                )
                    decision = decision with { Property = "", Value = "", Reason = "" };
                if (
                    decision.Reason.Length > 0
                    && !found.IsClosing
                    && !await earlier.IncludeAsync(scope.Viewer, found.Topic, decision.Id, seesHidden: true, cancel)
                )
                    decision = decision with { Reason = "" };
                items.Add(
                    new(found.Id, found.Kind, found.Topic, title, found.Post, decision.By, 1, !found.Seen, decision, topic is not null)
                    {
                        Face = (decision.ById, decision.By),
                    }
                );
            }
            else if (topic is null)
                continue;
            else if (found.Kind == NotificationKind.Topic)
                items.Add(
                    new(found.Id, found.Kind, topic.Id, topic.Title, found.Post, null, found.Posts, !found.Seen)
                    {
                        IsPrivate = topic.IsConversation,
                        Newest = found.News!.Post.Id,
                        Unseen = key.WithGrouped ? [] : found.News.Unseen,
                        IsOwnTopic = topic.AuthorId == Identity.AccountOf(user),
                        IsCommitted = scope.CommittedSince(topic.Id) is { } since && dates.Of(found.Id) > dates.Of(since),
                        StartedBy = found.Posts == 1 && found.News.Mark < topic.Id && found.By == topic.AuthorId ? topic.Author : null,
                        Face = quoted is null ? null : (quoted.AuthorId, quoted.Author),
                        Excerpt = excerpt,
                    }
                );
            else if (!written.TryGetValue(found.Post, out var post))
                continue;
            else if (grouped.Any(g => g.Name == found.Kind))
            {
                if (!groups.Remove((found.Kind, post.Id), out var some))
                    continue;
                // The row can arrive before its author's account.
                var by = names.GetValueOrDefault(some.Latest) ?? AccountName.DisplayName(null, some.Latest);
                items.Add(
                    new(found.Id, found.Kind, topic.Id, topic.Title, post.Id, by, 1, !found.Seen)
                    {
                        People = some.People,
                        Group = some.Kind,
                        Face = (some.Latest, by),
                        Excerpt = excerpt,
                    }
                );
            }
            else
            {
                var isAdded = found.Kind == NotificationKind.Conversation;
                var (who, by) =
                    IsByOther(found) && names.TryGetValue(found.By, out var name) ? (found.By, name) : (post.AuthorId, post.Author);
                items.Add(
                    new(found.Id, found.Kind, topic.Id, topic.Title, post.Id, by, 1, !found.Seen)
                    {
                        IsPrivate = topic.IsConversation,
                        MentionedGroup = found.Item,
                        IsFirstMessage =
                            isAdded && found.By == post.StoredAuthor && Uuid7.TimeOf(found.Id) - Uuid7.TimeOf(post.Id) < OneWrite,
                        Face = (who, by),
                        Excerpt = excerpt,
                    }
                );
            }
        }
        var origins = page.ToLookup(p => p.Id, p => p.Origin);
        return new(new(items.ConvertAll(item => item with { Origin = origins[item.Id].First() }), next, latest), sources);

        static bool IsByOther(Candidate one) => one.Kind == NotificationKind.Conversation || CoauthorMark.IsOn(one.Text);

        // Emails read their posts themselves.
        bool NeedsPost(Candidate one) => one.Kind != NotificationKind.Decision && (key.WithGrouped || one.Kind != NotificationKind.Topic);

        bool IsQuoted(PostView post) => key.WithGrouped && !post.IsDeleted && !scope.Ignored.Contains(post.AuthorId);
    }

    /// <summary>The decisions, and the <see cref="NotificationQueries.Titles"/> of their topics.</summary>
    private (Dictionary<Guid, Decision> Decisions, Dictionary<Guid, string?> Titles) Decided(
        DbConnection connection,
        ClaimsPrincipal user,
        List<Candidate> page
    ) =>
        page.Count == 0
            ? ([], [])
            : (
                decisions.Find(connection, [.. page.Select(p => p.Text)]),
                connection
                    .Query<(byte[] Id, string? Title)>(
                        NotificationQueries.Titles,
                        new { me = Ids.Bytes(Identity.AccountOf(user)!.Value), topics = page.Select(p => Ids.Bytes(p.Topic)) }
                    )
                    .ToDictionary(t => Ids.Of(t.Id), t => t.Title)
            );

    /// <param name="since">The time of the versions before the scope was read.</param>
    private async Task<(Unseen Unseen, List<(byte[] Topic, byte[]? Since)> Watched)> UnseenAsync(
        NotificationScope scope,
        NotificationQueries sql,
        long since,
        CancellationToken cancel
    )
    {
        // The topics of followed channels change with each of their posts.
        var isSteady = scope.InChannels.Count == 0;
        if (_unseen.TryGet(scope.Viewer, out var known) && known.Seen == scope.Seen)
            return isSteady && known.Watched is { } same && known.Conversations.SequenceEqual(scope.Conversations)
                ? (known, same)
                : (known, await database.ReadAsync(c => c.QueryOnce<(byte[], byte[]?)>(sql.Watched, sql.Parameters()), cancel));
        const string IsUnseen = $"AND {NotificationQueries.Date} > @bound AND NOT {NotificationQueries.Seen}";
        var filter = new MentionFilter(IsUnseen, scope.Seen.Settled, NotificationQueries.MaxNew);
        var ofAccount = sql.OfAccount(filter.Condition, filter.Limit);
        var rows = await database.ReadAsync(c => Read(c, sql, scope.Viewer, filter, ofAccount), cancel);
        var found = (await WithMarksAsync(scope, rows.Addressed, cancel)).Where(r => r.Shown && !r.Seen);
        var unseen = new Unseen(
            scope.Seen,
            [.. found.Select(r => (r.Id, r.Topic, r.IsClosing, r.IsClosing || r.Kind == NotificationKind.Decision))],
            [.. rows.Sources.Union(rows.Addressed.Select(r => r.Topic))],
            scope.Conversations,
            isSteady ? rows.Watched : null
        );
        _unseen.Put(scope.Viewer, unseen, since);
        return (unseen, rows.Watched);
    }

    private async Task<(List<Candidate> Page, Guid? Next, Guid? Latest, List<Guid>? Sources)> CandidatesAsync(
        NotificationScope scope,
        NotificationQueries sql,
        PageKey key,
        CancellationToken cancel
    )
    {
        var (after, limit) = (key.After is { } last ? dates.Of(last) : (Guid?)null, key.Limit);
        var before = after is null ? "" : $"AND {NotificationQueries.Date} < @bound";
        var condition = before + (key.WithGrouped ? "" : " AND kind NOT IN @grouped");
        var filter = new MentionFilter(condition, after ?? Guid.Empty, limit + 1, Spare: limit / 2);
        var (addressed, watched, addressedIn) = await database.ReadAsync(
            c => Read(c, sql, scope.Viewer, filter, sql.OfAccount(before, filter.Limit)),
            cancel
        );
        var sources = addressedIn.Concat(watched.Select(w => Ids.Of(w.Topic))).Concat(addressed.Select(a => a.Topic));
        var found = (await news.FindAsync(scope, sql, watched, isForMail: !key.WithGrouped, cancel))
            .Select(n => new Candidate(n.Id, NotificationKind.Topic, n.Topic, n.Post.Id, Guid.Empty, n.Post.Author, 1, true, n.IsSeen)
            {
                News = n,
            })
            .Concat(await WithMarksAsync(scope, addressed, cancel))
            .Where(f => after is null || dates.Of(f.Id) < after)
            .OrderByDescending(f => dates.Of(f.Id))
            .ToList();
        var page = found.Take(limit).Where(f => f.Shown).ToList();
        var counted = page.Select(f => f.News).OfType<NewestPost>().ToList();
        var counts = await unread.OfNewsAsync(scope.Viewer.Account!.Value, counted.Where(n => !n.MayHaveNotes), cancel);
        if (counted.FindAll(n => n.MayHaveNotes) is [_, ..] noted)
            foreach (var (topic, count) in await database.ReadAsync(c => CountWithNotes(c, sql, noted), cancel))
                counts[topic] = count;
        return (
            page.ConvertAll(WithCount),
            found.Count > limit ? found[limit - 1].Id : null,
            found.Count > 0 ? found.Max(f => dates.Of(f.Id)) : null,
            addressedIn.Count < MaxSources ? sources.Union(scope.Conversations).Union(scope.Watched).ToList() : null
        );

        // A post that only repeats an earlier one is not counted.
        Candidate WithCount(Candidate one) =>
            one.News is { } newest && counts.GetValueOrDefault(one.Topic).With(newest.Missed) is { Count: > 0 } some
                ? one with
                {
                    Post = some.First,
                    Posts = some.Count,
                }
                : one;
    }

    /// <summary>Those whose texts the user has read in their topics are seen too.</summary>
    private async ValueTask<List<Candidate>> WithMarksAsync(NotificationScope scope, List<Candidate> rows, CancellationToken cancel)
    {
        if (!rows.Exists(IsOpen))
            return rows;
        var isCovered = await seen.InTopicsAsync(scope.Viewer.Account!.Value, rows.Where(IsOpen).Select(row => row.Topic), cancel);
        return rows.ConvertAll(row =>
            IsOpen(row) && isCovered(new(row.Id, row.Origin, row.Topic, row.Kind), row.Text) ? row with { Seen = true } : row
        );

        static bool IsOpen(Candidate row) => row is { Seen: false, Kind: not (NotificationKind.Decision or NotificationKind.Account) };
    }

    /// <summary>Finds the latest rows without the rules of access, and applies only the rules that they need. Mostly all are visible. The
    /// whole rule is only used if the spare rows cannot take the places of all invisible ones.</summary>
    /// <returns>Also the topics of the rows whose posts can change the result, at most <see cref="MaxSources"/>.</returns>
    private (List<Candidate> Addressed, List<(byte[] Topic, byte[]? Since)> Watched, List<Guid> Sources) Read(
        DbConnection connection,
        NotificationQueries sql,
        Viewer viewer,
        MentionFilter filter,
        string ofAccount
    )
    {
        var (condition, bound, limit, spare) = filter;
        List<MentionRow> rows;
        List<(byte[], byte[]?)> watched;
        List<Candidate> own;
        using (var results = connection.ExecuteOnce($"{sql.Sources(condition, limit + spare)}; {sql.Watched}; {ofAccount}", Parameters()))
        {
            rows = SourcesOf(results.NextRows<(byte[], long, byte[], string)>());
            watched = results.NextRows<(byte[], byte[]?)>();
            own = CandidatesOf(results.NextRows<dynamic>());
        }
        if (rows.Count == 0)
            return (own, watched, []);
        var (among, values) = sql.Among(rows, row => news.IsShown(viewer, row));
        var found = CandidatesOf(connection.QueryOnce<dynamic>(among, values));
        if (rows.Count >= limit + spare && rows.Count - found.Count > spare)
        {
            found = CandidatesOf(connection.QueryOnce<dynamic>(sql.Addressed(condition, limit), Parameters()));
            var parameters = Parameters();
            parameters.Add("last", Ids.Bytes(found.Select(f => dates.Of(f.Id)).OrderDescending().ElementAtOrDefault(limit - 1)));
            var later = sql.Sources($"{condition} AND {NotificationQueries.Date} > @last", MaxSources);
            rows = SourcesOf(connection.QueryOnce<(byte[], long, byte[], string)>(later, parameters));
        }
        return ([.. found, .. own], watched, rows.ConvertAll(r => r.Topic));

        Dictionary<string, object?> Parameters()
        {
            var all = sql.Parameters();
            all.Add("bound", Ids.Bytes(bound));
            return all;
        }
    }

    private static Dictionary<Guid, UnreadPosts> CountWithNotes(DbConnection connection, NotificationQueries sql, List<NewestPost> newest)
    {
        var (query, values) = sql.Counted(newest);
        return connection
            .QueryOnce<(byte[] Topic, byte[] First, long Count)>(query, values)
            .ToDictionary(r => Ids.Of(r.Topic), r => new UnreadPosts(Ids.Of(r.First), (int)r.Count));
    }

    private static List<MentionRow> SourcesOf(IEnumerable<(byte[] Id, long Origin, byte[] Topic, string Kind)> rows) =>
        [.. rows.Select(r => new MentionRow(Ids.Of(r.Id), r.Origin, Ids.Of(r.Topic), r.Kind))];

    private static List<Candidate> CandidatesOf(IEnumerable<dynamic> rows) =>
        rows.Select(r => new Candidate(
                Ids.Of((byte[])r.id),
                (string)r.kind,
                Ids.Of((byte[])r.topic_id),
                Ids.Of((byte[])r.post_id),
                Ids.Of((byte[])r.text_id),
                Ids.Of((byte[])r.author_id),
                1,
                Convert.ToBoolean(r.shown),
                Convert.ToBoolean(r.seen),
                Convert.ToBoolean(r.closing),
                (string?)r.item is { Length: > 0 } item ? item : null
            )
            {
                Origin = Convert.ToInt64(r.node),
            })
            .ToList();

    /// <param name="Condition">A further condition, or an empty string. It can use <c>@bound</c>.</param>
    /// <param name="Spare">The number of earlier rows that are read too. They can be in the result.</param>
    private readonly record struct MentionFilter(string Condition, Guid Bound, int Limit, int Spare = 0);

    /// <param name="Seen">The marks of the user's list at that time.</param>
    /// <param name="New">For each new notification: whether the user need not belong to the audience of its topic, and whether it counts
    /// also in a muted place.</param>
    /// <param name="Sources">The topics whose posts can change it.</param>
    /// <param name="Watched">For these conversations; null if it had topics of followed channels.</param>
    private sealed record Unseen(
        MarkSet Seen,
        List<(Guid Id, Guid Topic, bool IsClosing, bool Always)> New,
        List<Guid> Sources,
        List<Guid> Conversations,
        List<(byte[] Topic, byte[]? Since)>? Watched
    );

    private readonly record struct PageKey(Viewer Viewer, Guid? After, int Limit, bool WithGrouped, string Edition);

    /// <param name="Sources">The topics and channels whose posts can change it; null if there are too many.</param>
    private sealed record KnownPage(NotificationPage Page, List<Guid>? Sources);

    /// <param name="Text">The text or decision that it is about; the empty id for new posts in a topic.</param>
    /// <param name="By">The author, or who added the user; for new posts in a topic the author of the newest.</param>
    private sealed record Candidate(
        Guid Id,
        string Kind,
        Guid Topic,
        Guid Post,
        Guid Text,
        Guid By,
        int Posts,
        bool Shown,
        bool Seen,
        bool IsClosing = false,
        string? Item = null
    )
    {
        public long Origin { get; init; }

        /// <summary>Null unless it is about new posts in a topic.</summary>
        public NewestPost? News { get; init; }
    }
}
