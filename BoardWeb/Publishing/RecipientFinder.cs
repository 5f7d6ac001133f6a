using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Publishing;

/// <summary>
/// The people who are notified of a text, and whether its author starts to follow the topic. They are looked up before the text is saved,
/// and saved together with it.
/// </summary>
/// <param name="People">The mentioned accounts and groups by <see cref="Mentions.KeyOf"/>.</param>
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

/// <summary>Finds the recipients of notifications.</summary>
public sealed class RecipientFinder(
    BoardDatabase database,
    NotificationLevels attention,
    GroupMentions groups,
    MergedAccounts merged,
    BoardSettingsReader board
)
{
    private static readonly IReadOnlyDictionary<string, Guid> Nobody = new Dictionary<string, Guid>();

    /// <param name="topic">Null for a new topic.</param>
    public async Task<Recipients> OfPostAsync(Guid? topic, Guid author, string body, Guid? inReplyTo, CancellationToken cancel)
    {
        var keys = MarkdownText.MentionsIn(body, board.Current.HasFormulas);
        var joins = topic is not { } there || await attention.OfAsync(author, there, cancel) is null or NotificationLevel.Normal;
        if (keys.Count == 0 && inReplyTo is null)
            return new(author, Nobody, null, joins);
        var found = await database.ReadAsync(
            c => new Recipients(author, Mentioned(c, keys), inReplyTo is { } reply ? AuthorOf(c, reply) : null, joins),
            cancel
        );
        return keys.Count == 0 ? found : found with { People = await groups.AddAsync(keys, found.People, author, cancel) };
    }

    public async Task<Recipients> OfEditAsync(Guid author, string body, CancellationToken cancel) =>
        new(author, await PeopleAsync(author, body, cancel), null, false);

    /// <summary>The accounts and groups that a text of this author mentions.</summary>
    public async Task<IReadOnlyDictionary<string, Guid>> PeopleAsync(Guid author, string body, CancellationToken cancel)
    {
        var keys = MarkdownText.MentionsIn(body, board.Current.HasFormulas);
        return keys.Count == 0
            ? Nobody
            : await groups.AddAsync(keys, await database.ReadAsync(c => Mentioned(c, keys), cancel), author, cancel);
    }

    /// <summary>Previews and texts of old releases can have more mentions than a new text.</summary>
    private Dictionary<string, Guid> Mentioned(DbConnection connection, IReadOnlyList<string> keys) =>
        Mentions.Find(connection, keys).Take(Mentions.MaxPeople).ToDictionary(named => named.Key, named => merged.Resolve(named.Value));

    private Guid? AuthorOf(DbConnection connection, Guid post) =>
        StoredRows.OfPosts(connection, post) is [var stored] ? merged.Resolve(stored.Author) : null;
}
