using System.Security.Claims;
using Connect.BoardWeb.Accounts;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>The reader of a request, a stream or a mail: all that <see cref="AccessRule"/> uses of them. So it is also the key of whatever
/// readers share.</summary>
/// <param name="Account">Null for guests.</param>
/// <param name="IsMember">False for guests, applicants, and refused or banned people.</param>
/// <param name="IsModerator">True for administrators too.</param>
public readonly record struct Viewer(Guid? Account, bool IsMember, bool IsModerator)
{
    public static readonly Viewer Guest;

    /// <summary>The board itself, which sees everything in channels. For content whose readers are checked later.</summary>
    public static readonly Viewer Staff = new(null, IsMember: false, IsModerator: true);

    /// <summary>The private conversations of the account are closed to this reader.</summary>
    public bool WithoutConversations { get; init; }

    /// <summary>For notifications and searches: what is held, rejected or removed is absent also for its author and moderators.</summary>
    public bool OnlyPublished { get; init; }

    /// <summary>In these, a member also gets hidden topics and held posts, but nothing else that is for moderators.</summary>
    public ModeratedChannels Channels { get; init; }

    /// <summary>The reader moderates the board, or at least one channel.</summary>
    public bool ModeratesAny => IsModerator || !Channels.IsEmpty;

    /// <summary>The account whose private conversations the reader can open; null if there is none.</summary>
    public Guid? Participant => WithoutConversations ? null : Account;

    public bool Moderates(Guid channel) => IsModerator || Channels.Contains(channel);

    /// <summary>The account as a member who moderates nothing.</summary>
    public static Viewer Member(Guid account) => new(account, IsMember: true, IsModerator: false);

    public static Viewer Of(ClaimsPrincipal user) =>
        new(Identity.AccountOf(user), Identity.IsMember(user), Identity.MayModerate(user))
        {
            WithoutConversations = Identity.IsExcluded(user) || Identity.MayBeDelegated(user),
            Channels = ModeratedChannels.OfUser(user),
        };

    public static implicit operator Viewer(ClaimsPrincipal user) => Of(user);
}
