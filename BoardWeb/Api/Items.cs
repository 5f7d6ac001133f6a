using System.Text.Json.Serialization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Accounts.Passkeys;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Api;

/// <param name="Audience">Who can see the topic, if not everybody who can see its channel: <c>members</c> or <c>moderators</c>.</param>
public sealed record NewTopicBody(string? Title, string? Body, string? Audience)
{
    /// <summary>The values of the <see cref="ITopicField"/>s by name. Each adds a field to the JSON.</summary>
    internal Dictionary<string, object?> Fields { get; } = [];
}

public sealed record NewPostBody(string? Body, Guid? InReplyTo);

/// <param name="Version">The version that was read. If the post has changed since, the response is 409. Null replaces any version.</param>
public sealed record EditBody(string? Body, string? Reason, Guid? Version);

/// <param name="Scopes">Any of <c>read</c>, <c>write</c>, <c>moderate</c> and <c>administer</c>; null for all permissions of the
/// account.</param>
/// <param name="ExpiresAt">The token is invalid from this time on. Null for no end. Only for tokens with scopes.</param>
public sealed record NewTokenBody(
    string? Account,
    string? Label,
    bool? Unlimited,
    IReadOnlyList<string>? Scopes,
    DateTimeOffset? ExpiresAt
);

public sealed record TopicCreated(Guid Id, Guid PostId, string Node, int Copies);

public sealed record PostCreated(Guid Id, string Node, int Copies);

/// <param name="Version">The new version of the post.</param>
public sealed record PostChanged(Guid Id, Guid Version, string Node, int Copies);

/// <param name="Scopes">Null for all permissions of the account.</param>
/// <param name="ExpiresAt">Null if the token has no end.</param>
/// <param name="Delegated">It acts for a person who did not create it, so it opens no conversation and no session.</param>
public sealed record TokenCreated(
    Guid Id,
    string Token,
    string Account,
    string Label,
    bool Unlimited,
    IReadOnlyList<string>? Scopes,
    DateTimeOffset? ExpiresAt,
    string Node,
    int Copies,
    bool Delegated = false
);

/// <param name="Scopes">Null for all permissions of the account.</param>
/// <param name="ExpiresAt">Null if the token has no end.</param>
public sealed record TokenItem(
    Guid Id,
    string Label,
    bool Unlimited,
    IReadOnlyList<string>? Scopes,
    DateTimeOffset CreatedAt,
    DateTimeOffset? ExpiresAt
)
{
    public static TokenItem Of(TokenView t) => new(t.Id, t.Label, t.Unlimited, t.Scopes?.Names, t.CreatedAt, t.Scopes?.ExpiresAt);
}

/// <param name="Provider">The name of the site in the settings.</param>
/// <param name="LeadsHere">False if the same login is also linked to another account, and signs in to that one.</param>
public sealed record LoginItem(Guid Id, string Provider, DateTimeOffset LinkedAt, bool LeadsHere)
{
    public static LoginItem Of(ExternalLogin l) => new(l.Id, l.Provider, l.LinkedAt, l.IsActive);
}

/// <param name="Label">The name that its owner chose.</param>
public sealed record PasskeyItem(Guid Id, string Label, DateTimeOffset AddedAt)
{
    public static PasskeyItem Of(Passkey p) => new(p.Id, p.Label, p.AddedAt);
}

/// <param name="Id">The id of the removed object.</param>
public sealed record Removed(Guid Id, string Node, int Copies);

/// <summary>A page of a list. <paramref name="Next"/> is the cursor of the next page; null at the end.</summary>
public sealed record Listing<T>(IReadOnlyList<T> Items, string? Next);

/// <param name="Node">The node that created it.</param>
/// <param name="Channel">The id of the current channel.</param>
/// <param name="Held">Set if the topic is held for review or was rejected; otherwise null.</param>
/// <param name="Audience">Who can see the topic, if they can also see its channel: <c>everybody</c>, <c>members</c> or
/// <c>moderators</c>.</param>
public sealed record TopicItem(
    Guid Id,
    string Title,
    string Author,
    DateTimeOffset CreatedAt,
    DateTimeOffset LastActivity,
    string Node,
    Guid Channel,
    bool Locked,
    bool Pinned,
    bool Hidden,
    HeldItem? Held,
    string Audience
)
{
    /// <summary>Features add fields to the JSON from these.</summary>
    internal IReadOnlyList<TopicDetail> Details { get; private init; } = [];

    public static TopicItem Of(TopicView t, NodeNames names) =>
        new(
            t.Id,
            t.Title,
            t.Author,
            t.CreatedAt,
            t.LastActivity,
            names[t.Origin],
            t.Channel,
            t.IsLocked,
            t.IsPinned,
            t.IsHidden,
            HeldItem.Of(t.Approval),
            Audiences.NameOf(t.Audience)
        )
        {
            Details = t.Details.Items,
        };
}

/// <param name="Body">The text in Markdown.</param>
/// <param name="Html">The text as safe HTML.</param>
/// <param name="Node">The node that created it.</param>
/// <param name="ServerId">The server id of the node that created it.</param>
/// <param name="Version">Changes with every edit.</param>
/// <param name="EditedAt">The time of the last edit; null if there is none.</param>
/// <param name="Deleted">The post was deleted. Then its text is empty.</param>
/// <param name="Held">Set if the post is held for review or was rejected; otherwise null.</param>
/// <param name="MovedTo">The post that replaces it in another topic; null if it was not moved. A moved post counts as deleted here.</param>
public sealed record PostItem(
    Guid Id,
    string Author,
    string Body,
    string Html,
    DateTimeOffset CreatedAt,
    string Node,
    long ServerId,
    Guid? InReplyTo,
    Guid Topic,
    Guid Version,
    DateTimeOffset? EditedAt,
    bool Deleted,
    HeldItem? Held,
    Guid? MovedTo
)
{
    /// <summary>For the fields that features add to the JSON.</summary>
    internal IReadOnlyList<object> Details { get; private init; } = [];

    /// <summary><c>moderator</c> or <c>administrator</c> if the author has this role now; null otherwise.</summary>
    public string? StaffRole { get; init; }

    /// <summary>Who wrote the current text of a shared post, if that is not its author; null otherwise.</summary>
    public string? EditedBy { get; init; }

    public static PostItem Of(PostView p, NodeNames names) =>
        new(
            p.Id,
            p.Author,
            p.Source,
            p.Html,
            p.CreatedAt,
            names[p.Origin],
            p.Origin,
            p.RepliesTo?.Post,
            p.Topic,
            p.Version,
            p.State.EditedAt,
            p.IsDeleted,
            HeldItem.Of(p.Approval),
            p.State.Deleted?.Other
        )
        {
            Details = p.Details,
            StaffRole = p.StaffRole,
            EditedBy = p.Editor?.By,
        };
}

/// <param name="Kind"><c>edit</c>, <c>delete</c>, <c>restore</c> or <c>move</c>.</param>
/// <param name="Body">The new text of an edit; null for other changes, and if it is hidden from the user.</param>
public sealed record RevisionItem(Guid Id, string Kind, string By, DateTimeOffset At, string Reason, string? Body)
{
    /// <summary>The text of this edit is hidden from the user, or from all readers except its author and moderators.</summary>
    public bool Hidden { get; init; }

    public static RevisionItem Of(PostChange change)
    {
        var r = change.Revision;
        return new(r.Id, r.Kind, r.By, r.At, r.Reason, r.Body) { Hidden = change.IsHidden };
    }
}

/// <summary>Changes of a topic. Null or missing values stay unchanged.</summary>
/// <param name="Channel">The slug of the new channel.</param>
/// <param name="Audience"><c>everybody</c>, <c>members</c> or <c>moderators</c>. Nobody can see a topic without its channel.</param>
/// <param name="AllowMoreReaders">Needed for a change that shows the topic to people who have not seen it.</param>
public sealed record TopicChangesBody(
    string? Title,
    bool? Locked,
    bool? Pinned,
    bool? Hidden,
    string? Channel,
    string? Reason,
    string? Audience,
    bool? AllowMoreReaders = null
);

/// <param name="Posts">The ids of the posts; null for all posts of the topic.</param>
/// <param name="To">The id of an existing topic; null for a new one.</param>
/// <param name="Title">The title of the new topic.</param>
/// <param name="Channel">The slug of the channel of the new topic.</param>
/// <param name="AllowMoreReaders">Without it, a new topic keeps the audience of the posts, and one with more readers is refused.</param>
public sealed record MoveBody(IReadOnlyList<Guid>? Posts, Guid? To, string? Title, string? Channel, string? Reason, bool? AllowMoreReaders);

/// <param name="Topic">The topic that has the posts now.</param>
/// <param name="Posts">The number of moved posts.</param>
/// <param name="Audience">Who can read them now: everybody, members, people or moderators.</param>
public sealed record MovedItem(Guid Topic, int Posts, string Node, int Copies, string Audience);

/// <param name="Role"><c>reader</c>, <c>member</c>, <c>moderator</c> or <c>administrator</c>.</param>
public sealed record RoleBody(string? Role, string? Reason);

/// <param name="Until">The end of the ban; null lifts it.</param>
public sealed record BanBody(DateTimeOffset? Until, string? Reason);

/// <param name="Until">Until when the account cannot write; null lets it write again.</param>
public sealed record ReadOnlyBody(DateTimeOffset? Until, string? Reason);

/// <param name="Approved">False refuses the application.</param>
public sealed record AdmissionBody(bool? Approved, string? Reason);

/// <param name="Hidden">False undoes the user's own choice; for moderators also that of another moderator.</param>
public sealed record VersionBody(bool? Hidden);

public sealed record ReasonBody(string? Reason);

/// <summary>The result of moderation decisions.</summary>
/// <param name="Decided">The changed properties; empty if nothing changed.</param>
public sealed record DecisionsMade(IReadOnlyList<string> Decided, string Node, int Copies);

/// <param name="Code">The password reset code for the user. It works once.</param>
public sealed record ResetCode(string Code, DateTimeOffset Until, string Node, int Copies);

public sealed record ReportCreated(Guid Id, string Node, int Copies);

/// <param name="BannedUntil">The end of the current ban; null if there is none.</param>
/// <param name="BanReason">Null except for the account itself and moderators.</param>
public sealed record AccountItem(
    Guid Id,
    string Name,
    string Role,
    DateTimeOffset CreatedAt,
    DateTimeOffset? BannedUntil,
    string? BanReason
)
{
    /// <summary><c>applicant</c>, <c>refused</c>, <c>newcomer</c>, <c>member</c>, <c>read-only</c>, <c>banned</c>, <c>merged</c>,
    /// <c>suspended</c> or <c>closed</c>. Null except for the account itself and moderators.</summary>
    public string? Standing { get; init; }

    /// <summary>Why the account cannot write; null if it can, or if the standing is null.</summary>
    public string? StandingReason { get; init; }

    /// <summary>The short text of the profile; empty if there is none.</summary>
    public string About { get; init; } = "";

    public static AccountItem Of(AccountView a, DateTimeOffset now) =>
        new(a.Id, a.Name, a.Role, a.CreatedAt, a.BannedUntil > now ? a.BannedUntil : null, null) { About = a.AboutAt(now) };
}

/// <param name="Reported">The post as it was reported; null if the report has no copy.</param>
public sealed record ReportItem(Guid Id, Guid Post, string By, DateTimeOffset At, string Reason, ReportedPost? Reported)
{
    public static ReportItem Of(Report r, ReportedPost? copy) => new(r.Id, r.Post, r.By, r.At, copy?.Reason ?? r.Reason, copy);
}

/// <param name="Subject">The id of the subject.</param>
/// <param name="About">A description of the subject.</param>
/// <param name="Actor">Who made the token of <paramref name="By"/>; the same name if nobody else did. Null for the board itself.</param>
public sealed record DecisionItem(
    Guid Id,
    Guid Subject,
    string About,
    string Property,
    string Value,
    string By,
    DateTimeOffset At,
    string Reason,
    string? Actor
)
{
    public static DecisionItem Of(LoggedDecision l) =>
        new(
            l.Decision.Id,
            l.Decision.Subject,
            l.About,
            l.Decision.Property,
            l.Decision.Value,
            l.Decision.By,
            l.Decision.At,
            l.Decision.Reason,
            l.IsOfBoard ? null : l.Maker ?? l.Decision.By
        );
}

/// <param name="Title">The title of the topic.</param>
/// <param name="Excerpt">The matching part of the text as safe HTML, with the matching words in <c>mark</c> elements.</param>
public sealed record SearchItem(PostItem Post, Guid Topic, string Title, string Excerpt)
{
    /// <summary>With <c>order=best</c>: the title as safe HTML, with the matching words in <c>mark</c> elements.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MarkedTitle { get; init; }

    /// <summary>With <c>order=best</c>: the number of further matching posts of the topic; a minimum if the list is partial.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MorePosts { get; init; }

    /// <summary>With <c>match=some</c>: the words that the topic lacks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Missing { get; init; }

    /// <summary>With <c>match=some</c>: another post of the topic, if it has words that this one lacks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PassageItem? Further { get; init; }

    /// <summary>With <c>match=some</c>: the accepted answer of the topic, if it has one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PassageItem? Answer { get; init; }

    public static SearchItem Of(SearchHit hit, SearchResult result, bool isBest, Func<PostView, PostItem> item) =>
        new(item(hit.Post), hit.Post.Topic, hit.Title, hit.Excerpt)
        {
            MarkedTitle = isBest ? SearchExcerpt.OfPlainText(result.Query, hit.Title) : null,
            MorePosts = isBest ? hit.More : null,
            Missing = result.Query.MatchesSome ? result.MissingIn(hit) : null,
            Further = hit.Further is { } further ? new(item(further.Post), further.Excerpt) : null,
            Answer = hit.Answer is { } answer ? new(item(answer.Post), answer.Excerpt) : null,
        };
}

/// <param name="Excerpt">As in <see cref="SearchItem"/>.</param>
public sealed record PassageItem(PostItem Post, string Excerpt);
