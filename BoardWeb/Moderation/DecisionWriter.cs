using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Moderation;

/// <summary>A new value for a property of a subject.</summary>
/// <param name="Tells">The author of the subject, a topic, who is notified; null if nobody is.</param>
public sealed record Change(Guid Subject, string Property, string Value, Guid? Tells = null);

/// <summary>Saves decisions of moderators and administrators. Each decision is a row with its author and reason.</summary>
public sealed class DecisionWriter(WriteBatcher writes, Sessions sessions, TopicDirectory directory, DecisionNotices notices)
{
    /// <summary>The maximum length of a ban. 10 years.</summary>
    public static readonly TimeSpan LongestBan = TimeSpan.FromDays(3653);

    /// <summary>Administrators can change the role of others, but not their own, so that at least one administrator remains.</summary>
    public static bool MayGiveRole(ClaimsPrincipal user, AccountView to) =>
        Identity.MayAdminister(user) && Identity.AccountOf(user) != to.Id;

    /// <summary>Moderators can ban members. Administrators can ban everybody except themselves.</summary>
    public static bool MayBan(ClaimsPrincipal user, AccountView whom) =>
        Identity.MayModerate(user)
        && Identity.AccountOf(user) != whom.Id
        && (Identity.MayAdminister(user) || whom.Role is Roles.Reader or Roles.Member);

    /// <summary>The changes that are needed to give a channel these properties. Null keeps a property.</summary>
    public static IReadOnlyList<Change> ChangesOf(
        ChannelView channel,
        string? title,
        string? description,
        int? place,
        bool? archived,
        Audience? audience = null,
        bool? deleted = null,
        IReadOnlyCollection<Guid>? people = null
    )
    {
        // A deleted channel is one for moderators only. So everything that respects audiences hides it.
        if (deleted is { } gone && gone != channel.IsDeleted)
            audience = gone ? Audience.Moderators : Audiences.Named(channel.State.Text(DecisionProperty.Deleted)) ?? Audience.Moderators;
        return
        [
            .. Text(channel.Id, DecisionProperty.Title, channel.Title, title),
            .. Text(channel.Id, DecisionProperty.Description, channel.Description, description),
            .. place is { } at && at != channel.Place ? [new Change(channel.Id, DecisionProperty.Place, $"{at}")] : Array.Empty<Change>(),
            .. Flag(channel.Id, channel.State, DecisionProperty.Archived, archived),
            .. Text(
                channel.Id,
                DecisionProperty.ChannelAudience,
                Audiences.ValueOf(channel.Audience),
                audience is { } readers ? Audiences.ValueOf(readers) : null
            ),
            .. NamedPeople.Changes(channel.People, people ?? channel.People).Select(c => new Change(channel.Id, c.Property, c.Value)),
            .. deleted is { } shall && shall != channel.IsDeleted
                ? [new Change(channel.Id, DecisionProperty.Deleted, shall ? Audiences.NameOf(channel.Audience) : "")]
                : Array.Empty<Change>(),
        ];
    }

    /// <summary>The error in the end of a ban, or null. A null end lifts the ban.</summary>
    public static string? BanFault(DateTimeOffset? until, DateTimeOffset now) =>
        until is not { } end ? null
        : end <= now ? "The end of a ban must be in the future."
        : end - now > LongestBan ? "A ban can last at most ten years."
        : null;

    /// <summary>The change that bans an account until this time, or lifts the ban if it is null.</summary>
    public static Change Ban(AccountView account, DateTimeOffset? until) =>
        new(account.Id, DecisionProperty.Banned, until?.UtcDateTime.ToString("O") ?? "");

    /// <summary>Saves all changes in one transaction. They take effect on this node before this method returns.</summary>
    /// <param name="changes">At least one.</param>
    /// <exception cref="NodeBusyException">Something should become private, but not all nodes can hide it yet.</exception>
    public async Task<WriteResult> DecideAsync(ClaimsPrincipal by, string? reason, IReadOnlyList<Change> changes)
    {
        var author = Identity.AccountOf(by)!.Value;
        if (!writes.HidesPrivatePlaces && changes.Any(c => c is { Property: var p, Value.Length: > 0 } && IsAudience(p)))
            throw new NodeBusyException(T["PrivateNotYet"]);
        var told = await notices.OfAsync(changes, CancellationToken.None);
        var result = await writes.WriteAsync(new(next => [.. changes.SelectMany(c => Rows(next, c, author, reason ?? "", told[c]))]));
        foreach (
            var change in changes.Where(c => c.Property is DecisionProperty.Role or DecisionProperty.Banned or DecisionProperty.SignedOut)
        )
            sessions.Forget(change.Subject);
        if (changes.Any(c => IsAudience(c.Property) || c.Property is DecisionProperty.Channel or DecisionProperty.Hidden))
            await RefreshAsync();
        return result;
    }

    private async Task RefreshAsync()
    {
        try
        {
            await directory.CurrentAsync(CancellationToken.None);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            // The change is saved, and soon nobody can read topics without asking the database again.
        }
    }

    private static bool IsAudience(string property) =>
        property is DecisionProperty.ChannelAudience or DecisionProperty.TopicAudience || NamedPeople.IsProperty(property);

    private static IEnumerable<NewRow> Rows(Func<Guid> next, Change change, Guid author, string reason, IEnumerable<Notice> notices)
    {
        var decision = new NewDecision(next(), change.Subject, change.Property, change.Value, author, reason);
        return [decision, .. notices.SelectMany(n => NewMention.Of(next, decision, n.Account, n.Topic, n.Topic, n.IsClosing))];
    }

    /// <summary>The change that gives a property this text. None if it has it already, or if <paramref name="wanted"/> is null.</summary>
    internal static Change[] Text(Guid subject, string property, string current, string? wanted) =>
        wanted is not null && wanted != current ? [new(subject, property, wanted)] : [];

    /// <summary>The change that switches a property on or off. None if it is so already, or if <paramref name="wanted"/> is null.</summary>
    internal static Change[] Flag(Guid subject, SubjectState state, string property, bool? wanted) =>
        wanted is { } shall && shall != state.Is(property) ? [new(subject, property, shall ? DecisionProperty.Yes : "")] : [];
}
