using Connect.Importers.Dumps;

namespace Connect.Importers.Forums.Discourse;

/// <summary>What the people of a Discourse site watch and mute. "Tracking" only marks unread posts, as the board does by default.</summary>
/// <param name="tags">The names of the tags that all readers could see, by their ids.</param>
internal sealed class DiscourseSubscriptions(DiscourseSite site, IReadOnlyDictionary<string, string> tags)
{
    /// <summary>Values of <c>notification_level</c>. The next higher one is "watching first post".</summary>
    private const int Muted = 0,
        Watching = 3;

    /// <summary>Values of <c>notifications_reason_id</c>.</summary>
    private const int Chosen = 2,
        WatchedCategory = 6,
        MutedCategory = 7,
        WatchedTag = 10;

    public static readonly string[] Tables = ["topic_users", "category_users", "tag_users"];

    public IEnumerable<OldSubscription> All()
    {
        foreach (var row in site.Rows("category_users"))
            if (InterestOf(row) is { } interest)
                yield return new(row.Key("user_id"), OldSubject.Channel, row.Key("category_id"), interest);
        foreach (var row in site.Rows("tag_users"))
            if (InterestOf(row) is { } interest)
                yield return new(row.Key("user_id"), OldSubject.Tag, tags.GetValueOrDefault(row.Key("tag_id"), ""), interest);
        foreach (var row in site.Rows("topic_users"))
            if (InterestInTopic(row) is { } interest)
                yield return new(row.Key("user_id"), OldSubject.Topic, row.Key("topic_id"), interest);
    }

    private static OldInterest? InterestOf(DumpRow row) =>
        row.Number("notification_level") switch
        {
            Muted when !row.IsNull("notification_level") => OldInterest.Mute,
            >= Watching => OldInterest.Follow,
            _ => null,
        };

    /// <summary>Discourse copies the level of a category or tag to its topics. Here the copies would outlast that choice.</summary>
    private static OldInterest? InterestInTopic(DumpRow row) =>
        row.Number("notifications_reason_id") switch
        {
            WatchedCategory or MutedCategory or WatchedTag => null,
            Chosen => InterestOf(row) ?? OldInterest.Normal,
            _ => InterestOf(row),
        };
}
