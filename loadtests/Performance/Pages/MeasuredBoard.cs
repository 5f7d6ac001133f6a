using System.Data.Common;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;
using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.Options;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>A single node with <see cref="BoardRows"/>, and people who read it.</summary>
public sealed partial class MeasuredBoard(RingUnderTest ring, BoardSize size) : IDisposable
{
    /// <summary>The number of people with a token of the API.</summary>
    private const int Tokens = 200;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2),
        IndexTimeout = TimeSpan.FromMinutes(30);

    private readonly string _secret = Guid.NewGuid().ToString("N");
    private readonly Dictionary<Reader, Browser> _readers = Enum.GetValues<Reader>()
        .ToDictionary(reader => reader, _ => new Browser(ring.Nodes[0].Settings.Web.Url, Timeout));

    /// <summary>Only the superuser may create temporary tables, and write without the binary log.</summary>
    private readonly Database _server = ring.Nodes[0].OpenAsRoot((int)Timeout.TotalSeconds);

    private double? _fillSeconds,
        _indexSeconds;
    private double _startSeconds;

    public RingMember Node => ring.Nodes[0];

    public BoardSize Size => size;

    public BoardSamples Samples { get; private set; } = null!;

    /// <summary>Where the live stream of a page continues that was loaded at the last <see cref="LoadPageAsync"/>.</summary>
    public string Seen { get; private set; } = "";

    public string IndexFile => Node.Settings.Resolve(Node.Settings.Web.SearchFile);

    /// <summary>Kills the board and inserts the rows, unless an earlier run has done so.</summary>
    public async Task FillAsync(CancellationToken cancel)
    {
        var killed = Web();
        killed.Send(KillSignal.Kill);
        await Poll.UntilAsync("the board has ended", () => Task.FromResult(!killed.IsAlive), cancel);
        var topics = await SqlAsync(c => c.ExecuteScalar<int>($"SELECT COUNT(*) FROM topic WHERE node = {BoardRows.Origin}"), cancel);
        if (topics > 0 && (topics < size.Topics || topics > size.Topics + (2 * size.Posts / size.PostsPerConversation)))
            throw new MeasurementException($"{ring.Folder} has a board of another size. Use a new folder.");
        if (topics == 0)
        {
            var began = Clock.Now;
            await SqlAsync(c => c.Execute("SET sql_log_bin = 0"), cancel);
            foreach (var sql in new BoardRows(size, DateTimeOffset.UtcNow.AddMinutes(-5)).Statements())
                await SqlAsync(c => c.Execute(sql), cancel);
            await SqlAsync(ServerRows.Analyze, cancel);
            _fillSeconds = Clock.Milliseconds(began, Clock.Now) / 1000;
        }
        await ReadSamplesAsync(cancel);
        await AddCredentialsAsync(cancel);
    }

    internal async Task ReadSamplesAsync(CancellationToken cancel) => Samples = await SqlAsync(c => BoardSamples.Read(c, size), cancel);

    /// <summary>Starts the board, again if it runs.</summary>
    /// <param name="withSearch">If false, a folder takes the place of the index, so that the board builds none.</param>
    public async Task StartAsync(bool withSearch, CancellationToken cancel)
    {
        var killed = Node.Process("web");
        killed?.Send(KillSignal.Kill);
        await Poll.UntilAsync("the board has ended", () => Task.FromResult(killed?.IsAlive != true), cancel);
        if (withSearch && Directory.Exists(IndexFile))
            Directory.Delete(IndexFile);
        if (!withSearch && !Directory.Exists(IndexFile))
        {
            Array.ForEach([IndexFile, IndexFile + "-wal", IndexFile + "-shm"], File.Delete);
            Directory.CreateDirectory(IndexFile);
        }
        await ConnectCommand.RunAsync(Timeout, cancel, "start", Node.Name, "--no-wait", "--data", ring.Folder);
        await _readers[Reader.Guest].Http.WaitForAsync("/health/ready", Timeout, cancel);
        await _readers[Reader.Guest].Http.WaitForAsync("/", Timeout, cancel);
        _startSeconds = Clock.Milliseconds(Web().StartedAt, Clock.Now) / 1000;
    }

    public async Task WaitForIndexAsync(CancellationToken cancel)
    {
        if (!await Poll.WithinAsync(IndexTimeout, TimeSpan.FromMilliseconds(500), FindsAsync, cancel))
            throw new MeasurementException($"The board in {ring.Folder} did not index its posts in {IndexTimeout.TotalMinutes:0} minutes.");
        _indexSeconds = Clock.Milliseconds(Web().StartedAt, Clock.Now) / 1000;

        async Task<bool> FindsAsync() =>
            (await _readers[Reader.Guest].TextAsync($"/search?q={BoardRows.LastWord}", cancel)).Contains(
                "<mark>",
                StringComparison.Ordinal
            );
    }

    /// <summary>Gives the first people a password. It is random, and hashed only once, so that signing in takes no time.</summary>
    public async Task<string> AddPasswordsAsync(int people, CancellationToken cancel)
    {
        var hash = new PasswordHasher<string>(Options.Create(new PasswordHasherOptions { IterationCount = 1 })).HashPassword("", _secret);
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var rows = Samples
            .People.Take(people)
            .Select(p => $"(0x{BulkRows.Id(now, 0, Random.Shared):N}, {BoardRows.Origin}, 0x{p:N}, '{hash}')");
        await BulkRows.InsertAsync(_server, "login_key (id, node, account_id, password_hash)", rows, cancel);
        return _secret;
    }

    public async Task SignInAsync(CancellationToken cancel)
    {
        foreach (var (reader, browser) in _readers.Where(r => r.Key < Reader.Guest))
            await browser.SignInAsync($"person{(int)reader}", _secret, cancel);
        _readers[Reader.Program].Http.DefaultRequestHeaders.Authorization = new("Bearer", TokenOf(0));
        _readers[Reader.StaffProgram].Http.DefaultRequestHeaders.Authorization = new("Bearer", ring.BoardToken);
    }

    /// <param name="number">0 for the member's.</param>
    public string TokenOf(int number) => $"connect_scoped_{_secret}{number}";

    public HttpClient ClientOf(Reader reader, Random random)
    {
        if (reader == Reader.AnyProgram)
            _readers[reader].Http.DefaultRequestHeaders.Authorization = new("Bearer", TokenOf(random.Next(Tokens)));
        return _readers[reader].Http;
    }

    public async Task LoadPageAsync(CancellationToken cancel) =>
        Seen = After().Match(await _readers[Reader.Member].TextAsync($"/t/{Samples.Topics[^1]}", cancel)).Groups[1].Value;

    public async Task PostAsync(Guid topic, CancellationToken cancel)
    {
        var http = _readers[Reader.StaffProgram].Http;
        using var answer = await http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = $"Reply {Guid.NewGuid()}" }, cancel);
        if (!answer.IsSuccessStatusCode)
            throw new MeasurementException($"A post was answered with {(int)answer.StatusCode}.");
    }

    /// <summary>A new account can change any name, so the board reads its lists again.</summary>
    public Task AddAccountAsync(CancellationToken cancel)
    {
        var id = BulkRows.Id(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), 0, Random.Shared);
        var row = $"(0x{id:N}, {BoardRows.Origin}, 'new{id:N}', 'new{id:N}')";
        return BulkRows.InsertAsync(_server, "account (id, node, name, name_key)", [row], cancel);
    }

    public Task<long> RowsReadAsync(CancellationToken cancel) => SqlAsync(ServerRows.Read, cancel);

    public async Task<BoardNumbers> NumbersAsync(CancellationToken cancel) =>
        new(
            size.Posts,
            size.Topics,
            _fillSeconds,
            _indexSeconds,
            File.Exists(IndexFile) ? new FileInfo(IndexFile).Length / 1_000_000 : 0,
            _startSeconds,
            ProcessUsage.KilobytesOf(Web().Pid, "status", "VmRSS") / 1000,
            await SqlAsync(c => c.ExecuteScalar<long>("SELECT @@innodb_buffer_pool_size DIV 1048576"), cancel)
        );

    public async Task<T> SqlAsync<T>(Func<DbConnection, T> work, CancellationToken cancel)
    {
        try
        {
            return await _server.RunAsync(work, Timeout, cancel);
        }
        catch (Exception e) when (e is DbException or DatabaseUnavailableException)
        {
            throw new MeasurementException($"SQL as root has failed in {ring.Folder}: {e.Message}", e);
        }
    }

    public void Dispose()
    {
        _server.Dispose();
        foreach (var reader in _readers.Values)
            reader.Dispose();
    }

    [GeneratedRegex("data-after=\"([^\"]+)\"")]
    private static partial Regex After();

    /// <summary>The first token is the member's, and the others are spread over all people.</summary>
    private async Task AddCredentialsAsync(CancellationToken cancel)
    {
        await AddPasswordsAsync((int)Reader.Guest, cancel);
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var ids = Enumerable.Range(0, Tokens).Select(i => BulkRows.Id(now, i, Random.Shared)).ToList();
        await InsertAsync("api_token (id, node, account_id, token_hash, label, unlimited)", Tokens, Token);
        await InsertAsync("api_token_grant (id, node, token_id, scopes)", Tokens, i => $"0x{ids[i]:N}, 'read'");

        string Token(int number) =>
            $"0x{Samples.People[BoardRows.Member + (number * (size.Writers / (Tokens + 1)))]:N}, "
            + $"0x{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(TokenOf(number))))}, '', 0";

        Task InsertAsync(string into, int rows, Func<int, string> values) =>
            BulkRows.InsertAsync(_server, into, ids.Take(rows).Select((id, i) => $"(0x{id:N}, {BoardRows.Origin}, {values(i)})"), cancel);
    }

    private RingProcess Web() => Node.Process("web") ?? throw new MeasurementException($"The board in {ring.Folder} is not running.");
}
