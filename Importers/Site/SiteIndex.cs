using System.Text.Json;
using Connect.Node.Moving;
using Dapper;
using Microsoft.Data.Sqlite;

namespace Connect.Importers.Site;

/// <summary>A page whose links are not resolved yet.</summary>
/// <param name="Alias">The path of a copy; null for none.</param>
/// <param name="Topic">As <see cref="SitePage.Topic"/>.</param>
internal sealed record StagedPage(string Path, string? Alias, string? Topic, string Html);

/// <summary>What an export knows of its pages and links. It is in a file, so the command needs the same memory for any board.</summary>
internal sealed class SiteIndex : IDisposable
{
    private readonly SqliteConnection _database;

    /// <param name="file">It must not exist.</param>
    public SiteIndex(string file)
    {
        _database = new(new SqliteConnectionStringBuilder { DataSource = file, Pooling = false }.ConnectionString);
        _database.Open();
        _database.Execute(
            """
            PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA locking_mode = EXCLUSIVE;
            CREATE TABLE page (id INTEGER PRIMARY KEY, path TEXT UNIQUE, alias TEXT UNIQUE, topic TEXT, post TEXT, html TEXT);
            CREATE INDEX by_topic ON page (topic);
            CREATE TABLE anchor (name TEXT, page INTEGER, PRIMARY KEY (name, page)) WITHOUT ROWID;
            CREATE TABLE redirect (path TEXT PRIMARY KEY, target TEXT);
            CREATE TABLE answer (address TEXT PRIMARY KEY, result TEXT) WITHOUT ROWID;
            CREATE TABLE earlier (path TEXT PRIMARY KEY) WITHOUT ROWID;
            """
        );
    }

    public int Topics => _database.ExecuteScalar<int>("SELECT COUNT(DISTINCT topic) FROM page");

    public IEnumerable<StagedPage> Pages =>
        _database
            .Query<(string Path, string? Alias, string? Topic, string Html)>("SELECT path, alias, topic, html FROM page", buffered: false)
            .Select(row => new StagedPage(row.Path, row.Alias, row.Topic, row.Html));

    public IEnumerable<(string Path, string Target)> Redirects =>
        _database.Query<(string, string)>("SELECT path, target FROM redirect", buffered: false);

    /// <summary>The files that an earlier export has written into the folder.</summary>
    public IEnumerable<string> Earlier => _database.Query<string>("SELECT path FROM earlier", buffered: false);

    /// <returns>False if its address is taken, or cannot be a folder.</returns>
    public bool Add(SitePage page)
    {
        if (SitePaths.OfPage(page.Address) is not { } path)
            return false;
        var row = new
        {
            path,
            alias = page.Alias is null ? null : SitePaths.OfPage(page.Alias),
            topic = page.Topic?.ToString(),
            post = page.FirstPost?.ToString(),
            html = page.Html,
        };
        if (_database.Execute("INSERT OR IGNORE INTO page VALUES (NULL, @path, @alias, @topic, @post, @html)", row) == 0)
            return false;
        var names = JsonSerializer.Serialize(SiteHtml.AnchorsIn(page.Html));
        const string Sql = "INSERT INTO anchor SELECT j.value, p.id FROM page p, json_each(@names) j WHERE p.path = @path";
        _database.Execute(Sql, new { path, names });
        return true;
    }

    public void Add(SiteRedirect redirect)
    {
        if (SitePaths.OfPage(redirect.From) is { } path)
            _database.Execute("INSERT OR IGNORE INTO redirect VALUES (@path, @target)", new { path, target = redirect.To });
    }

    public void AddEarlier(IEnumerable<string> paths) =>
        _database.Execute("INSERT OR IGNORE INTO earlier VALUES (@path)", paths.Select(path => new { path }));

    public bool IsEarlier(string path) => Exists("SELECT 1 FROM earlier WHERE path = @path", new { path });

    public bool HasPage(string path) => Exists("SELECT 1 FROM page WHERE path = @path OR alias = @path", new { path });

    public bool HasAnchor(string path, string name) =>
        Exists(
            "SELECT 1 FROM page p CROSS JOIN anchor a ON a.page = p.id AND a.name = @name WHERE p.path = @path OR p.alias = @path",
            new { path, name }
        );

    /// <summary>The path of a page with this anchor; null if there is none.</summary>
    public string? PageWith(string name) =>
        _database.ExecuteScalar<string>("SELECT p.path FROM anchor a JOIN page p ON p.id = a.page WHERE a.name = @name", new { name });

    /// <summary>The pages of a topic in their order, each with the id of its first post.</summary>
    public List<(string Path, string Post)> PagesOf(string? topic) =>
        _database.Query<(string, string)>("SELECT path, post FROM page WHERE topic = @topic ORDER BY id", new { topic }).AsList();

    public bool HasAnswer(string address) => Exists("SELECT 1 FROM answer WHERE address = @address", new { address });

    public void AddAnswer(string address, string? result) =>
        _database.Execute("INSERT OR IGNORE INTO answer VALUES (@address, @result)", new { address, result });

    /// <summary>Asks the board only once about an address.</summary>
    public async Task<string?> OnceAsync(string address, Func<Task<string?>> ask)
    {
        if (_database.Query<string?>("SELECT result FROM answer WHERE address = @address", new { address }).AsList() is [var known])
            return known;
        var result = await ask();
        AddAnswer(address, result);
        return result;
    }

    public void Dispose() => _database.Dispose();

    private bool Exists(string sql, object values) => _database.ExecuteScalar<long?>(sql, values) is not null;
}
