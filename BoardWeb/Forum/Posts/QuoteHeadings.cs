using System.Data.Common;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Dapper;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Finds the current names for the first lines of quotes, as <see cref="PostRules.Quote"/> and imports write them. No row says
/// whom they mean. An open account keeps its earlier names. A closed one has none, so the quoted post must show it.</summary>
internal static partial class QuoteHeadings
{
    /// <summary>The maximum number of names in a post that are looked up.</summary>
    private const int MaxNames = 20;

    /// <summary>The number of names in one query. Several accounts can have had each.</summary>
    private const int NamesAtOnce = 50;

    /// <summary>The number of earlier posts among which a quoted one is searched.</summary>
    private const int MaxEarlier = 200;

    /// <summary>Readers share pages, so only what all of them get counts.</summary>
    private static readonly PostSql Present = new(Viewer.Guest, PostFacts.Review | PostFacts.Removal | PostFacts.Duplicate);

    private static readonly ILookup<Guid, (string, string)> None = Array.Empty<(string, string)>().ToLookup(_ => Guid.Empty);

    /// <summary>False if a text has no heading of a quote.</summary>
    public static bool MayBeIn(string body) =>
        body.Contains("**:", StringComparison.Ordinal) || body.Contains("**](", StringComparison.Ordinal);

    /// <summary>By text, the names that are no longer current, with the current ones. Most posts need no query.</summary>
    public static ILookup<Guid, (string Written, string Current)> Of(DbConnection connection, IEnumerable<StoredText> posts)
    {
        var quotes = posts.SelectMany(QuotesIn).ToList();
        if (quotes.Count == 0)
            return None;
        var keys = quotes.Select(quote => AccountName.KeyOf(AccountName.Split(quote.Name).Name)).Distinct();
        var owners = keys.Chunk(NamesAtOnce).SelectMany(some => NameQueries.Owners(connection, some)).ToLookup(o => o.Key, o => o.Account);
        var names = NameQueries.Of(connection, [.. owners.SelectMany(accounts => accounts).Distinct()]);
        var earlier = new Dictionary<Guid, List<(string Body, string Author)>>();
        return quotes
            .Select(quote => (quote.Post.Id, Written: quote.Name, Current: OfOpen(quote) ?? OfClosed(quote) ?? quote.Name))
            .Where(name => name.Current != name.Written)
            .ToLookup(name => name.Id, name => (name.Written, name.Current));

        // A later account has taken the name of a closed one.
        string? OfOpen(Quote quote)
        {
            var (name, suffix) = AccountName.Split(quote.Name);
            var key = AccountName.KeyOf(name);
            var owner = owners[key].FirstOrDefault(a => a < quote.Post.Post && (suffix is null || Ids.SuffixOf(a) == suffix));
            if (!names.TryGetValue(owner, out var current))
                return null;
            return AccountName.KeyOf(AccountName.Split(current).Name) == key ? quote.Name : current;
        }

        string? OfClosed(Quote quote)
        {
            if (quote.Linked is { } linked && ClosedAuthorOf(connection, linked) is { } author)
                return author;
            if (!earlier.TryGetValue(quote.Post.Post, out var closed))
                earlier[quote.Post.Post] = closed = ByClosedAccounts(connection, quote.Post);
            return closed.Find(p => p.Body.Contains(quote.Beginning, StringComparison.Ordinal)).Author
                ?? (IsAnonymous(quote.Post.Replied) ? quote.Post.Replied : closed.Find(p => p.Body.Length == 0).Author);
        }
    }

    /// <param name="names">A result of <see cref="Of"/>.</param>
    public static string Replace(string body, (string Written, string Current)[] names) =>
        names.Length == 0
            ? body
            : Heading()
                .Replace(body, heading =>
                    Array.Find(names, name => name.Written == NameIn(heading)).Current is { } current
                        ? $"{heading.Groups["before"]}{current}{heading.Groups["after"]}"
                        : heading.Value
                );

    private static IEnumerable<Quote> QuotesIn(StoredText post) =>
        MayBeIn(post.Body)
            ? Heading()
                .Matches(post.Body)
                .Select(heading => new Quote(post, NameIn(heading), heading.Groups["beginning"].Value.Trim(), LinkIn(heading)))
                .Where(quote => quote.Name != post.Replied && !IsAnonymous(quote.Name))
                .DistinctBy(quote => quote.Name)
                .Take(MaxNames)
            : [];

    private static string NameIn(Match heading) => heading.Groups["name"].Value.Replace("\\", "", StringComparison.Ordinal);

    private static Guid? LinkIn(Match heading) =>
        heading.Groups["after"].Value.Split("#p-") is [_, var rest] && Guid.TryParse(rest.AsSpan(..^2), out var post) ? post : null;

    public static bool IsAnonymous(string? name) => name?.StartsWith($"{NameQueries.Anonymous}~", StringComparison.Ordinal) == true;

    /// <summary>Null unless the account that wrote this post is closed. The post can be in any topic.</summary>
    private static string? ClosedAuthorOf(DbConnection connection, Guid post) =>
        connection.ExecuteScalar<string?>(
            $"""
            SELECT {NameQueries.Shown("a")} FROM post p STRAIGHT_JOIN account a ON a.id = p.author_id
            WHERE p.id = @post AND ({NameQueries.IsOpen("a.id")}) = 0
            """,
            new { post = Ids.Bytes(post) }
        );

    /// <summary>The earlier texts of closed accounts, the latest first. Deleted ones have no text.</summary>
    private static List<(string Body, string Author)> ByClosedAccounts(DbConnection connection, StoredText post)
    {
        var found = connection
            .Query<(byte[] Id, string Body, string Author)>(
                $"""
                SELECT q.id, LEFT(q.body, {PostRules.MaxBodyBytes}), {NameQueries.Shown("a")} FROM (
                  SELECT p.id FROM post p FORCE INDEX (by_topic) {Present.Joins}
                  WHERE {NameQueries.IsAnyClosed} AND p.topic_id = @topic AND p.id < @id AND {Present.Condition}
                  ORDER BY p.id DESC LIMIT {MaxEarlier}
                ) w STRAIGHT_JOIN post q ON q.id = w.id STRAIGHT_JOIN account a ON a.id = q.author_id
                WHERE ({NameQueries.IsOpen("a.id")}) = 0 OR {PostRevisions.Exist("q.id")} ORDER BY q.id DESC
                """,
                new { topic = Ids.Bytes(post.Topic), id = Ids.Bytes(post.Post) }
            )
            .AsList();
        var states = PostRevisions.Of(connection, found.ConvertAll(p => Ids.Of(p.Id)));
        var texts =
            from each in found
            let state = states.GetValueOrDefault(Ids.Of(each.Id), PostState.AsWritten)
            from name in new[] { state.Editor?.By, each.Author }
            where IsAnonymous(name)
            select (state.TextOf(each.Body), name!);
        return [.. texts];
    }

    /// <summary>A line of a quote with only a bold name, which can be a link, and a colon.</summary>
    [GeneratedRegex(
        @"^(?<before>(?>(?:> ?)+)\[?\*\*)(?<name>[^\r\n]{1,90}?)(?<after>\*\*(?:\]\([^)\s]*\))?:)"
            + @"(?=\r?\n[> \r\n]*(?<beginning>[^\r\n]{1,30}))",
        RegexOptions.Multiline | RegexOptions.CultureInvariant
    )]
    private static partial Regex Heading();

    /// <param name="Beginning">The first quoted characters.</param>
    /// <param name="Linked">The post to which the heading links; null if there is none.</param>
    private sealed record Quote(StoredText Post, string Name, string Beginning, Guid? Linked);
}
