namespace Connect.BoardWeb.Forum.Posts;

/// <summary>A post as a statement has found it, without its revisions and details.</summary>
/// <param name="IsChanged">It has a revision.</param>
/// <param name="Parts">A bit for each <see cref="IPostPart"/> that may have rows for it.</param>
internal sealed record PostRow(Guid Id, long Origin, Guid Topic, Guid AuthorId, Guid? InReplyTo, string Body, bool IsChanged, long Parts)
{
    /// <summary>Null if the account has not arrived.</summary>
    public string? Author { get; set; }

    public string? StaffRole { get; set; }

    /// <summary>The author of the post that it replies to; null unless that post is public and in the same topic.</summary>
    public (Guid Id, string? Name)? Replied { get; set; }

    public Approval? Review { get; init; }

    public Approval? TopicReview { get; init; }

    public Approval? Removal { get; init; }
}
