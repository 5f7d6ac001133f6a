using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>The properties that a decision can set, with the values of each.</summary>
public static class DecisionProperty
{
    /// <summary>Account: one of <see cref="Roles.All"/>.</summary>
    public const string Role = AccountKinds.Role;

    /// <summary>Account: the end of the ban as a round-trip time; empty if the ban was lifted.</summary>
    public const string Banned = AccountKinds.Banned;

    /// <summary>Account: until when it cannot write, as in <see cref="Banned"/>.</summary>
    public const string ReadOnly = AccountKinds.ReadOnly;

    /// <summary>Account, <see cref="Yes"/>: its application was refused. A later role undoes this. The role stays that of an
    /// applicant.</summary>
    public const string Refused = AccountKinds.Refused;

    /// <summary>Account: the id of a token that an administrator created for it, as <see cref="IdText"/>. A program's token was created
    /// together with its account, or with such a token.</summary>
    public const string Token = CredentialKinds.Token,
        ProgramToken = CredentialKinds.ProgramToken;

    /// <summary>Account: an administrator imported something in its name. The value is empty.</summary>
    public const string Imported = StaffKinds.Imported;

    /// <summary>Post: one of its earlier versions is hidden or not, as in <c>HiddenVersions</c>.</summary>
    public const string Version = PostKinds.Version;

    /// <summary>Account: ends all sessions that began before the decision. The value is empty.</summary>
    public const string SignedOut = CredentialKinds.SignedOut;

    /// <summary>Account: ends the links, codes and reply addresses that were made before the decision. The value is empty.</summary>
    public const string SecretsRevoked = CredentialKinds.SecretsRevoked;

    /// <summary>Account: a password reset code was created. For a link, the value is the id of the row with the address to which it went,
    /// as <see cref="IdText"/>. It is empty for other codes, and for links from before schema step 30.</summary>
    public const string Reset = CredentialKinds.Reset;

    /// <summary>Account: its new name, as <see cref="NameQueries.ValueOf"/>.</summary>
    public const string Name = ProfileKinds.Name;

    /// <summary>Account: the short text of its profile; empty if it was removed.</summary>
    public const string About = ProfileKinds.About;

    /// <summary>Account, <see cref="Yes"/>: its posts and files are erased. It is written together with the closing.</summary>
    public const string PostsErased = ErasureKinds.PostsErased;

    /// <summary>Account: the address of its picture, as <c>/f/ID/NAME</c>; empty if it was removed.</summary>
    public const string Avatar = ProfileKinds.Avatar;

    /// <summary>
    /// Topic, <see cref="Yes"/> or empty: only moderators can reply; it is at the top of the list; only moderators can see it. Files can be
    /// hidden too.
    /// </summary>
    public const string Locked = TopicKinds.Locked,
        Pinned = TopicKinds.Pinned,
        Hidden = TopicKinds.Hidden;

    /// <summary>Topic: the id of the channel that it was moved to, as <see cref="IdText"/>.</summary>
    public const string Channel = TopicKinds.Channel;

    /// <summary>Channel or topic: who can see it, as <c>Audiences.ValueOf</c>. A topic cannot have more readers than its channel.</summary>
    public const string ChannelAudience = ChannelKinds.Audience,
        TopicAudience = TopicKinds.Audience;

    /// <summary>
    /// Channel: title, description, and position on the front page (a number). Channels without a position come last. Topics also have a
    /// title.
    /// </summary>
    public const string Title = TopicKinds.Title,
        Description = ChannelKinds.Description,
        Place = ChannelKinds.Place;

    /// <summary>Channel, <see cref="Yes"/> or empty: it is read-only.</summary>
    public const string Archived = ChannelKinds.Archived;

    /// <summary>Channel: the name of a <c>ChannelKind</c>. It changes only between kinds that have nothing but topics.</summary>
    public const string Kind = ChannelKinds.Kind;

    /// <summary>Channel: its color as <c>#rrggbb</c>; empty for the default.</summary>
    public const string ChannelColor = ChannelKinds.Color;

    /// <summary>Channel: the email address for new topics, in lower case; empty for none.</summary>
    public const string ChannelAddress = ChannelKinds.Address;

    /// <summary>Channel: the name of its time zone, like <c>Europe/Berlin</c>; empty for none.</summary>
    public const string TimeZone = ChannelKinds.TimeZone;

    /// <summary>Channel: the key of an item of somebody else that was deleted or replaced. Only for the log.</summary>
    public const string Removed = ChannelKinds.Removed;

    /// <summary>Channel: it was deleted. The value is its audience before, as <c>Audiences.NameOf</c>; empty if it was restored.</summary>
    public const string Deleted = ChannelKinds.Deleted;

    /// <summary>Report: <see cref="Yes"/> closes it.</summary>
    public const string Handled = PostKinds.Handled;

    /// <summary>
    /// Topic. Posts were moved to another topic: its id and their number. The topic was created for posts of this one. All posts were moved
    /// to this topic.
    /// </summary>
    public const string PostsMoved = TopicKinds.PostsMoved,
        SplitFrom = TopicKinds.SplitFrom,
        MergedInto = TopicKinds.MergedInto;

    /// <summary>Post of another user: the kind of revision. Only for the log; the revision itself has the effect.</summary>
    public const string Post = PostKinds.Revised;

    /// <summary>The subject was erased permanently, or the account was closed. The value is the kind of <c>Erasure</c>. Daemons then delete
    /// the content.</summary>
    public const string Erased = ErasureKinds.Erased;

    /// <summary>Post or topic: whether it is held for review, as described in <c>Approval</c>.</summary>
    public const string Review = PostKinds.Review;

    /// <summary>Word: its entry in the word list (<c>WordList</c>).</summary>
    public const string Word = PostKinds.Word;

    /// <summary>The board (<c>BoardSettings</c>).</summary>
    public const string BoardName = AppearanceKinds.Name,
        BoardWelcome = AppearanceKinds.Welcome,
        BoardAccent = AppearanceKinds.Accent,
        BoardSignUp = EntryKinds.SignUp,
        BoardChannels = SettingKinds.Channels,
        BoardLanguage = AppearanceKinds.Language,
        BoardLogo = AppearanceKinds.Logo,
        BoardDarkLogo = AppearanceKinds.DarkLogo,
        BoardSvg = AppearanceKinds.Svg,
        BoardDarkSvg = AppearanceKinds.DarkSvg,
        BoardLogoAlone = AppearanceKinds.LogoAlone,
        BoardCss = AppearanceKinds.Css,
        BoardRules = AppearanceKinds.Rules,
        BoardNewMembers = EntryKinds.NewMembers,
        BoardStarted = SettingKinds.Started;

    /// <summary>The board: all earlier invitations are invalid. The value is empty.</summary>
    public const string InvitationsRevoked = EntryKinds.InvitationsRevoked;

    public const string Yes = Values.Yes;

    /// <summary>The reason of the decisions that erase what a closed account wrote. The log shows only the closing.</summary>
    public const string AccountClosed = Erasure.AccountClosed;

    /// <summary>The reason for deleting an unused channel whose address an imported one takes.</summary>
    public const string ReplacedByImport = "unused, and replaced by an imported channel";

    public static string IdText(Guid id) => id.ToString("N");

    /// <summary>The current channel of a topic. Private conversations cannot be moved.</summary>
    /// <param name="moved">The latest decision on <see cref="Channel"/>; null if there is none.</param>
    /// <param name="opened">The channel in which the topic was created.</param>
    public static Guid ChannelOf(string? moved, Guid opened) =>
        opened != Conversations.Channel && Guid.TryParse(moved, out var there) && there != Conversations.Channel ? there : opened;
}

/// <summary>The roles of accounts. Each includes the permissions of the previous one.</summary>
public static class Roles
{
    public const string Reader = "reader",
        Member = "member",
        Moderator = "moderator",
        Administrator = "administrator";

    public static readonly IReadOnlyList<string> All = [Reader, Member, Moderator, Administrator];
}

/// <summary>A decision of a moderator or administrator.</summary>
/// <param name="By">The displayed name of its author.</param>
public sealed record Decision(Guid Id, Guid Subject, string Property, string Value, Guid ById, string By, string Reason)
{
    public bool IsImported { get; init; }

    /// <summary>Null if this release does not know the property.</summary>
    internal DecisionKind? Kind => DecisionKinds.Of(Property);

    public DateTimeOffset At => Uuid7.TimeOf(Id);
}

/// <summary>The latest decision on each property of one subject. All nodes get the same result, also after a partition.</summary>
public sealed class SubjectState(IEnumerable<Decision> latest)
{
    public static readonly SubjectState Empty = new([]);

    private readonly Dictionary<string, Decision> _latest = latest.ToDictionary(d => d.Property);

    public Decision? this[string property] => _latest.GetValueOrDefault(property);

    public IEnumerable<Decision> All => _latest.Values;

    public bool Is(string property) => this[property]?.Value == DecisionProperty.Yes;

    public string? Text(string property) => this[property]?.Value is { Length: > 0 } value ? value : null;
}
