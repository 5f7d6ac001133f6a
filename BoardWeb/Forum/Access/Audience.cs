using System.Security.Claims;
using Connect.BoardWeb.Accounts;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>Who can see a channel or a topic. Each includes fewer people than the previous one.</summary>
public enum Audience
{
    Everybody,

    /// <summary>See <see cref="Standings.IsMember"/>.</summary>
    Members,

    /// <summary>Moderators, administrators and the <see cref="NamedPeople"/> of a channel. Not for topics.</summary>
    People,

    /// <summary>Moderators and administrators.</summary>
    Moderators,
}

/// <summary>What the rules about private places need to know of a reader.</summary>
/// <param name="Account">Null for guests.</param>
/// <param name="IsMember">False for guests, applicants, and refused or banned people.</param>
/// <param name="IsModerator">True for administrators too.</param>
public readonly record struct Viewer(Guid? Account, bool IsMember, bool IsModerator)
{
    public static readonly Viewer Guest;

    /// <summary>The private conversations of the account are closed to this reader.</summary>
    public bool WithoutConversations { get; init; }

    /// <summary>The account whose private conversations the reader can open; null if there is none.</summary>
    public Guid? Participant => WithoutConversations ? null : Account;

    public static Viewer Of(ClaimsPrincipal user) =>
        new(Identity.AccountOf(user), Identity.IsMember(user), Identity.MayModerate(user))
        {
            WithoutConversations = Identity.IsExcluded(user) || Identity.IsDelegated(user),
        };
}

/// <summary>Who can see a channel. The default is everybody.</summary>
/// <param name="People">They count only for <see cref="Audience.People"/>.</param>
public readonly record struct ChannelAudience(Audience Audience, IReadOnlySet<Guid>? People = null)
{
    public bool Includes(Viewer viewer) => Audience.Includes(viewer, People);

    /// <summary>The readers of a topic with this audience of its own.</summary>
    public ChannelAudience Narrowed(Audience ofTopic) => ofTopic > Audience ? new(ofTopic) : this;

    /// <summary>True if this includes somebody whom the other does not.</summary>
    public bool Exceeds(ChannelAudience other) =>
        Audience == Audience.People && other.Audience == Audience.People
            ? People?.Any(person => other.People?.Contains(person) != true) == true
            : Audience < other.Audience;
}

public static class Audiences
{
    /// <summary>The audience of a decision. A value of a later version counts as the smallest audience.</summary>
    /// <param name="value">Null if nothing was decided.</param>
    public static Audience Of(string? value) => string.IsNullOrEmpty(value) ? Audience.Everybody : Named(value) ?? Audience.Moderators;

    /// <summary>The value of a decision; empty for everybody.</summary>
    public static string ValueOf(Audience audience) => audience == Audience.Everybody ? "" : NameOf(audience);

    /// <summary>The name in the API: <c>everybody</c>, <c>members</c>, <c>people</c> or <c>moderators</c>.</summary>
    public static string NameOf(Audience audience) =>
        audience switch
        {
            Audience.Everybody => "everybody",
            Audience.Members => "members",
            Audience.People => "people",
            _ => "moderators",
        };

    /// <summary>The audience with this name; null if there is none.</summary>
    public static Audience? Named(string? name) =>
        Enum.GetValues<Audience>().Where(a => NameOf(a) == name).Select(a => (Audience?)a).FirstOrDefault();

    /// <summary>The error in the name of an audience that a user chose; null if it is valid. Users must belong to it.</summary>
    /// <param name="name">Null or empty means that nothing was chosen.</param>
    public static string? Fault(string? name, ClaimsPrincipal user, bool ofChannel = false) =>
        string.IsNullOrEmpty(name) || ChoicesOf(user, ofChannel).Any(a => NameOf(a) == name)
            ? null
            : T["AudienceUnknown", string.Join(", ", ChoicesOf(user, ofChannel).Select(NameOf))];

    /// <summary>The audiences that a user belongs to, the largest first.</summary>
    public static IEnumerable<Audience> ChoicesOf(ClaimsPrincipal user, bool ofChannel = false) =>
        Enum.GetValues<Audience>().Where(a => a.Includes(Viewer.Of(user)) && (ofChannel || a != Audience.People));

    /// <param name="named">The named people of a channel; null if there are none.</param>
    public static bool Includes(this Audience audience, Viewer viewer, IReadOnlySet<Guid>? named = null) =>
        audience switch
        {
            Audience.Everybody => true,
            Audience.Members => viewer.IsMember || viewer.IsModerator,
            Audience.People when viewer is { IsMember: true, Account: { } account } && named?.Contains(account) == true => true,
            _ => viewer.IsModerator,
        };

    /// <summary>A short text for lists, such as "members only"; null if everybody is included.</summary>
    public static string? BadgeOf(Audience audience) => audience == Audience.Everybody ? null : T[$"Badge.{audience}"];
}
