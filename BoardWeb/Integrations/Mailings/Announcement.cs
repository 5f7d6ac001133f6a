namespace Connect.BoardWeb.Integrations.Mailings;

/// <summary>An announcement has a first row that begins it, and later one that ends it.</summary>
public static class AnnouncementState
{
    public const string Begun = "begun",
        Sent = "sent",
        Stopped = "stopped";
}

/// <summary>What an administrator has typed.</summary>
/// <param name="Body">Markdown.</param>
/// <param name="Group">Null for all members.</param>
public sealed record AnnouncementText(string Subject, string Body, Guid? Group)
{
    /// <summary>It goes to the <see cref="MoveRecipients"/> instead of members, and has no group.</summary>
    public bool IsOfMove { get; init; }
}

/// <param name="Row">The id of its first row, which has its time.</param>
/// <param name="Recipients">Their number when it began.</param>
/// <param name="State">One of <see cref="AnnouncementState"/>.</param>
public sealed record Announcement(Guid Id, Guid Row, Guid Author, AnnouncementText Text, int Recipients, string State);

/// <param name="Failed">The mail server refused them, or gave no answer.</param>
public sealed record AnnouncementProgress(Announcement Announcement, int Sent, int Failed);
