using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Reading.Notifications;
using Dapper;

namespace Connect.BoardWeb.Publishing;

/// <summary>
/// The people who are notified of a text, and whether its author starts to follow the topic. They are looked up before the text is saved,
/// and saved together with it.
/// </summary>
/// <param name="People">The mentioned accounts by <see cref="Mentions.KeyOf"/>.</param>
/// <param name="RepliedTo">The author of the post that this one replies to.</param>
public sealed record Recipients(Guid Author, IReadOnlyDictionary<string, Guid> People, Guid? RepliedTo, bool Joins)
{
    /// <summary>A text without mentions or replies.</summary>
    public static Recipients None(Guid author) => new(author, new Dictionary<string, Guid>(), null, false);

    /// <param name="text">The id of the post or edit that contains the text.</param>
    public IEnumerable<NewRow> Rows(Func<Guid> next, Guid text, Guid post, Guid topic)
    {
        if (RepliedTo is { } replied && replied != Author)
            yield return new NewMention(next(), text, post, topic, replied, Author, NotificationKind.Reply, "");
        foreach (var (named, account) in People)
            yield return new NewMention(next(), text, post, topic, account, Author, NotificationKind.Mention, named);
        if (Joins)
            yield return new NewNotificationLevel(next(), Author, topic, NotificationLevel.Joined);
    }
}

/// <summary>Finds the recipients of notifications, and updates caches when the text is saved.</summary>
public sealed class RecipientFinder(BoardDatabase database, NotificationLevels attention, ReadMarks marks, NotificationCount counts)
{
    private static readonly IReadOnlyDictionary<string, Guid> Nobody = new Dictionary<string, Guid>();

    /// <summary>A program can send hundreds of posts to one topic at the same time.</summary>
    private readonly SharedWork<(Guid Author, Guid Topic), bool> _joining = new();

    /// <param name="topic">Null for a new topic.</param>
    public async Task<Recipients> OfPostAsync(Guid? topic, Guid author, string body, Guid? inReplyTo, CancellationToken cancel)
    {
        var keys = MarkdownText.MentionsIn(body);
        var joins = topic is not { } there || await JoinsAsync(author, there, cancel);
        if (keys.Count == 0 && inReplyTo is null)
            return new(author, Nobody, null, joins);
        return await database.ReadAsync(
            c => new Recipients(
                author,
                Mentions.Find(c, keys),
                inReplyTo is { } reply
                    ? Ids.OrNull(c.QueryFirstOrDefault<byte[]?>("SELECT author_id FROM post WHERE id = @id", new { id = Ids.Bytes(reply) }))
                    : null,
                joins
            ),
            cancel
        );
    }

    private async ValueTask<bool> JoinsAsync(Guid author, Guid topic, CancellationToken cancel) =>
        !attention.HasChosen(author, topic)
        && await _joining.RunAsync((author, topic), () => database.ReadAsync(c => attention.Joins(c, author, topic)), cancel);

    public async Task<Recipients> OfEditAsync(Guid author, string body, CancellationToken cancel) =>
        new(author, await PeopleAsync(body, cancel), null, false);

    /// <summary>The accounts that a text mentions.</summary>
    public async Task<IReadOnlyDictionary<string, Guid>> PeopleAsync(string body, CancellationToken cancel)
    {
        var keys = MarkdownText.MentionsIn(body);
        return keys.Count == 0 ? Nobody : await database.ReadAsync(c => Mentions.Find(c, keys), cancel);
    }

    /// <summary>
    /// Call this when the text is saved, together with the read mark of its author. It refreshes the notification counts of the author and
    /// the recipients.
    /// </summary>
    public void OnSaved(Recipients to, Guid topic, Guid post)
    {
        marks.OnSaved(to.Author, topic, post);
        foreach (var account in to.People.Values)
            counts.Forget(account);
        if (to.RepliedTo is { } replied)
            counts.Forget(replied);
    }
}
