namespace Connect.BoardWeb.Forum.Posts;

/// <summary>The original text of a post or one of its changes, as one reader can see it.</summary>
/// <param name="Revision">Without the text and the reason if they are hidden from the reader. The original is an edit with the id of the
/// post.</param>
/// <param name="IsHidden">The text is hidden from this reader, or from everybody except its author and moderators.</param>
/// <param name="HiddenByReader">What the reader has chosen in <see cref="HiddenVersions"/>; null if they have no choice.</param>
public sealed record PostChange(Revision Revision, bool IsHidden, bool? HiddenByReader)
{
    /// <summary>The text would be hidden in a shared post too. So a merge must not bring its words back.</summary>
    internal bool IsTakenBack { get; init; }

    /// <summary>For an earlier version: itself, and those that differ from it only by ticks.</summary>
    internal IReadOnlyList<Guid> WithSameWords { get; init; } = [];
}
