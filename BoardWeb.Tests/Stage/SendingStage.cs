using System.Net.Http.Json;
using System.Text.Json;
using Connect.Node.Settings;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>Two boards on their own server, for tests of mails and webhooks. Only the first board sends them, without a delay. Boards of
/// other tests do not use this server, because they would send them too.</summary>
public sealed class SendingStage : IAsyncDisposable
{
    private SendingStage(Server server, BoardNode a, BoardNode b, string token) => (Server, A, B, Token) = (server, a, b, token);

    public Server Server { get; }

    /// <summary>The board that sends: n1 is the first by name.</summary>
    public BoardNode A { get; }

    public BoardNode B { get; }

    /// <summary>The administrator's token.</summary>
    public string Token { get; }

    public static async Task<SendingStage> StartAsync(
        string engine,
        Action<NodeSettings>? change = null,
        Action<IServiceCollection>? services = null
    )
    {
        var wanted = Enum.Parse<Engine>(engine);
        Assert.SkipWhen(
            wanted == Engine.MySQL && Server.MySqlPrefix is null,
            "There is no MySQL: scripts/get-mysql fetches one, or set CONNECT_MYSQL_PREFIX."
        );
        var server = await Server.StartAsync(wanted);
        var token = await BoardNode.CreateRingAsync(server);
        var (a, b) = (
            await BoardNode.StartAsync(server, "n1", Change, services: services),
            await BoardNode.StartAsync(server, "n2", Change, services: services)
        );
        await a.ReadyAsync();
        await b.ReadyAsync();
        return new(server, a, b, token);

        void Change(NodeSettings settings)
        {
            settings.SenderSettleSeconds = 0;
            change?.Invoke(settings);
        }
    }

    public HttpClient Admin(BoardNode? node = null) => (node ?? A).Client(Token);

    /// <summary>A client with a member's token, without posting limits.</summary>
    public async Task<HttpClient> MemberAsync(string name, BoardNode? node = null)
    {
        using var http = Admin();
        var answer = await (
            await http.PostAsJsonAsync(
                "/api/v1/tokens",
                new
                {
                    account = name,
                    label = "test",
                    unlimited = true,
                }
            )
        ).EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
        return (node ?? A).Client(answer.GetProperty("token").GetString());
    }

    /// <summary>Creates a topic. Returns its id and the id of its first post.</summary>
    public async Task<(Guid Topic, Guid Post)> TopicAsync(string title, string body = "Its first post", HttpClient? by = null)
    {
        using var admin = Admin();
        var made = await (await (by ?? admin).PostAsJsonAsync("/api/v1/channels/general/topics", new { title, body }))
            .EnsureSuccessStatusCode()
            .Content.ReadFromJsonAsync<JsonElement>();
        return (made.GetProperty("id").GetGuid(), made.GetProperty("postId").GetGuid());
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

    public async ValueTask DisposeAsync()
    {
        await A.DisposeAsync();
        await B.DisposeAsync();
        await Server.DisposeAsync();
    }
}
