using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>
/// A report adds <see cref="Conversations.Moderators"/> to the participants of a conversation. They count only while one of its reports
/// is open, unless they were there before the first report: then it is addressed to them. Columns and aliases must be constants.
/// </summary>
internal static class ReportedConversations
{
    private static readonly string Moderators = $"X'{Conversations.Moderators:N}'";

    /// <summary>An SQL condition: the row of <c>participant</c> with this alias counts.</summary>
    public static string Counts(string row) => $"({row}.account_id <> {Moderators} OR NOT {HasEnded($"{row}.topic_id")})";

    /// <summary>An SQL condition for a decision on a message or its report: it stays in the log when the reports are closed. Either this
    /// message was reported, or another one was, and let the decision's author in.</summary>
    public static string WasModerated(string decision, string post) =>
        HasReport(
            $"{post}.topic_id",
            $"(told.id = {post}.id OR NOT EXISTS (SELECT 1 FROM participant own "
                + $"WHERE own.topic_id = {post}.topic_id AND own.account_id = {decision}.author_id))"
        );

    /// <summary>The conversations whose readers these new rows can change.</summary>
    public static async Task<List<Guid>> ChangedByAsync(BoardDatabase database, IEnumerable<RowChange> changes, CancellationToken cancel) =>
        changes.Select(ReportOf).OfType<Guid>().ToList() is [_, ..] reports
            ? await database.ReadAsync(c => TopicsOf(c, $"r.id IN ({ListOf(reports)})"), cancel)
            : [];

    /// <summary>The conversations with a report by one of these accounts, or about one of their posts.</summary>
    public static List<Guid> DependingOn(DbConnection connection, IReadOnlyCollection<Guid> accounts) =>
        TopicsOf(connection, $"(r.author_id IN ({ListOf(accounts)}) OR told.author_id IN ({ListOf(accounts)}))");

    /// <summary>For a conversation with the moderators among its participants: whether they read it now, and the decisions that have
    /// closed its reports. There are none if it is addressed to them.</summary>
    public static (bool IsRead, List<Guid> Closings) Read(DbConnection connection, Guid conversation)
    {
        var topic = $"0x{conversation:N}";
        var closings = $"""
            SELECT d.id FROM post told JOIN report r ON r.post_id = told.id JOIN decision d ON d.subject_id = r.id
            WHERE told.topic_id = {topic} AND d.property = '{DecisionProperty.Handled}' AND d.value <> '' AND {ValidId.Is("d.id")}
              AND {HasReport(topic, IsBeforeModerators)}
            """;
        return (connection.QueryOnce<long>($"SELECT {HasEnded(topic)}") is [0], connection.QueryOnce<byte[]>(closings).ConvertAll(Ids.Of));
    }

    /// <summary>Those of these decisions that have closed a report for good. Opening it again would show the moderators what the
    /// participants have written since, and only a participant can agree to that.</summary>
    public static HashSet<Guid> FinalAmong(DbConnection connection, IEnumerable<Decision> decisions)
    {
        if (
            decisions.Where(d => d is { Property: DecisionProperty.Handled, Value.Length: > 0 }).Select(d => d.Id).ToList()
            is not [_, ..] ids
        )
            return [];
        var sql = $"""
            SELECT x.id FROM decision x JOIN report closed ON closed.id = x.subject_id JOIN post p ON p.id = closed.post_id
            WHERE x.id IN ({ListOf(ids)}) AND {Conversations.Is("p.topic_id")} AND {HasEnded("p.topic_id")} AND (
              EXISTS (SELECT 1 FROM decision t WHERE t.subject_id = p.topic_id AND {RowOrder.IsAfter("t.id", "x.id")})
              OR EXISTS (SELECT 1 FROM post n LEFT JOIN post_revision e ON e.post_id = n.id AND e.kind = '{RevisionKind.Edit}'
                WHERE n.topic_id = p.topic_id AND ({RowOrder.IsAfter("n.id", "x.id")} OR {RowOrder.IsAfter("e.id", "x.id")})))
            """;
        return [.. connection.QueryOnce<byte[]>(sql).Select(Ids.Of)];
    }

    private static string IsBeforeModerators =>
        "NOT EXISTS (SELECT 1 FROM participant asked WHERE asked.topic_id = told.topic_id "
        + $"AND asked.account_id = {Moderators} AND {RowOrder.IsAfter("r.id", "asked.id")})";

    private static string HasEnded(string topic) =>
        $"({HasReport(topic, IsBeforeModerators)} AND NOT {HasReport(topic, OpenReports.Condition)})";

    /// <param name="which">A condition for the report <c>r</c> about the post <c>told</c>.</param>
    private static string HasReport(string topic, string which) =>
        $"((SELECT 1 FROM post told JOIN report r ON r.post_id = told.id WHERE told.topic_id = {topic} AND {which} LIMIT 1) IS NOT NULL)";

    private static List<Guid> TopicsOf(DbConnection connection, string which) =>
        connection
            .QueryOnce<byte[]>(
                "SELECT DISTINCT told.topic_id FROM report r JOIN post told ON told.id = r.post_id "
                    + $"WHERE {which} AND {Conversations.Is("told.topic_id")}"
            )
            .ConvertAll(Ids.Of);

    private static Guid? ReportOf(RowChange change)
    {
        if (change.Table == CoreTables.Report)
            return change.Id;
        return change.Table == CoreTables.Decision && change.TextIn("property") == DecisionProperty.Handled
            ? change.IdIn("subject_id")
            : null;
    }

    private static string ListOf(IEnumerable<Guid> ids) => string.Join(',', ids.Select(id => $"0x{id:N}"));
}
