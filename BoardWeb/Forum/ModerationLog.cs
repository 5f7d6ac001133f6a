using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Acts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum;

/// <summary>An entry of the moderation log.</summary>
/// <param name="About">A description of the subject: a title, a name or "a post".</param>
/// <param name="Address">The page of the subject; null if it has not arrived on this node.</param>
/// <param name="IsUserText">True if a user wrote <paramref name="About"/>, so that it can be in any language.</param>
public sealed record LoggedDecision(Decision Decision, string About, string? Address, bool IsUserText = false)
{
    /// <summary>Who made the token with which it was decided; null if the author did, or if that was not recorded.</summary>
    public string? Maker { get; init; }

    /// <summary>The board has decided it in the author's name, to hold a grant back.</summary>
    public bool IsOfBoard { get; init; }
}

/// <summary>Lists the decisions for a moderator, without those about conversations that are closed to this moderator.</summary>
public sealed class ModerationLog(BoardDatabase database, DecisionReader decisions, ReadAccess access)
{
    public const int PageSize = 50;

    /// <summary>The number of entries in one query, so that it meets its deadline.</summary>
    private const int ReadAtOnce = 250;

    /// <summary>Moderators can also type this reason, so the erasure must have it too.</summary>
    private static readonly string IsAboutUnusedFile =
        $"x.reason = '{DecisionReader.UnusedFile}' AND "
        + Folding.Ever("x.subject_id", Erasure.Property, $"d.value = '{Erasure.File}' AND d.reason = x.reason");

    /// <summary>The decision <c>x</c> is no private matter, no repetition and no part of a large erasure.</summary>
    private static readonly string IsListed = $"""
        {ValidId.Is("x.id")} AND NOT {Conversations.Is("x.subject_id")} AND NOT ({IsAboutUnusedFile})
          AND NOT ({ErasureSql.EndsInternalText}) AND NOT (x.property = '{Erasure.Property}' AND x.value = '{Erasure.Title}')
          AND x.property NOT IN ('{EntryKinds.Founded}', '{EntryKinds.Upgraded}', '{NewcomerKinds.Consent}', '{ThemeKinds.BannerClosed}')
          AND NOT (x.property = '{DecisionProperty.Version}' AND {Conversations.Contain("x.subject_id")})
          AND NOT ({IdMarks.IsDerived("x.id")} AND (x.property IN ('{DecisionProperty.Review}', '{DecisionProperty.Refused}')
            OR x.property = '{DecisionProperty.Role}' AND x.value = '{Roles.Reader}'))
          AND (x.reason <> '{DecisionProperty.AccountClosed}' OR {NameQueries.IsOpen("x.author_id")})
        """;

    /// <summary>Another node has held the same grant back within about a minute.</summary>
    private static string IsRepeatedHold =>
        $"""
            x.reason = '{Act.HoldingReason}' AND {ActReader.IsOfBoard("x")} AND EXISTS (SELECT 1 FROM decision o
              WHERE o.subject_id = x.subject_id AND o.property = x.property AND o.id < x.id AND o.id > LEFT(x.id, 4)
                AND o.node <> x.node AND o.value = x.value AND o.reason = x.reason)
            """;

    /// <summary>A page, the latest decision first, and the cursor of the next page.</summary>
    public Task<(List<LoggedDecision> Items, Guid? Next)> PageAsync(Viewer viewer, Guid? before, int limit, CancellationToken cancel) =>
        ReadAsync(viewer, "TRUE", before, limit, cancel);

    /// <summary>Those of these decisions that the log shows.</summary>
    public async Task<List<LoggedDecision>> FindAsync(Viewer viewer, List<Guid> ids, CancellationToken cancel) =>
        ids.Count == 0
            ? []
            : (await ReadAsync(viewer, $"x.id IN ({string.Join(',', ids.Select(id => $"0x{id:N}"))})", null, ids.Count, cancel)).Items;

    /// <summary>The entries of one author and of the tokens that they made, from one id to another, oldest first; null if there are more
    /// than so many.</summary>
    public async Task<List<LoggedDecision>?> OfAsync(Viewer viewer, Guid author, Guid first, Guid last, int most, CancellationToken cancel)
    {
        var (all, which) = (new List<LoggedDecision>(), $"x.id BETWEEN 0x{first:N} AND 0x{last:N} AND {ActReader.IsBy("x", author)}");
        Guid? before = null;
        do
        {
            (var page, before) = await ReadAsync(viewer, which, before, ReadAtOnce, cancel);
            all.AddRange(page);
        } while (before is not null && all.Count <= most);
        all.Reverse();
        return all.Count > most ? null : all;
    }

    /// <param name="which">An SQL condition for the decisions <c>x</c>.</param>
    private async Task<(List<LoggedDecision> Items, Guid? Next)> ReadAsync(
        Viewer viewer,
        string which,
        Guid? before,
        int limit,
        CancellationToken cancel
    )
    {
        var sql = $"""
            SELECT e.id, {ErasedContent.ValueOf(CoreTables.Decision, "value", "e.id")} AS value,
              {ErasedContent.ValueOf(CoreTables.Topic, "title", "t.id")} AS topic,
              {ErasedContent.ValueOf(CoreTables.File, "name", "f.id")} AS file,
              {NameQueries.Shown("maker")} AS maker, {ActReader.IsOfBoard("e")} AS of_board,
              {NameQueries.Shown("s")} AS account, ch.slug, ch.title AS channel,
              {Folding.Decision("e.subject_id", DecisionProperty.Title)} AS title,
              {Folding.Decision("e.subject_id", GroupProperty.Name)} AS group_name, COALESCE(p.id, r.post_id) AS post
            FROM (
              SELECT x.id, x.subject_id FROM decision x
              WHERE x.id < @before AND {which} AND {IsListed} AND {IsOpen(await access.SqlAsync(viewer, cancel))}
                AND NOT ({IsRepeatedHold})
              ORDER BY x.id DESC LIMIT {limit + 1}
            ) e
              LEFT JOIN topic t ON t.id = e.subject_id
              LEFT JOIN account s ON s.id = e.subject_id
              LEFT JOIN account maker ON maker.id = {ActReader.MakerOf("e")}
              LEFT JOIN channel ch ON ch.id = e.subject_id
              LEFT JOIN post p ON p.id = e.subject_id
              LEFT JOIN report r ON r.id = e.subject_id
              LEFT JOIN file f ON f.id = e.subject_id
            ORDER BY e.id DESC
            """;
        var values = new { before = Ids.Bytes(before ?? Guid.AllBitsSet), me = Ids.Bytes(viewer.Account ?? Guid.Empty) };
        var rows = await database.ReadAsync(
            c => c.QueryOnce<dynamic>(sql, values).Select(r => (Id: Ids.Of((byte[])r.id), Row: r)).ToList(),
            cancel
        );
        var found = await database.ReadAsync(c => decisions.Find(c, rows.ConvertAll(r => r.Id)), cancel);
        // not on the database thread, which does not have the language of the request
        return (
            [
                .. rows.Take(limit)
                    .Where(r => found.ContainsKey(r.Id))
                    .Select(r =>
                        ((LoggedDecision)Logged(found[r.Id] with { Value = (string)r.Row.value }, r.Row)) with
                        {
                            Maker = (string?)r.Row.maker,
                            IsOfBoard = (long)r.Row.of_board != 0,
                        }
                    ),
            ],
            rows.Count > limit ? rows[limit - 1].Id : null
        );
    }

    private static LoggedDecision Logged(Decision decision, dynamic row)
    {
        if (decision.Property == DecisionProperty.Word)
            return new(decision, T["TheWordList"], "/moderation/words");
        if (decision.Property.StartsWith("board-", StringComparison.Ordinal))
            return new(decision, T["TheBoard"], "/settings");
        if ((string?)row.group_name is { } group)
            return new(decision, group, $"/g/{decision.Subject}", IsUserText: true);
        // A change of the title shows the original one, because the new one follows.
        var title = decision.Property == DecisionProperty.Title ? null : (string?)row.title;
        return ((string?)row.topic, (string?)row.account, (string?)row.channel, (byte[]?)row.post, (string?)row.file) switch
        {
            ({ } topic, _, _, _, _) => new(decision, title ?? topic, $"/t/{decision.Subject}", IsUserText: true),
            (_, { } account, _, _, _) => new(decision, account, $"/u/{decision.Subject}", IsUserText: true),
            (_, _, { } channel, _, _) => new(decision, title ?? channel, $"/c/{(string)row.slug}", IsUserText: true),
            (_, _, _, { } post, _) => new(decision, T["APost"], $"/p/{Ids.Of(post)}"),
            (_, _, _, _, { } file) => new(decision, file, $"/f/{decision.Subject}", IsUserText: true),
            _ => new(decision, T["UnknownItem"], null),
        };
    }

    /// <summary>If the decision <c>x</c> is about a post, a report or a file, the reader can open one of its places. It is also private
    /// that the owner deletes or restores a file from a conversation, or one that is not sent yet.</summary>
    private static string IsOpen(TopicSql topics)
    {
        const string Post = "COALESCE((SELECT r.post_id FROM report r WHERE r.id = x.subject_id), x.subject_id)";
        var ofFile = $"""
            SELECT MAX({MayRead("u.topic_id")})
              AND NOT MAX(x.property = '{DecisionProperty.Hidden}' AND o.author_id = x.author_id AND {Conversations.Is("u.topic_id")})
            FROM file o JOIN file_use u ON u.file_id = o.id AND u.author_id = o.author_id
            WHERE o.id = x.subject_id AND u.topic_id <> 0x{Guid.Empty:N}
            """;
        var ofUnsent = $"""
            SELECT FALSE FROM file o JOIN file_use u ON u.file_id = o.id WHERE o.id = x.subject_id AND o.author_id = x.author_id
              AND x.property = '{DecisionProperty.Hidden}' AND x.author_id <> @me LIMIT 1
            """;
        var wasModerated = ReportedConversations.WasModerated("x", "p");
        var ofPost = $"SELECT {MayRead("p.topic_id")} OR {wasModerated} FROM post p WHERE p.id = {Post}";
        return $"COALESCE(({ofPost}), ({ofFile}), ({ofUnsent}), TRUE)";

        // Moderators read all channels, and a place can be a gallery.
        string MayRead(string place) => $"IF({Conversations.Is(place)}, {topics.Is(Visibility.Shown, place)}, TRUE)";
    }
}
