using System.Data.Common;
using System.Net;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Stage;
using Connect.LoadTests.Performance.Pages;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;
using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.Options;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages.Growth;

/// <summary>Each but the guest is the person of <see cref="BoardRows"/> with this number.</summary>
internal enum Visitor
{
    Guest = -1,
    Administrator = BoardRows.Administrator,
    Member = BoardRows.Member,
    ChannelModerator = BoardRows.ChannelModerator,
}

/// <summary>A generated board on a server of its own. Nothing runs in the background, so the server counts only requests.</summary>
internal sealed partial class LopsidedBoard(BoardSize size) : IAsyncDisposable
{
    private readonly Dictionary<(Visitor, bool IsApi), HttpClient> _clients = [];
    private readonly DateTimeOffset _end = DateTimeOffset.UtcNow.AddMinutes(-5);
    private MeteredBoard? _board;
    private Database? _server;
    private Dictionary<string, string> _values = [];
    private List<Guid> _people = [];
    private Guid _elsewhere;
    private int _requests;

    private BoardNode Node => _board!.Node;

    public async Task StartAsync()
    {
        _board = await MeteredBoard.StartAsync(FillAsync);
        foreach (var visitor in Enum.GetValues<Visitor>())
        {
            var (pages, api) = (ClientOf(visitor, isApi: false), ClientOf(visitor, isApi: true));
            if (visitor == Visitor.Guest)
                continue;
            await _board.TickAsync();
            using var browser = new PlainBrowser(Node.Url);
            await browser.SignInAsync($"person{(int)visitor}", PlainBrowser.Password);
            Assert.NotNull(browser.Cookie("connect"));
            pages.DefaultRequestHeaders.Add("Cookie", $"connect={browser.Cookie("connect")}");
            var account = await Node.Service<AccountReader>().FindAsync(_people[(int)visitor], CancellationToken.None);
            api.DefaultRequestHeaders.Authorization = new("Bearer", await Node.OwnTokenAsync(account!, unlimited: true));
        }

        HttpClient ClientOf(Visitor visitor, bool isApi) => _clients[(visitor, isApi)] = Node.Client();
    }

    /// <summary>False if a value of the route names something that this board does not have, like a drawing.</summary>
    public bool Has(string route) => Value().Matches(route).All(value => _values.ContainsKey(value.Value));

    /// <summary>Somebody posts in another topic, and then the visitor requests the route. Only that request counts.</summary>
    public async Task<(HttpStatusCode Status, long Rows)> MeasureAsync(string route, Visitor visitor)
    {
        await _board!.TickAsync();
        await Node.Service<WriteBatcher>()
            .WriteAsync(new(next => [new NewRow(next(), CoreTables.Post, [_elsewhere, _people[^1], null, "A reply", null])]));
        await Node.Service<SearchIndexer>().CatchUpAsync(CancellationToken.None);
        // A new address, so that no cached page answers.
        var address = $"{Value().Replace(route, value => _values[value.Value])}{(route.Contains('?') ? '&' : '?')}n={++_requests}";
        var http = _clients[(visitor, route.StartsWith("/api/", StringComparison.Ordinal))];
        var before = await SqlAsync(ServerRows.Read);
        using var answer = await http.GetAsync(address, HttpCompletionOption.ResponseHeadersRead);
        if (answer.Content.Headers.ContentType?.MediaType != "text/event-stream")
            await answer.Content.LoadIntoBufferAsync();
        return (answer.StatusCode, await SqlAsync(ServerRows.Read) - before);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients.Values)
            client.Dispose();
        _server?.Dispose();
        if (_board is not null)
            await _board.DisposeAsync();
    }

    [GeneratedRegex(@"\$[a-z]+")]
    private static partial Regex Value();

    private static List<Guid> IdsOf(DbConnection server, string sql) => [.. server.Query<byte[]>(sql).Select(id => Ids.Of(id))];

    private Task<T> SqlAsync<T>(Func<DbConnection, T> work) => _server!.RunAsync(work, Wait.Deadline);

    private async Task FillAsync(Server server)
    {
        var seconds = (int)Wait.Deadline.TotalSeconds;
        _server = new(new("127.0.0.1", server.Port), new("tester", "Aa1_tester"), "connect", tls: false, 1, seconds);
        // Statistics from a random sample of pages would let the server choose other plans in each run.
        await SqlAsync(c => c.Execute("SET sql_log_bin = 0; SET GLOBAL innodb_stats_persistent_sample_pages = 100000"));
        foreach (var sql in new BoardRows(size, _end).Statements())
            await SqlAsync(c => c.Execute(sql));
        _people = await SqlAsync(c => IdsOf(c, $"SELECT id FROM account WHERE node = {BoardRows.Origin} ORDER BY id LIMIT 100"));
        await SqlAsync(AddPasswords);
        await SqlAsync(ServerRows.Analyze);
        _values = await SqlAsync(ReadValues);
    }

    private int AddPasswords(DbConnection server)
    {
        var hasher = new PasswordHasher<string>(Options.Create(new PasswordHasherOptions { IterationCount = 1 }));
        const string Sql = "INSERT INTO login_key (id, node, account_id, password_hash) VALUES (@person, @Origin, @person, @hash)";
        var hash = hasher.HashPassword("", PlainBrowser.Password);
        return server.Execute(
            Sql,
            _people.Select(person => new
            {
                person = Ids.Bytes(person),
                BoardRows.Origin,
                hash,
            })
        );
    }

    /// <summary>The largest thing of each kind.</summary>
    private Dictionary<string, string> ReadValues(DbConnection server)
    {
        var topics = IdsOf(server, "SELECT t.id FROM topic t JOIN channel c ON c.id = t.channel_id AND c.slug = 'channel-0' ORDER BY t.id");
        // A post in a topic that somebody follows would be news for them.
        _elsewhere = topics.Except(IdsOf(server, "SELECT topic_id FROM attention UNION SELECT topic_id FROM mention")).First();
        var word = GeneratedText.WordAt(1);
        return new()
        {
            ["$slug"] = "channel-0",
            ["$topic"] = $"{topics[0]}",
            ["$post"] = One("SELECT post_id FROM reaction GROUP BY post_id ORDER BY COUNT(*) DESC"),
            ["$reply"] = One($"SELECT id FROM post WHERE topic_id = 0x{topics[0]:N} ORDER BY id DESC"),
            ["$poll"] = One("SELECT post_id FROM poll"),
            ["$event"] = One("SELECT post_id FROM topic_event"),
            ["$person"] = $"{_people[BoardRows.Heavy]}",
            ["$author"] = $"person{BoardRows.Heavy}",
            ["$group"] = One("SELECT group_id FROM group_member"),
            ["$file"] = One($"SELECT file_id FROM file_use WHERE topic_id = 0x{topics[0]:N} ORDER BY id"),
            ["$name"] = BoardRows.FileName,
            ["$tag"] = "tag0",
            ["$month"] = $"{_end.AddMonths(-2):yyyy-MM}",
            ["$common"] = GeneratedText.WordAt(0),
            ["$word"] = word,
            ["$prefix"] = word[..^1],
        };

        string One(string sql) => $"{IdsOf(server, sql + " LIMIT 1")[0]}";
    }
}
