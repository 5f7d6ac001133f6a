using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>SQL for the notifications that the user <c>@me</c> has seen.</summary>
internal static class SeenNotifications
{
    // The empty string is lower than all binary ids.
    public static readonly string SeenUpTo =
        $"COALESCE((SELECT MAX(s.up_to) FROM read_mark s WHERE s.account_id = @me AND s.subject_id = @me AND {ValidId.Is("s.up_to")}), '')";

    private static readonly string Covers = $"r.up_to >= m.text_id AND r.id > m.id AND {ValidId.Is("r.up_to")}";

    /// <summary>The user has seen the notification <c>m</c> in the list, or its post in the topic.</summary>
    /// <remarks>
    /// A read mark covers only posts that existed when it was set. A post that is approved later is new, even if the user has read later
    /// posts.
    /// </remarks>
    public static readonly string IsSeen = $"""
        (m.id <= {SeenUpTo} OR (m.kind <> '{NotificationKind.Decision}' AND EXISTS (SELECT 1 FROM read_mark r
          WHERE r.account_id = @me AND r.subject_id = m.topic_id AND {Covers})
          OR m.node = {ImportedRow.Origin} AND EXISTS (SELECT 1 FROM read_mark r
          WHERE r.account_id = @me AND r.subject_id = {MovedMarks.SubjectOf("m.topic_id")} AND {Covers})))
        """;
}
