namespace Connect.BoardWeb.Tests.Histories.Model;

/// <summary>Finds rows. Ids are hexadecimal texts, and all lists are in their order.</summary>
internal sealed class StoredRows(IEnumerable<Row> rows)
{
    /// <summary>Higher than all ids.</summary>
    public const string Now = "z";

    private readonly Dictionary<(string Table, string Column), ILookup<string, Row>> _indexes = [];
    private ILookup<string, Row>? _tables;

    public IReadOnlyList<Row> All { get; } = [.. rows.OrderBy(row => row["id"], StringComparer.Ordinal)];

    public static bool IsBefore(string id, string other) => string.CompareOrdinal(id, other) < 0;

    /// <summary>A merge or a move has written this decision, and no moderator has chosen it.</summary>
    public static bool IsDerived(Row decision) => decision["id"].EndsWith("c077ecff", StringComparison.Ordinal);

    public static bool IsOfCoauthor(Row edit) => edit["id"].EndsWith("c077ec40", StringComparison.Ordinal);

    public IEnumerable<Row> Of(string table) => (_tables ??= All.ToLookup(row => row.Table))[table];

    public IEnumerable<Row> With(string table, string column, string value)
    {
        if (!_indexes.TryGetValue((table, column), out var index))
            _indexes[(table, column)] = index = Of(table).ToLookup(row => row[column]);
        return index[value];
    }

    public Row? Find(string table, string id) => With(table, "id", id).FirstOrDefault();

    public IEnumerable<Row> Decisions(string subject, string property) =>
        With("decision", "subject_id", subject).Where(decision => decision["property"] == property);

    /// <summary>The latest value up to an id; empty if there is none.</summary>
    public string Decided(string subject, string property, string at = Now) =>
        Decisions(subject, property).LastOrDefault(decision => !IsBefore(at, decision["id"]))?["value"] ?? "";

    public IEnumerable<Row> Revisions(Row post) => With("post_revision", "post_id", post["id"]);

    /// <summary>A version of a post and the edits that differ from it only by ticks.</summary>
    public List<Row> WithSameWords(Row version) =>
        version.Table == "post_revision" && Unticked(version).Contains("[ ]", StringComparison.Ordinal)
            ? [.. With("post_revision", "post_id", version["post_id"]).Where(edit => Unticked(edit) == Unticked(version))]
            : [version];

    /// <summary>Of the topics or posts of a repeated request, the earliest counts.</summary>
    public Row Original(Row row) => row["request_key"] is [_, ..] key ? With(row.Table, "request_key", key).First() : row;

    /// <summary>The revision because of which a post is deleted or erased; null if it is not.</summary>
    public Row? Deletion(Row post) =>
        Revisions(post).FirstOrDefault(revision => revision["kind"] == "erase")
        ?? Revisions(post).Where(revision => revision["kind"] is "delete" or "restore").TakeLast(1).SingleOrDefault(IsDelete);

    /// <summary>A moderator has removed everything that its author wrote until the ban was changed.</summary>
    public bool IsRemoved(Row row) =>
        Decisions(row["author_id"], "all-removed").LastOrDefault() is { } removal
        && IsBefore(row["id"], removal["value"])
        && !Decisions(row["author_id"], "banned").Any(ban => IsBefore(removal["id"], ban["id"]) && IsBefore(ban["id"], row["id"]));

    /// <summary>The moderators were in the conversation before its first report, or one of its reports is open.</summary>
    public bool IsForModerators(string conversation)
    {
        var rows = With("participant", "topic_id", conversation).Where(row => row["account_id"] == Sight.Moderators).ToList();
        var reports = With("post", "topic_id", conversation).SelectMany(post => With("report", "post_id", post["id"])).ToList();
        return rows is [var first, ..]
            && rows[^1]["present"] == "1"
            && (reports.TrueForAll(report => IsBefore(first["id"], report["id"])) || reports.Exists(IsOpen));

        bool IsOpen(Row report) =>
            Decided(report["id"], "handled") == "" && !IsRemoved(report) && !IsRemoved(Find("post", report["post_id"])!);
    }

    /// <summary>The post was reported, or a report has let somebody into its conversation who has decided about it.</summary>
    public bool WasModerated(Row post)
    {
        var people = With("participant", "topic_id", post["topic_id"]).Select(row => row["account_id"]).ToList();
        var isByOther = people.Count > 0 && With("decision", "subject_id", post["id"]).Any(d => !people.Contains(d["author_id"]));
        return (isByOther ? With("post", "topic_id", post["topic_id"]) : [post]).Any(told => With("report", "post_id", told["id"]).Any());
    }

    /// <summary>The decision with which the present sharing of a post or of one of its copies began; null if it is not shared.</summary>
    public Row? Sharing(Row post)
    {
        var copies = Reachable([post["id"]], id =>
            With("post_revision", "post_id", id).Where(r => r["kind"] is "move" or "delete").Select(r => r["body"])
        );
        return
            With("decision", "property", "post-shared").LastOrDefault(d => copies.Contains(d["subject_id"])) is { } last
            && last["value"] != ""
            ? last
            : null;
    }

    /// <summary>A move has made this post from another one.</summary>
    public bool IsCopy(Row post) => Revisions(post).Any(revision => revision["kind"] == "move");

    /// <summary>The ids that can be reached from these, each once.</summary>
    public static HashSet<string> Reachable(IEnumerable<string> start, Func<string, IEnumerable<string>> next)
    {
        var (found, open) = (new HashSet<string>(), new Queue<string>(start));
        while (open.TryDequeue(out var id))
            foreach (var further in found.Add(id) ? next(id) : [])
                open.Enqueue(further);
        return found;
    }

    public static string Unticked(Row version) => version["body"].Replace("[x]", "[ ]", StringComparison.Ordinal);

    private static bool IsDelete(Row revision) => revision["kind"] == "delete";
}
