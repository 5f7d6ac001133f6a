using System.Data.Common;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>Reads decisions.</summary>
public sealed class DecisionReader(BoardDatabase database, LatestRows rows, Uuid7 ids)
{
    /// <summary>The reason for erasing a file that has left its last place. The log does not list these decisions, which can be
    /// thousands.</summary>
    public const string UnusedFile = Erasure.UnusedFile;

    private static readonly string IsLatest = RowOrder.Decisions.IsLatest("d");

    private static readonly string Columns =
        $"d.id, d.node, d.subject_id, d.property, d.value, d.author_id, d.reason, {NameQueries.Usual("a")} AS name";

    /// <summary>An SQL condition: the decision <c>d</c> made a new person a reader, who now waits only for a moderator.</summary>
    public static readonly string IsReaderByChoice =
        $"d.property = '{DecisionProperty.Role}' AND d.value = '{Roles.Reader}' AND d.author_id = d.subject_id AND {IsLatest} "
        + $"AND NOT EXISTS (SELECT 1 FROM decision u WHERE u.subject_id = d.subject_id AND u.property = '{AccountProperty.Unconfirmed}' "
        + $"AND u.value <> '' AND {RowOrder.Decisions.IsLatest("u")}) "
        + "AND NOT EXISTS (SELECT 1 FROM decision n WHERE n.subject_id = d.subject_id "
        + $"AND n.property = '{DecisionProperty.Refused}' AND {RowOrder.IsAfter("n.id", "d.id")} AND {ValidId.Is("n.id")})";

    /// <summary>The latest decisions on each of these subjects. Subjects without decisions are left out.</summary>
    public IReadOnlyDictionary<Guid, SubjectState> Of(DbConnection connection, IReadOnlyCollection<Guid> subjects) =>
        WithoutErased(
                connection,
                subjects.Count == 0
                    ? []
                    : Read(connection, $"d.subject_id IN @ids AND {IsLatest}", new { ids = subjects.Select(Ids.Bytes) }),
                d => d.Property is DecisionProperty.Locked or DecisionProperty.Review or Removal.Property
            )
            .GroupBy(d => d.Subject)
            .ToDictionary(g => g.Key, g => new SubjectState(g));

    public SubjectState Of(DbConnection connection, Guid subject) =>
        Of(connection, [subject]).GetValueOrDefault(subject, SubjectState.Empty);

    public Task<SubjectState> OfAsync(Guid subject, CancellationToken cancel) => database.ReadAsync(c => Of(c, subject), cancel);

    /// <summary>The latest value of one property, by subject. For many subjects it is faster than their states.</summary>
    /// <param name="which">An SQL condition for the latest decision <c>x</c>. Other subjects are left out.</param>
    public async Task<Dictionary<Guid, string>> ValuesAsync(Guid[] subjects, string property, string which, CancellationToken cancel) =>
        (await rows.ReadAsync<Valued>(RowOrder.Decisions, new { subject = subjects, property }, cancel, new(which))).ToDictionary(
            row => row.Subject,
            row => row.Value
        );

    /// <summary>The decisions on these properties of these subjects, oldest first.</summary>
    /// <param name="properties">Empty for all.</param>
    public List<Decision> History(DbConnection connection, IEnumerable<Guid> subjects, params string[] properties) =>
        Read(
            connection,
            $"d.subject_id IN @subjects {(properties.Length == 0 ? "" : "AND d.property IN @properties")} AND {ValidId.Is("d.id")}",
            new { subjects = subjects.Select(Ids.Bytes), properties },
            "FORCE INDEX (by_subject)"
        );

    public Task<List<Decision>> HistoryAsync(Guid subject, string property, CancellationToken cancel) =>
        database.ReadAsync(c => History(c, [subject], property), cancel);

    /// <summary>The decisions on these properties of all subjects, oldest first. Only for rare properties.</summary>
    public List<Decision> All(DbConnection connection, params string[] properties) =>
        Read(connection, $"d.property IN @properties AND {ValidId.Is("d.id")}", new { properties });

    /// <summary>The ids of an account's decisions from one id to another, oldest first.</summary>
    public async Task<List<Guid>> WrittenByAsync(Guid author, Guid first, Guid last, CancellationToken cancel)
    {
        var sql = $"SELECT id FROM decision WHERE id BETWEEN 0x{first:N} AND 0x{last:N} AND author_id = @me ORDER BY id";
        return (await database.ReadAsync(c => c.QueryOnce<byte[]>(sql, author), cancel)).ConvertAll(Ids.Of);
    }

    /// <summary>The decisions with these ids that exist on this node.</summary>
    public Dictionary<Guid, Decision> Find(DbConnection connection, IReadOnlyCollection<Guid> wanted) =>
        WithoutErased(connection, wanted.Count == 0 ? [] : Read(connection, "d.id IN @ids", new { ids = wanted.Select(Ids.Bytes) }), _ =>
                true
            )
            .ToDictionary(d => d.Id);

    /// <summary>The latest decisions on one property whose values start with <paramref name="beginning"/>, for all subjects.</summary>
    /// <param name="beginning">A constant without SQL wildcards.</param>
    public List<Decision> Latest(DbConnection connection, string property, string beginning, int limit) =>
        Read(
            connection,
            $"d.property = @property AND d.value LIKE @values AND {IsLatest} ORDER BY d.id LIMIT {limit}",
            new { property, values = beginning + "%" }
        );

    /// <summary>The accounts to which a decision gives one of these roles now, the oldest first.</summary>
    public List<Guid> WithRole(DbConnection connection, params string[] roles)
    {
        var found = Read(connection, $"d.property = '{DecisionProperty.Role}' AND d.value IN @roles AND {IsLatest}", new { roles });
        return [.. found.Select(d => d.Subject).Order()];
    }

    /// <summary>The accounts that have had one of these roles at any time, once for each such decision.</summary>
    public static List<Guid> EverWithRole(DbConnection connection, params string[] roles) =>
        [.. connection.Query<byte[]>(Folding.Subjects(DecisionProperty.Role, "d.value IN @roles"), new { roles }).Select(Ids.Of)];

    /// <summary>All values that the properties with this beginning have ever had.</summary>
    /// <param name="prefix">A constant without SQL wildcards.</param>
    public static List<string> EverDecided(DbConnection connection, string prefix) =>
        connection.QueryOnce<string>($"SELECT DISTINCT d.value FROM decision d WHERE d.property LIKE '{prefix}%'");

    /// <summary>The decisions of new people to only read until a moderator approves them, oldest first.</summary>
    /// <param name="among">An SQL condition on <c>d.subject_id</c> that is true for all of them.</param>
    public List<Decision> ReadersByChoice(DbConnection connection, string among, int limit) =>
        Views(connection, connection.QueryOnce<object>(Sql($"{among} AND {IsReaderByChoice} ORDER BY d.id LIMIT {limit}")));

    /// <param name="isShown">Whether pages show its reason.</param>
    private static List<Decision> WithoutErased(DbConnection connection, List<Decision> found, Func<Decision, bool> isShown) =>
        ErasedReasons.Hide(connection, CoreTables.Decision, found, d => (d.Id, isShown(d) ? d.Reason : ""), d => d with { Reason = "" });

    private static string Sql(string which, string hint = "") =>
        $"SELECT {Columns} FROM decision d {hint} LEFT JOIN account a ON a.id = d.author_id WHERE {which}";

    private List<Decision> Read(DbConnection connection, string which, object values, string hint = "") =>
        Views(connection, connection.Query(Sql(which, hint), values));

    /// <summary>Oldest first.</summary>
    private List<Decision> Views(DbConnection connection, IEnumerable<object> found)
    {
        var rows = NameQueries.Complete(connection, found, ("name", "author_id"));
        return [.. RowOrder.LatestFirst(rows.Select(View), d => d.Id).Reverse()];
    }

    private Decision View(dynamic row)
    {
        var (id, by) = (Ids.Of((byte[])row.id), Ids.Of((byte[])row.author_id));
        ids.Observe(id); // so that posts follow the decisions on their place, if clocks differ a little
        var name = AccountName.DisplayName((string?)row.name, by);
        return new(id, Ids.Of((byte[])row.subject_id), (string)row.property, (string)row.value, by, name, (string)row.reason)
        {
            IsImported = (long)row.node == ImportedRow.Origin,
        };
    }

    private sealed record Valued(Guid Subject, string Value);
}
