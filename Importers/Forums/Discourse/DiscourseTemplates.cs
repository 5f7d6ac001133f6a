namespace Connect.Importers.Forums.Discourse;

/// <summary>The templates of the plugin Templates: the first posts of the topics in some categories and their subcategories. Private
/// templates are messages, and stay so.</summary>
internal static class DiscourseTemplates
{
    public static IEnumerable<OldReply> All(DiscourseSite site, IEnumerable<OldChannel> channels, IEnumerable<OldTopic> topics)
    {
        if (site.IsOff("discourse_templates_enabled") || site.Setting("discourse_templates_categories") is not { Length: > 0 } setting)
            return [];
        var named = setting.Split('|').ToHashSet<string?>();
        var sources = channels.Where(c => named.Contains(c.Key) || named.Contains(c.Parent)).Select(c => c.Key).ToHashSet<string?>();
        var descriptions = site.Rows("categories").Select(row => row.Key("topic_id"));
        var others = site.Rows("topics").Where(row => row.Flag("archived")).Select(row => row.Key("id")).Concat(descriptions).ToHashSet();
        return from topic in topics
            where topic.State == OldState.Visible && sources.Contains(topic.Channel) && !others.Contains(topic.Key)
            from post in topic.Posts.Take(1)
            where post is { Number: 1, State: OldState.Visible }
            select new OldReply(topic.Key, topic.Title, post.Text);
    }
}
