using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Publishing;

/// <summary>
/// Finds the text that a form would save a second time. After "Post", "Back" and "Post", a browser sends the old text in a new form, whose
/// key is different. The same text counts as repeated if nothing has happened since: its author has not changed or deleted it, and nobody
/// else has replied. Otherwise the author can mean a new post, for example a second "Yes", and a text must not be lost.
/// </summary>
public sealed class RepeatedForms(BoardDatabase database, TopicReader topics, PostReader posts, TopicDirectory directory, TimeProvider time)
{
    /// <summary>How long a text counts as repeated. 5 minutes.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    /// <summary>The maximum number of the latest posts of a topic, and topics of a channel, that are compared.</summary>
    private const int MaxPosts = 20,
        MaxTopics = 500;

    /// <summary>The earlier reply; null if this one is new.</summary>
    public Task<Guid?> FindReplyAsync(Guid topic, Guid author, string? body, Guid? inReplyTo, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
            {
                // What only moderators see is neither repeated by a reply, nor a sign that something has happened.
                var seen = new PostSql(Viewer.Member(author), PostFacts.Review | PostFacts.Removal);
                var latest = c.Query<(byte[] Id, byte[] Author, byte[]? InReplyTo, string Body)>(
                    $"""
                    SELECT p.id, p.author_id, p.in_reply_to, LEFT(p.body, {PostRules.MaxBodyBytes}) FROM {seen.From}
                    WHERE p.topic_id = @topic AND p.id >= @since AND {seen.Condition} ORDER BY p.id DESC LIMIT {MaxPosts}
                    """,
                    new
                    {
                        topic = Ids.Bytes(topic),
                        since = Ids.Bytes(Since),
                        me = Ids.Bytes(author),
                    }
                );
                var same = latest
                    .TakeWhile(p => Ids.Of(p.Author) == author)
                    .Where(p => Ids.OrNull(p.InReplyTo) == inReplyTo && AreEqual(p.Body, body))
                    .Select(p => Ids.Of(p.Id))
                    .ToList();
                return same.Except(PostRevisions.Of(c, same).Keys).Cast<Guid?>().FirstOrDefault();
            },
            cancel
        );

    /// <summary>The earlier topic with the same title and first post; null if this one is new.</summary>
    public async Task<Guid?> FindTopicAsync(Guid channel, Guid author, string? title, string? body, CancellationToken cancel)
    {
        var (table, viewer, since) = (await directory.CurrentAsync(cancel), new Viewer(author, IsMember: true, IsModerator: true), Since);
        var latest = table.Newest(channel, viewer, null, MaxTopics).Select(place => place.Topic).TakeWhile(id => id >= since);
        if (latest.Where(id => table.AuthorOf(id) == author).ToList() is not [_, ..] own)
            return null;
        foreach (var topic in await topics.FindAsync(own, viewer, cancel))
            if (
                topic.Title == title
                && topic.State.All.All(d => d.Property == DecisionProperty.Review)
                && await posts.Uncounted.AfterAsync(topic.Id, null, 1, viewer, cancel) is [var first]
                && first.State == PostState.AsWritten
                && AreEqual(first.Body, body)
            )
                return topic.Id;
        return null;
    }

    private Guid Since => Uuid7.LowestAt(time.GetUtcNow() - Window);

    private static bool AreEqual(string saved, string? sent) =>
        string.Equals(saved.ReplaceLineEndings().Trim(), sent?.ReplaceLineEndings().Trim(), StringComparison.Ordinal);
}
