using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Moderation;

/// <summary>A new value for a property of a subject.</summary>
/// <param name="Tells">The author of the subject, a topic, who is notified; null if nobody is.</param>
public sealed record Change(Guid Subject, string Property, string Value, Guid? Tells = null)
{
    /// <summary>Further people who are notified of this change of a topic.</summary>
    public IReadOnlyList<Guid> AlsoTells { get; init; } = [];

    /// <summary>It takes a channel away from members, so the authors of its topics are told.</summary>
    public bool Closes { get; init; }

    /// <summary>The reason of an earlier decision that this change repeats; null for the reason of the action.</summary>
    public string? Reason { get; init; }

    /// <inheritdoc cref="Write.After"/>
    public Guid After { get; init; }
}

/// <summary>Saves decisions of moderators and administrators. Each decision is a row with its author and reason.</summary>
public sealed class DecisionWriter(
    WriteBatcher writes,
    DecisionNotices notices,
    AccountReader people,
    TopicRestrictions restrictions,
    ReportCopies copies,
    BoardDatabase database,
    BoardSettingsReader settings,
    TimeProvider time
)
{
    /// <summary>The maximum length of a ban. 10 years.</summary>
    public static readonly TimeSpan LongestBan = TimeSpan.FromDays(3653);

    /// <summary>The error in the end of a ban, or null. A null end lifts the ban.</summary>
    public static string? BanFault(DateTimeOffset? until, DateTimeOffset now) =>
        until is not { } end ? null
        : end <= now ? "The end of a ban must be in the future."
        : end - now > LongestBan ? "A ban can last at most ten years."
        : null;

    /// <summary>The change that bans an account until this time, or lifts the ban if it is null.</summary>
    public static Change Ban(AccountView account, DateTimeOffset? until) =>
        new(account.Id, DecisionProperty.Banned, until?.UtcDateTime.ToString("O") ?? "");

    /// <summary>The changes that ban an account and remove everything that it has written. Their order matters. There are none
    /// while the ban of an earlier removal lasts.</summary>
    public static Change[] RemoveAll(AccountView account, DateTimeOffset until, DateTimeOffset now) =>
        account.BannedUntil > now
        && account.State[Removal.Property] is { Value.Length: > 0 } earlier
        && RowOrder.IsAfter(earlier.Id, account.Ban!.Id)
            ? []
            : [Ban(account, until), new(account.Id, Removal.Property, Removal.ValueOf(until))];

    /// <summary>Why the user cannot ban the account; null if they can.</summary>
    public async Task<string?> WhyNotBanAsync(ClaimsPrincipal user, AccountView account, CancellationToken cancel)
    {
        if (!user.May(Right.Ban, account))
            return T["MayNotBan", account.Name];
        return await LocksOutAsync(user, account.Id, cancel) ? T["BanLocksOut"] : null;
    }

    /// <summary>True if the user would lose their own access by a ban or a lower role of this person, so that nobody might be left to
    /// undo it.</summary>
    public async Task<bool> LocksOutAsync(ClaimsPrincipal user, Guid banned, CancellationToken cancel) =>
        Identity.GiverOf(user) is { } giver
            ? (giver == banned || Identity.HasSource(user, banned)) && !Identity.IsDelegated(user)
            : Identity.BeganAt(user) is { } began
                && (await people.SourcesAsync(Identity.AccountOf(user)!.Value, Uuid7.LowestAt(began), cancel)).Exists(s => s.Id == banned);

    /// <summary>The last step of an action: checks the reason, and saves the changes. No changes are a success too, for example after a
    /// repeated request.</summary>
    public async Task<Outcome> SaveAsync(
        ClaimsPrincipal by,
        string? reason,
        IReadOnlyList<Change> changes,
        Func<Func<Guid>, IEnumerable<NewRow>>? with = null
    )
    {
        var all = ClosedSignUp.With(changes, settings.Current);
        return Refusal.OfFields(("reason", PostRules.Reason(reason)))
            ?? new Outcome(await DecideAsync(by, reason, all, with), null) { Decided = [.. all.Select(c => (c.Property, c.Value))] };
    }

    /// <summary>Saves all changes in one transaction. They take effect on this node before this method returns.</summary>
    /// <param name="changes">Without changes and other rows, it is like <see cref="Write.Nothing"/>.</param>
    /// <param name="with">Further rows of the transaction. It gets the source of ids.</param>
    /// <exception cref="NodeBusyException">The node accepts no writes.</exception>
    public async Task<WriteResult> DecideAsync(
        ClaimsPrincipal by,
        string? reason,
        IReadOnlyList<Change> changes,
        Func<Func<Guid>, IEnumerable<NewRow>>? with = null
    )
    {
        var author = Identity.AccountOf(by)!.Value;
        // These reasons mark a channel that no list shows. Typed, they are only texts.
        if (reason?.TrimEnd() is DecisionProperty.ReplacedByImport or DemoRows.Removed)
            reason = $"{reason.TrimEnd()}.";
        changes = [.. await WithRemovalsAsync(ClosedSignUp.With(changes, settings.Current)), .. await EndsOfAccessAsync(changes)];
        var told = await notices.OfAsync(changes, CancellationToken.None);
        var closed = changes.Where(c => c is { Property: DecisionProperty.Handled, Value: DecisionProperty.Yes });
        var ended = await copies.KeptAmongAsync([.. closed.Select(c => c.Subject)]);
        var limits = new Dictionary<Change, TopicRestriction>();
        foreach (var change in changes)
            limits[change] = await restrictions.OfAsync(change.Subject, change.Property, change.Value, CancellationToken.None);
        return await writes.WriteAsync(
            new(next =>
                [
                    .. changes.SelectMany(c => Rows(next, c, author, c.Reason ?? reason ?? "", told[c], limits[c])),
                    .. with?.Invoke(next) ?? [],
                    .. ended.Select(report => ReportCopies.End(next(), report)),
                ]
            )
            {
                After = changes.Select(c => c.After).DefaultIfEmpty().Max(),
            }
        );
    }

    /// <summary>A removal goes by ids. So it must name posts from a wrong clock, and it must be ended if the next change of its ban will
    /// get a time in the future.</summary>
    private async Task<List<Change>> WithRemovalsAsync(IReadOnlyList<Change> changes)
    {
        var (all, now) = (new List<Change>(), time.GetUtcNow());
        foreach (var change in changes)
        {
            if (
                change.Property == DecisionProperty.Banned
                && !changes.Any(c => c.Subject == change.Subject && c.Property == Removal.Property)
                && await people.FindAsync(change.Subject, CancellationToken.None) is { Ban: { } ban } account
                && account.State[Removal.Property] is { } removal
                && RowOrder.IsAfter(removal.Id, new[] { ban.Id, Uuid7.Horizon(now) }.Max())
                && Removal.EndedAt(removal.Value, now) is { } ended
            )
                all.Add(new(change.Subject, Removal.Property, ended));
            all.Add(
                change is { Property: Removal.Property, Value.Length: 32 }
                    ? change with
                    {
                        Value = await database.ReadAsync(c => Removal.WithRowsAhead(c, change.Subject, change.Value)),
                    }
                    : change
            );
        }
        return all;
    }

    /// <summary>What goes with bans and demotions. The sign-out keeps the sessions of programs ended after the ban.</summary>
    private async Task<List<Change>> EndsOfAccessAsync(IReadOnlyList<Change> changes)
    {
        var ends = new List<Change>();
        foreach (var (account, property, value, _) in changes)
        {
            var isBan = property == DecisionProperty.Banned && value.Length > 0;
            foreach (var program in isBan ? await people.SignedInThroughAsync(account, CancellationToken.None) : [])
                ends.Add(new(program, DecisionProperty.SignedOut, ""));
            var losesRights = isBan || (property == DecisionProperty.Role && !Standings.RoleHas(value, Right.GiveAccess));
            if (losesRights && await people.FindAsync(account, CancellationToken.None) is { } person && person.HasByRole(Right.GiveAccess))
                ends.Add(new(account, AccountProperty.AccessEnded, ""));
        }
        return ends;
    }

    private static IEnumerable<NewRow> Rows(
        Func<Guid> next,
        Change change,
        Guid author,
        string reason,
        IEnumerable<Notice> notices,
        TopicRestriction limit
    )
    {
        var decision = new NewDecision(limit.IdOf(next()), change.Subject, change.Property, change.Value, author, reason);
        return
        [
            decision,
            .. limit.Rows(next, decision),
            .. notices.SelectMany(n => NewMention.Of(next, decision, n.Account, n.Topic, n.Topic, n.IsClosing)),
        ];
    }

    /// <summary>The change that gives a property this text. None if it has it already, or if <paramref name="wanted"/> is null.</summary>
    internal static Change[] Text(Guid subject, string property, string current, string? wanted) =>
        wanted is not null && wanted != current ? [new(subject, property, wanted)] : [];

    /// <summary>The change that switches a property on or off. None if it is so already, or if <paramref name="wanted"/> is null.</summary>
    internal static Change[] Flag(Guid subject, SubjectState state, string property, bool? wanted) =>
        wanted is { } shall && shall != state.Is(property) ? [new(subject, property, shall ? DecisionProperty.Yes : "")] : [];
}
