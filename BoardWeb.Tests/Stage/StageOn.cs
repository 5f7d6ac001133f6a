using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Xunit;

[assembly: AssemblyFixture(typeof(MariaDbStage))]
[assembly: AssemblyFixture(typeof(MySqlStage))]

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>Two boards, <see cref="A"/> and <see cref="B"/>, on one database server. Rows reach the other board at once, without
/// replication.</summary>
public abstract class StageOn(Engine engine) : IAsyncLifetime
{
    /// <summary>Generating a key for each stage would be slow.</summary>
    private static readonly RSA IssuerKey = FakeIssuer.NewKey();

    private readonly Lock _lock = new();
    private readonly Stack<IAsyncDisposable> _started = [];
    private Task<Parts>? _start;

    public Server Server => Running.Server;

    public BoardNode A => Running.A;

    public BoardNode B => Running.B;

    /// <summary>Another site with which people can sign in on both boards.</summary>
    public FakeIssuer Issuer => Running.Issuer;

    /// <summary>Another site that never responds.</summary>
    public FakeIssuer Asleep => Running.Asleep;

    public FakeFacebook Facebook => Running.Facebook;

    /// <summary>The administrator's token.</summary>
    public string Token => Running.Token;

    public string TokenFile => Path.Combine(Server.Folder, "token");

    private Parts Running => StartOnceAsync().GetAwaiter().GetResult();

    public virtual async ValueTask InitializeAsync() => await StartOnceAsync();

    private Task<Parts> StartOnceAsync()
    {
        lock (_lock)
            if (_start is null)
                using (ExecutionContext.SuppressFlow()) // the boards outlive the test that starts them
                    _start = Task.Run(StartAsync);
        return _start;
    }

    private async Task<Parts> StartAsync()
    {
        var server = Keep(await Server.StartAsync(engine));
        var (issuer, asleep) = (Keep(await FakeIssuer.StartAsync(IssuerKey)), Keep(await FakeIssuer.StartAsync(IssuerKey)));
        var facebook = Keep(await FakeFacebook.StartAsync());
        asleep.Sleeps = true;
        var token = await BoardNode.CreateRingAsync(server);
        var a = Keep(await BoardNode.StartAsync(server, "n1", s => s.Web.SignIn = SignIn(issuer, asleep, facebook)));
        var b = Keep(await BoardNode.StartAsync(server, "n2", s => s.Web.SignIn = SignIn(issuer, asleep, facebook)));
        a.Daemon.Meet((b.Settings.Name, b.Daemon.Url));
        b.Daemon.Meet((a.Settings.Name, a.Daemon.Url));
        await a.ReadyAsync();
        await b.ReadyAsync();
        return new(server, a, b, issuer, asleep, facebook, token);
    }

    private T Keep<T>(T part)
        where T : IAsyncDisposable
    {
        _started.Push(part);
        return part;
    }

    public async ValueTask DisposeAsync()
    {
        while (_started.TryPop(out var part))
            await part.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Returns the boards on this engine. Skips the test if the machine has no MySQL.</summary>
    public static StageOn Of(string engine, MariaDbStage mariaDb, MySqlStage mysql) =>
        engine == nameof(Engine.MariaDB) ? mariaDb : mysql.Started();

    private static SignInSettings[] SignIn(FakeIssuer issuer, FakeIssuer asleep, FakeFacebook facebook) =>
        [
            new()
            {
                Name = "example",
                Title = "Example",
                Authority = issuer.Url,
                ClientId = FakeIssuer.Client,
                ClientSecret = FakeIssuer.Secret,
            },
            new()
            {
                Name = "asleep",
                Title = "Sleepers",
                Authority = asleep.Url,
                ClientId = FakeIssuer.Client,
                ClientSecret = FakeIssuer.Secret,
            },
            new()
            {
                Name = "facebook",
                Title = "Facebook",
                Kind = SignInSettings.Facebook,
                Authority = facebook.Url,
                ClientId = FakeFacebook.Client,
                ClientSecret = FakeFacebook.Secret,
            },
        ];

    /// <summary>
    /// Waits until new ids of both boards have the real time again. A test that lets them see ids from the future must end with this.
    /// Otherwise rows of the next tests sort in the wrong order, and readers of new rows skip some: the two boards share an origin.
    /// </summary>
    public Task ClocksAgreeAsync() =>
        Wait.UntilAsync(
            () => Task.FromResult(new[] { A, B }.All(board => Uuid7.TimeOf(board.Service<Uuid7>().Next()) <= DateTimeOffset.UtcNow)),
            "the ids of both boards have the real time"
        );

    /// <summary>A client with the administrator's token.</summary>
    /// <inheritdoc cref="BoardNode.StepAsync"/>
    public Task StepAsync() => Task.WhenAll(A.StepAsync(), B.StepAsync());

    public HttpClient Admin(BoardNode node) => node.Client(Token);

    /// <summary>Creates a topic and returns its id.</summary>
    public async Task<Guid> TopicAsync(string title = "A topic", string body = "Its first post")
    {
        using var http = Admin(A);
        var answer = await http.PostAsJsonAsync("/api/v1/channels/general/topics", new { title, body });
        answer.EnsureSuccessStatusCode();
        return (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();
    }

    /// <summary>Creates a further administrator, and returns a token. Other tests end sessions of the first one.</summary>
    public async Task<string> AdministratorAsync(string name)
    {
        var token = await MemberAsync(name);
        var account = (await A.Service<AccountReader>().NamedAsync(name, CancellationToken.None))[0].Id;
        using var http = Admin(A);
        (await http.PutAsJsonAsync($"/api/v1/accounts/{account}/role", new { role = "administrator" })).EnsureSuccessStatusCode();
        return token;
    }

    /// <summary>Creates a member with this name if there is none, and returns a token. Somebody who signed up gets their own.</summary>
    public async Task<string> MemberAsync(string name, bool unlimited = false)
    {
        if (await A.Service<AccountReader>().NamedAsync(name, CancellationToken.None) is [{ PasswordHash: not null } person, ..])
            return await A.OwnTokenAsync(person, unlimited);
        using var http = Admin(A);
        var answer = await http.PostAsJsonAsync(
            "/api/v1/tokens",
            new
            {
                account = name,
                label = "test",
                unlimited,
            }
        );
        answer.EnsureSuccessStatusCode();
        return (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("token").GetString()!;
    }

    /// <summary>Runs a query with an account that has all privileges.</summary>
    public async Task<T> SqlAsync<T>(Func<System.Data.Common.DbConnection, T> query)
    {
        using var database = new Node.Database.Database(
            new("127.0.0.1", Server.Port),
            new("tester", "Aa1_tester"),
            "connect",
            tls: false,
            1,
            60
        );
        return await database.RunAsync(query, TimeSpan.FromSeconds(60));
    }

    private sealed record Parts(
        Server Server,
        BoardNode A,
        BoardNode B,
        FakeIssuer Issuer,
        FakeIssuer Asleep,
        FakeFacebook Facebook,
        string Token
    );
}

/// <summary>Boards for one test.</summary>
public sealed class OwnStage(Engine engine) : StageOn(engine);

/// <summary>Boards for all tests. They start at their first use, because idle boards and servers also use processor time.</summary>
public abstract class SharedStage(Engine engine) : StageOn(engine), IStartsLate
{
    public override ValueTask InitializeAsync() => ValueTask.CompletedTask;
}

public sealed class MariaDbStage() : SharedStage(Engine.MariaDB);

public sealed class MySqlStage() : SharedStage(Engine.MySQL)
{
    /// <summary>Returns this stage. Skips the test if the machine has no MySQL.</summary>
    public StageOn Started()
    {
        Assert.SkipWhen(Server.MySqlPrefix is null, "There is no MySQL: scripts/get-mysql fetches one, or set CONNECT_MYSQL_PREFIX.");
        return this;
    }
}
