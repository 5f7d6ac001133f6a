using Connect.Importers.Dumps;

namespace Connect.Importers.Forums.Discourse;

/// <summary>The settings of a Discourse site, and its tables, of which each version and each plugin has other ones.</summary>
internal sealed class DiscourseSite
{
    /// <summary>Without these columns, hidden content would look public.</summary>
    private static readonly (string Table, string[] Columns)[] Required =
    [
        ("categories", ["read_restricted"]),
        ("topics", ["archetype", "visible", "deleted_at"]),
        ("posts", ["raw", "post_type", "hidden", "user_deleted", "deleted_at"]),
    ];

    private readonly Dump _dump;
    private readonly Dictionary<string, string> _settings = [];
    private readonly HashSet<string> _filled;

    public DiscourseSite(Dump dump)
    {
        _dump = dump;
        var tables = DiscourseForum.Layout.Needed.Concat(DiscourseForum.Layout.Optional);
        _filled = [.. tables.Where(table => dump.Has(table) && dump.Value($"SELECT 1 FROM \"{table}\" LIMIT 1") is not null)];
        foreach (var (table, columns) in Required)
        {
            if (Has(table) && columns.FirstOrDefault(column => !dump.Has(table, column)) is { } missing)
                throw new DumpException($"The Discourse backup has no column {table}.{missing}. Update Discourse, and make a new backup.");
        }

        foreach (var row in Rows("site_settings"))
            _settings[row.Key("name")] = row.Key("value");
    }

    public bool NeedsSignIn => IsOn("login_required");

    /// <summary>One other site signed all people in, and every other way was off.</summary>
    public bool HasSingleSignOn => IsOn("enable_discourse_connect") || IsOn("enable_sso");

    /// <summary>Without passwords, another site chose the people. Some settings had other names in early versions.</summary>
    public OldSignUp SignUp
    {
        get
        {
            if (IsOn("invite_only") || IsOff("allow_new_registrations") || IsSet("invite_code"))
                return OldSignUp.Invitation;
            var hasOtherSite = HasSingleSignOn || IsOff("enable_local_logins");
            var hasDomains = IsSet("allowed_email_domains") || IsSet("email_domains_whitelist");
            return IsOn("must_approve_users") || hasOtherSite || hasDomains ? OldSignUp.Approval : OldSignUp.Everybody;

            bool IsSet(string name) => Setting(name) is { Length: > 0 };
        }
    }

    /// <summary>Null if it has its default value, which is not in the dump.</summary>
    public string? Setting(string name) => _settings.GetValueOrDefault(name);

    public bool IsOn(string name) => IsTrue(Setting(name));

    public bool IsOff(string name) => Setting(name) is "f" or "false";

    public static bool IsTrue(string? value) => value is "t" or "true" or "1";

    public string? Metadata(string name) =>
        Rows("backup_metadata").Where(row => row.Key("name") == name).Select(row => row.Text("value")).FirstOrDefault();

    /// <summary>Whether the table has rows.</summary>
    public bool Has(string table) => _filled.Contains(table);

    /// <summary>Whether this version has the table, also without rows.</summary>
    public bool Defines(string table) => _dump.Has(table);

    public IEnumerable<DumpRow> Rows(string table) => Query(table, $"SELECT * FROM \"{table}\"");

    /// <summary>The rows of a query, or none if its table has no rows.</summary>
    public IEnumerable<DumpRow> Query(string table, string sql, params object?[] values) => Has(table) ? _dump.Query(sql, values) : [];

    /// <summary>Prepares the search for rows by a column.</summary>
    public Func<string, IEnumerable<DumpRow>> By(string table, string column, string? order = null)
    {
        if (!Has(table) || !_dump.Has(table, column))
            return _ => [];
        string[] columns = order is null ? [column] : [column, order];
        _dump.Index(table, columns);
        var sql = $"SELECT * FROM \"{table}\" WHERE {column} = $1 ORDER BY {order ?? column}";
        return key => _dump.Query(sql, key);
    }

    public long Count(string table, string condition = "1") =>
        Query(table, $"SELECT count(*) AS n FROM \"{table}\" WHERE {condition}").Sum(row => row.Number("n"));
}
