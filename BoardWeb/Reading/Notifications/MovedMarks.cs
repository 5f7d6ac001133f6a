namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>
/// Posts that are moved into a topic lie between its own, so one mark cannot say what has been read of both. A second mark counts only for
/// the moved posts, which have no origin. Its subject is the id of the topic backwards.
/// </summary>
public static class MovedMarks
{
    public static Guid SubjectOf(Guid topic)
    {
        Span<byte> bytes = stackalloc byte[16];
        _ = topic.TryWriteBytes(bytes, bigEndian: true, out _);
        bytes.Reverse();
        return new(bytes, bigEndian: true);
    }

    /// <summary>The same in SQL.</summary>
    /// <param name="topic">A column: a constant, never input.</param>
    internal static string SubjectOf(string topic) => $"REVERSE({topic})";
}
