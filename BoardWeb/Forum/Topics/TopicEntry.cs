using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>The properties of a topic that determine its position in a channel.</summary>
/// <param name="Channel">The current channel.</param>
/// <param name="Latest">The newest public post, or its date (<c>RowDates</c>); the topic itself if all are deleted or removed; null if
/// none has arrived on this node.</param>
/// <param name="IsDuplicate">True if an earlier topic has the same request key. Then this one is not shown.</param>
/// <param name="HeldFor">The author, if the topic is held for review or was rejected; else null.</param>
/// <param name="Audience">Who can see the topic, if they can also see its channel.</param>
/// <param name="People">The participants of a private conversation; null for topics in channels.</param>
public sealed record TopicEntry(
    Guid Id,
    Guid Channel,
    Guid? Latest,
    bool Pinned,
    bool Hidden,
    bool IsDuplicate,
    Guid? HeldFor = null,
    Audience Audience = Audience.Everybody,
    IReadOnlySet<Guid>? People = null
)
{
    /// <summary>Of a duplicate: the earlier topic, and its own first post, which only repeats that topic's.</summary>
    public (Guid Topic, Guid? Post)? Repeats { get; init; }

    /// <summary>A <see cref="Data.Removal"/> of its author covers it. Only moderators can open it.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>All its posts are deleted or removed.</summary>
    public bool IsEmpty { get; init; }

    public string Title { get; init; } = "";

    /// <summary>Null unless a merge was the last to hide or show it.</summary>
    public MergedTopic? Merge { get; init; }

    /// <summary>The latest decision that moved it or can have opened it; the empty id if there is none.</summary>
    public Guid PlacedAt { get; init; }

    public Guid Author { get; init; }

    public Guid LatestAuthor { get; init; }

    /// <summary>The server id in its row.</summary>
    public uint Origin { get; init; }

    /// <summary>There is no decision on it, so this entry has all that pages show.</summary>
    public bool IsAsWritten { get; init; }

    /// <summary>The authors of the removed posts after <see cref="Latest"/>, and those who wait in a merged or empty topic.</summary>
    public IReadOnlyList<Guid> Skipped { get; init; } = [];

    /// <summary>Of a merged or empty topic: the authors of its held and rejected posts.</summary>
    public IReadOnlyList<Guid> Waiting { get; init; } = [];

    /// <summary>It has something to read. Other topics are found only by their ids.</summary>
    public bool IsListed => Latest is not null && !IsEmpty && !IsRemoved;

    /// <summary>All that decides in whose lists it is; null if it is in none. It must name whatever the rules of the table use.</summary>
    public (Guid Channel, Audience Audience, bool Hidden, Guid? HeldFor, IReadOnlySet<Guid>? People)? Readers =>
        IsListed && !IsDuplicate ? (Channel, Audience, Hidden, HeldFor, People) : null;

    /// <summary>The channel whose moderators get a held post or topic. It is the empty id for one from before <see cref="PlacedAt"/>,
    /// when the topic can have been closed to them.</summary>
    public Guid ChannelOfHeld(Guid held) => RowOrder.IsAfter(PlacedAt, held) ? Guid.Empty : Channel;

    /// <summary>Like <see cref="Hidden"/>. An empty topic in a channel is hidden too, except from its author, who can restore their post.
    /// The author of a held post can still open a merged or empty topic.</summary>
    public bool IsHiddenFrom(Viewer viewer) =>
        (Hidden && Merge?.IsHidden(false, viewer.OnlyPublished ? null : viewer.Account) != false)
        || (IsEmpty && People is null && Merge is not { IsMerged: true } && viewer.Account != Author && !HasHeldPostOf(viewer));

    private bool HasHeldPostOf(Viewer viewer) => viewer is { OnlyPublished: false, Account: { } me } && Waiting.Contains(me);
}

/// <summary>An entry in a list of topics.</summary>
/// <param name="Latest">The newest post of the topic in this list, which is the cursor for the next page.</param>
public readonly record struct TopicPlace(Guid Topic, Guid Latest);
