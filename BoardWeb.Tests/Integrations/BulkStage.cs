using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;
using Microsoft.Extensions.DependencyInjection;

namespace Connect.BoardWeb.Tests.Integrations;

/// <summary>One board on a server of its own, whose rows are inserted before it starts. All its accounts want mail.</summary>
internal sealed class BulkStage(Server server, Database tester, BoardNode node, string token) : IAsyncDisposable
{
    public const int MemberCount = 1000;

    public BoardNode Node => node;

    public HttpClient Admin { get; } = node.Client(token);

    /// <summary>SQL for an id of 2020 or later. Each number is an hour later.</summary>
    public static string Id(int kind, string number) =>
        $"UNHEX(CONCAT(LPAD(HEX(1577836800000 + ({number}) * 3600000), 12, '0'), '700{kind:x}80000000', LPAD(HEX({number}), 8, '0')))";

    /// <summary>SQL for the id of the account <c>personNUMBER</c>.</summary>
    public static string Person(string number) => Id(0, number);

    /// <param name="rows">Further statements.</param>
    public static async Task<BulkStage> StartAsync(
        string rows = "",
        Action<NodeSettings>? change = null,
        Action<IServiceCollection>? services = null
    )
    {
        var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        var seconds = (int)Wait.Deadline.TotalSeconds;
        var tester = new Database(new("127.0.0.1", server.Port), new("tester", "Aa1_tester"), "connect", tls: false, 1, seconds);
        var (person, all) = (Person("seq"), $"FROM seq_1_to_{MemberCount}");
        var sql = $"""
            INSERT INTO account SELECT {person}, 3, CONCAT('person', seq), CONCAT('person', seq) {all};
            INSERT INTO mail_address (id, node, account_id, address, confirmed)
              SELECT {person}, 3, {person}, CONCAT('person', seq, '@reader.example'), 1 {all};
            INSERT INTO mail_choice (id, node, account_id, enabled, language) SELECT {person}, 3, {person}, 1, '' {all};
            {rows}
            ANALYZE TABLE account, decision, topic, post, post_revision
            """;
        await tester.RunAsync(c => c.Execute(sql), Wait.Deadline);
        var node = await BoardNode.StartAsync(server, "n1", Configure, services: AddServices);
        await node.ReadyAsync();
        await CallbackStage.SeeAsync(node, "n1");
        await node.IndexAsync();
        return new(server, tester, node, token);

        void Configure(NodeSettings settings)
        {
            settings.SenderSettleSeconds = 0;
            change?.Invoke(settings);
        }

        void AddServices(IServiceCollection collection)
        {
            CallbackStage.WithoutDelay(collection);
            services?.Invoke(collection);
        }
    }

    public Task<int> ExecuteAsync(string sql) => tester.RunAsync(c => c.Execute(sql), Wait.Deadline);

    /// <summary>The rows that the server reads meanwhile. The idle board adds a few hundred each second.</summary>
    public async Task<long> RowsAsync(Func<Task> work)
    {
        var before = await ReadAsync();
        await work();
        return await ReadAsync() - before;

        Task<long> ReadAsync() =>
            tester.RunAsync(
                c => c.Query<(string Name, long Value)>("SHOW GLOBAL STATUS LIKE 'Handler_read%'").Sum(s => s.Value),
                Wait.Deadline
            );
    }

    public async ValueTask DisposeAsync()
    {
        Admin.Dispose();
        await node.DisposeAsync();
        tester.Dispose();
        await server.DisposeAsync();
    }
}
