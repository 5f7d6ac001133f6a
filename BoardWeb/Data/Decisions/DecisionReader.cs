using System.Data.Common;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>An entry of the moderation log.</summary>
/// <param name="About">A description of the subject: a title, a name or "a post".</param>
/// <param name="Address">The page of the subject; null if it has not arrived on this node.</param>
/// <param name="IsUserText">True if a user wrote <paramref name="About"/>, so that it can be in any language.</param>
public sealed record LoggedDecision(Decision Decision, string About, string? Address, bool IsUserText = false);

/// <summary>Reads decisions.</summary>
public sealed class DecisionReader(BoardDatabase database, ChangeFeed feed, Uuid7 ids)
{
    public const int PageSize = 50;

    /// <summary>The reason for erasing a file that has left its last place. The log does not list these decisions, which can be
    /// thousands.</summary>
    public const string UnusedFile = "no longer used";

    /// <summary>An SQL condition: the <c>decision</c> is part of such an erasure. Moderators can also type the reason.</summary>
    private const string IsAboutUnusedFile = $"""
        (reason = '{UnusedFile}' AND EXISTS (SELECT 1 FROM decision u WHERE u.subject_id = decision.subject_id
          AND u.property = '{Erasure.Property}' AND u.value = '{Erasure.File}' AND u.reason = '{UnusedFile}'))
        """;

    private static readonly string Columns = $"""
        SELECT d.id, d.subject_id, d.property, d.value, d.author_id, d.reason,
          {NameQueries.Shown("a")} AS name
        FROM decision d LEFT JOIN account a ON a.id = d.author_id
        """;

    private static readonly string IsLatest = Folding.IsLatest("decision", "d", "subject_id", "property");

    /// <summary>An SQL condition: the author of the <c>decision</c> deleted or restored an own file from a conversation.</summary>
    private static readonly string IsAboutOwnPrivateFile = $"""
        (property = '{DecisionProperty.Hidden}' AND EXISTS (
          SELECT 1 FROM file o JOIN file_use u ON u.file_id = o.id AND u.author_id = o.author_id
          WHERE o.id = decision.subject_id AND o.author_id = decision.author_id AND {Conversations.Is("u.topic_id")}))
        """;

    /// <summary>An SQL condition: the decision <c>d</c> made a new person a reader until a moderator approves them.</summary>
    public static readonly string IsReaderByChoice =
        $"d.property = '{DecisionProperty.Role}' AND d.value = '{Roles.Reader}' AND d.author_id = d.subject_id AND {IsLatest} "
        + "AND NOT EXISTS (SELECT 1 FROM decision n WHERE n.subject_id = d.subject_id "
        + $"AND n.property = '{DecisionProperty.Refused}' AND n.id > d.id AND {ValidId.Is("n.id")})";

    /// <summary>The latest decisions on each of these subjects. Subjects without decisions are left out.</summary>
    public IReadOnlyDictionary<Guid, SubjectState> Of(DbConnection connection, IReadOnlyCollection<Guid> subjects)
    {
        if (subjects.Count == 0)
            return new Dictionary<Guid, SubjectState>();
        var found = connection
            .Query($"{Columns} WHERE d.subject_id IN @subjects AND {IsLatest}", new { subjects = subjects.Select(Ids.Bytes) })
            .Select(View)
            .ToList();
        // New ids must be higher than all ids that this node has read. Otherwise an older decision would win.
        if (found.Count > 0)
            ids.Observe(found.Max(d => d.Id));
        return found.GroupBy(d => d.Subject).ToDictionary(g => g.Key, g => new SubjectState(g));
    }

    public SubjectState Of(DbConnection connection, Guid subject) =>
        Of(connection, [subject]).GetValueOrDefault(subject, SubjectState.Empty);

    /// <summary>All decisions on these properties of these subjects, oldest first.</summary>
    public List<Decision> History(DbConnection connection, IEnumerable<Guid> subjects, params string[] properties)
    {
        var found = connection
            .Query(
                $"{Columns} WHERE d.subject_id IN @subjects AND d.property IN @properties AND {ValidId.Is("d.id")} ORDER BY d.id",
                new { subjects = subjects.Select(Ids.Bytes), properties }
            )
            .Select(View)
            .ToList();
        if (found.Count > 0)
            ids.Observe(found[^1].Id);
        return found;
    }

    public Task<List<Decision>> HistoryAsync(Guid subject, string property, CancellationToken cancel) =>
        database.ReadAsync(c => History(c, [subject], property), cancel);

    /// <summary>The decisions with these ids that exist on this node.</summary>
    public Dictionary<Guid, Decision> Find(DbConnection connection, IReadOnlyCollection<Guid> wanted) =>
        wanted.Count == 0
            ? []
            : connection
                .Query($"{Columns} WHERE d.id IN @ids", new { ids = wanted.Select(Ids.Bytes) })
                .Select(View)
                .ToDictionary(d => d.Id);

    public Task<SubjectState> OfAsync(Guid subject, CancellationToken cancel) => database.ReadAsync(c => Of(c, subject), cancel);

    /// <summary>The latest decisions on one property whose values start with <paramref name="beginning"/>, for all subjects.</summary>
    /// <param name="beginning">A constant without SQL wildcards.</param>
    public List<Decision> Latest(DbConnection connection, string property, string beginning, int limit)
    {
        var found = connection
            .Query(
                $"{Columns} WHERE d.property = @property AND d.value LIKE @values AND {IsLatest} ORDER BY d.id LIMIT {limit}",
                new { property, values = beginning + "%" }
            )
            .Select(View)
            .ToList();
        if (found.Count > 0)
            ids.Observe(found.Max(d => d.Id));
        return found;
    }

    /// <summary>The decisions of new people to only read until a moderator approves them, oldest first.</summary>
    /// <param name="among">An SQL condition on <c>d.subject_id</c> that is true for all of them.</param>
    public List<Decision> ReadersByChoice(DbConnection connection, string among, int limit) =>
        connection
            .QueryOnce<dynamic>($"{Columns} WHERE {among} AND {IsReaderByChoice} ORDER BY d.id LIMIT {limit}")
            .ConvertAll<Decision>(View);

    /// <summary>All decisions, latest first. <paramref name="before"/> is the id of the last one on the previous page.</summary>
    public async Task<List<LoggedDecision>> LogAsync(Guid? before, int limit, CancellationToken cancel)
    {
        var rows = await database.ReadAsync(
            c =>
                c.Query(
                        $"""
                        SELECT d.id, d.subject_id, d.property, d.value, d.author_id, d.reason,
                          {NameQueries.Shown("a")} AS name,
                          t.title AS topic, {NameQueries.Shown("s")} AS account, ch.slug, ch.title AS channel,
                          (SELECT e.value FROM decision e WHERE e.subject_id = d.subject_id AND e.property = '{DecisionProperty.Title}'
                            AND {ValidId.Is("e.id")} ORDER BY e.id DESC LIMIT 1) AS title,
                          (SELECT e.value FROM decision e WHERE e.subject_id = d.subject_id AND e.property = '{GroupProperty.Name}'
                            AND {ValidId.Is("e.id")} ORDER BY e.id DESC LIMIT 1) AS group_name,
                          COALESCE(p.id, r.post_id) AS post, f.name AS file
                        FROM (
                          SELECT * FROM decision
                          WHERE {ValidId.Is("id")} AND NOT {Conversations.Is("decision.subject_id")} {(
                            before is null ? "" : "AND id < @before"
                        )}
                            AND NOT (property = '{DecisionProperty.Version}' AND {Conversations.Contain("decision.subject_id")})
                            AND (reason <> '{DecisionProperty.AccountClosed}' OR {NameQueries.IsOpen("decision.author_id")})
                            AND NOT {IsAboutUnusedFile}
                            {(feed.Has(CoreTables.FileUse) ? $"AND NOT {IsAboutOwnPrivateFile}" : "")}
                          ORDER BY id DESC LIMIT {limit}
                        ) d
                          LEFT JOIN account a ON a.id = d.author_id
                          LEFT JOIN topic t ON t.id = d.subject_id AND t.channel_id <> @conversations
                          LEFT JOIN account s ON s.id = d.subject_id
                          LEFT JOIN channel ch ON ch.id = d.subject_id
                          LEFT JOIN post p ON p.id = d.subject_id
                          LEFT JOIN report r ON r.id = d.subject_id
                          LEFT JOIN file f ON f.id = d.subject_id
                        ORDER BY d.id DESC
                        """,
                        new { before = before is { } b ? Ids.Bytes(b) : null, conversations = Ids.Bytes(Conversations.Channel) }
                    )
                    .ToList(),
            cancel
        );
        // not on the database thread, which does not have the language of the request
        return [.. rows.Select(r => (LoggedDecision)Logged(r))];
    }

    private static LoggedDecision Logged(dynamic row)
    {
        Decision decision = View(row);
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

    private static Decision View(dynamic row)
    {
        var by = Ids.Of((byte[])row.author_id);
        return new(
            Ids.Of((byte[])row.id),
            Ids.Of((byte[])row.subject_id),
            (string)row.property,
            (string)row.value,
            by,
            AccountName.DisplayName((string?)row.name, by),
            (string)row.reason
        );
    }
}
