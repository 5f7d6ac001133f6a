using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>A post.</summary>
/// <param name="Body">The current text as it is stored, which is not for readers; empty if the post was deleted.</param>
/// <param name="Render">Returns <see cref="Html"/>.</param>
/// <param name="Origin">The server id of the node that wrote it.</param>
/// <param name="RepliesTo">The post that it replies to, and the name of its author. Null unless all readers of the topic see that
/// post there.</param>
/// <param name="State">Edits, deletion and erasure.</param>
/// <param name="Details">What features add (<see cref="IPostPart"/>).</param>
/// <param name="Approval">The review status of the post or its topic; null if neither was ever held.</param>
public sealed record PostView(
    Guid Id,
    Guid Topic,
    Guid AuthorId,
    string Author,
    string Body,
    Func<string> Render,
    long Origin,
    (Guid Post, string Author)? RepliesTo,
    PostState State,
    IReadOnlyList<object> Details,
    Approval? Approval
)
{
    /// <summary>The text as safe HTML. It is rendered when it is needed, and not on a thread of the database.</summary>
    public string Html => Render();

    /// <summary>As <see cref="Html"/>, for places without the styles of the board.</summary>
    public string HtmlWithoutSpoilers
    {
        get
        {
            if (!Spoilers.MayBeIn(Body) || !Html.Contains(" class=\"spoiler\"", StringComparison.Ordinal))
                return Html;
            var (text, people) = Names.ApplyTo(Body);
            return MarkdownText.Render(Version, Spoilers.Remove(text, ShowsFormulas), people, ShowsFormulas, Repository);
        }
    }

    /// <inheritdoc cref="TopicLinks.MayBeIn"/>
    internal bool MayLinkTopics { get; } = TopicLinks.MayBeIn(Body);

    /// <summary>The account in its row. It differs from <see cref="AuthorId"/> after that account was merged.</summary>
    public Guid StoredAuthor { get; init; } = AuthorId;

    /// <summary>The channel of its topic when it was read; the empty id if the topic was unknown, or if the post is held and
    /// stays with the moderators of the board.</summary>
    public Guid Channel { get; init; }

    /// <summary>The current role of the author if that is a moderator or an administrator; null otherwise.</summary>
    public string? StaffRole { get; init; }

    /// <summary>As <see cref="PostState.Editor"/>, for all that shows the text. So it is null if the post is deleted.</summary>
    public Revision? Editor => !IsDeleted && State.Editor is { } edit && edit.ById != AuthorId ? edit : null;

    /// <summary>As <see cref="PostState.Editor"/>, unless a moderator has taken something out.</summary>
    public Revision? Contribution => State.Editor is { } edit && CoauthorMark.IsContribution(edit.Id) ? edit : null;

    /// <summary>The name of the person who wrote the current text.</summary>
    public string Writer => Editor?.By ?? Author;

    /// <summary>The names of the author and of the <see cref="Editor"/>, in the reader's language.</summary>
    public string Byline => Editor is { } edit ? T["AuthorAndEditor", Author, edit.By] : Author;

    /// <summary>The board had formulas when the post was read.</summary>
    public bool ShowsFormulas { get; init; }

    /// <summary>That of the board when the post was read.</summary>
    public Repository? Repository { get; init; }

    public Excerpt ShownExcerpt() => Excerpt.Of(ShownBody, ShowsFormulas);

    /// <inheritdoc cref="Excerpt.SignedFor"/>
    public Excerpt SignedExcerpt() => (ShownExcerpt() with { Editor = Editor?.By }).SignedFor(Author);

    internal NamesInText Names { get; init; } = NamesInText.None;

    /// <summary><see cref="Body"/> with the current names of the people in it, for excerpts and quotes.</summary>
    public string ShownBody => Names.ApplyTo(Body).Text;

    /// <summary><see cref="Body"/> without the names of closed accounts, for programs and editors.</summary>
    public string Source => Names.WithoutClosed(Body);

    /// <summary>The approximate size in memory.</summary>
    public int Bytes => 600 + (sizeof(char) * (State.Edit?.Body ?? Body).Length) + Details.OfType<ILargeDetail>().Sum(d => d.Bytes);

    public DateTimeOffset CreatedAt { get; init; } = Uuid7.TimeOf(Id);

    /// <summary>Orders the posts of a topic (<see cref="Data.Rows.RowDates.PlaceOf"/>).</summary>
    public Guid Place { get; init; } = Id;

    /// <summary>The address of the post in its topic.</summary>
    public string Address => $"/t/{Topic}?at={Id}#p-{Id}";

    /// <summary>Changes whenever the post is edited, deleted or restored.</summary>
    public Guid Version => State.Latest == Guid.Empty ? Id : State.Latest;

    public bool IsDeleted => State.Deleted is not null;

    /// <summary>It is the placeholder of a post that is now in another topic.</summary>
    public bool IsMovedAway => State.Deleted is { IsMoveAway: true };

    public bool IsDeletedByAuthor => State.Deleted is { IsMoveAway: false, ById: var by } && (by == AuthorId || by == StoredAuthor);

    /// <summary>The reason on its placeholder; empty if there is none for the reader of its <see cref="Details"/>.</summary>
    public string DeletionReason => Details.Contains(new WithheldReason()) ? "" : State.Deleted?.Reason ?? "";

    public bool IsErased => State.Erasure is not null;

    /// <summary>The post is not public (<see cref="Approval.IsHeld"/>).</summary>
    public bool IsHeld => Approval is { IsHeld: true };

    /// <inheritdoc cref="Approval.IsForModerators"/>
    public bool IsForModerators => Approval is { IsForModerators: true };

    /// <summary>It was removed with all posts of its author.</summary>
    public bool IsRemoved => Approval is { IsRemoved: true };

    /// <summary>The first of its details of this type; null if there is none.</summary>
    public TDetail? DetailOf<TDetail>()
        where TDetail : class
    {
        for (var i = 0; i < Details.Count; i++)
            if (Details[i] is TDetail detail)
                return detail;
        return null;
    }

    /// <summary>True if a reader of its topic gets the post or its placeholder.</summary>
    public bool IsSeenBy(Viewer viewer) =>
        AccessRule.OfPost(viewer, StoredAuthor, Approval?.Value ?? Approval.Approved, IsDeleted, Channel) != Visibility.Absent;

    /// <summary>True if both are the same post in the same state.</summary>
    public bool LooksLike(PostView other) =>
        other with { Render = Render, Details = Details } == this && Details.SequenceEqual(other.Details);
}
