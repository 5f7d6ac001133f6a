using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Finds the names of closed accounts in stored texts. The accounts have lost them, so only the texts can tell.</summary>
internal static class ClosedNames
{
    /// <summary>The number of latest mentions of closed accounts that are read for some topics.</summary>
    private const int MaxMentions = 1000;

    /// <summary>These texts as <see cref="PostView.Source"/> has them, by their ids. Those that stay the same are left out.</summary>
    /// <param name="texts">Each with its own id, which is that of its post or edit.</param>
    public static Dictionary<Guid, string> RemoveFrom(DbConnection connection, IEnumerable<(Guid Id, Guid Post, string Body)> texts)
    {
        var naming = texts.Where(text => Mentions.MayBeIn(text.Body) || QuoteHeadings.MayBeIn(text.Body)).ToList();
        if (naming.Count == 0)
            return [];
        var posts = connection
            .Query<(byte[] Id, byte[] Topic, string? Replied)>(
                $"""
                SELECT p.id, p.topic_id, {NameQueries.Shown("a")} FROM post p
                  LEFT JOIN post q ON q.id = p.in_reply_to AND q.topic_id = p.topic_id LEFT JOIN account a ON a.id = q.author_id
                WHERE {NameQueries.IsAnyClosed} AND p.id IN @posts
                """,
                new { posts = naming.Select(text => text.Post).Distinct().Select(Ids.Bytes) }
            )
            .ToDictionary(post => Ids.Of(post.Id));
        List<StoredText> stored =
        [
            .. from text in naming
            where posts.ContainsKey(text.Post)
            select new StoredText(text.Id, text.Post, Ids.Of(posts[text.Post].Topic), text.Body, posts[text.Post].Replied),
        ];
        var (names, changed) = (NamesInText.Of(connection, stored), new Dictionary<Guid, string>());
        foreach (var text in stored)
            if (names(text).WithoutClosed(text.Body) is var body && body != text.Body)
                changed[text.Id] = body;
        return changed;
    }

    /// <summary>By text, the mentions without a row that mean a closed account, as other texts of the topic show. Quotes have such
    /// mentions, and so have edits after the closing. Most texts need no query.</summary>
    /// <param name="people">Whom the texts mention.</param>
    public static ILookup<Guid, string> Repeated(DbConnection connection, IEnumerable<StoredText> texts, ILookup<Guid, Mentioned> people)
    {
        var unlinked = texts.SelectMany(text => Unlinked(text.Body, people[text.Id]), (text, key) => (Text: text, Key: key)).ToList();
        var wanted = unlinked.Select(each => each.Key).ToHashSet();
        var earlier = MentionsIn(connection, [.. unlinked.Select(each => each.Text.Topic).Distinct()])
            .FindAll(mention => NamesInText.KeysIn(mention.Body).Any(wanted.Contains));
        var theirs = Mentions.Of(connection, [.. earlier.Select(mention => mention.Text).Distinct()]);
        var meant =
            from mention in earlier
            let unknown = NamesInText.Unknown(mention.Body, theirs[mention.Text])
            let isSure = unknown.Count == theirs[mention.Text].Count(person => person.Key is null)
            from key in unknown
            select (Name: (mention.Topic, key), mention.Closing, IsSure: isSure);
        var closings = meant.ToLookup(each => each.Name);
        // A later post can mean somebody who has taken the name since. A word that may be no name at all leaves only texts with quotes.
        return unlinked
            .Where(each =>
                closings[(each.Text.Topic, each.Key)]
                    .Any(name => each.Text.Post < name.Closing && (name.IsSure || QuoteHeadings.MayBeIn(each.Text.Body)))
            )
            .ToLookup(each => each.Text.Id, each => each.Key);
    }

    private static IEnumerable<string> Unlinked(string body, IEnumerable<Mentioned> people) =>
        Mentions.MayBeIn(body) ? NamesInText.KeysIn(body).Where(key => !NamesInText.IsLinked(key, people)).Distinct() : [];

    private static List<(Guid Topic, Guid Text, Guid Closing, string Body)> MentionsIn(DbConnection connection, List<Guid> topics) =>
        topics.Count == 0
            ? []
            :
            [
                .. connection
                    .Query<(byte[] Topic, byte[] Text, byte[] Closing, string? Body)>(
                        $"""
                        SELECT m.topic_id, m.text_id, c.id, LEFT(COALESCE(r.body, p.body), {PostRules.MaxBodyBytes})
                        FROM decision c FORCE INDEX (by_value)
                          STRAIGHT_JOIN mention m FORCE INDEX (by_account) ON m.account_id = c.subject_id
                          LEFT JOIN post p ON p.id = m.text_id LEFT JOIN post_revision r ON r.id = m.text_id
                        WHERE c.property = '{DecisionProperty.Erased}' AND c.value = '{Erasure.Account}'
                          AND m.kind = 'mention' AND m.topic_id IN @topics
                        ORDER BY m.id DESC LIMIT {MaxMentions}
                        """,
                        new { topics = topics.Select(Ids.Bytes) }
                    )
                    .Select(row => (Ids.Of(row.Topic), Ids.Of(row.Text), Ids.Of(row.Closing), row.Body ?? "")),
            ];
}
