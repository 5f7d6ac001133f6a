using System.Net.Http.Json;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Stage;
using Connect.LoadTests.Performance.Pages;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Site;

[Trait("Run", "all")]
public sealed class SiteScaleTests
{
    [Fact]
    public async Task A_large_board_is_exported()
    {
        var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server, "m1");
        using (var database = new Database(new("127.0.0.1", server.Port), new("tester", "Aa1_tester"), "connect", tls: false, 1, 120))
        {
            await database.RunAsync(c => c.Execute("SET sql_log_bin = 0"), Wait.Deadline);
            foreach (var sql in new BoardRows(BoardSize.Lopsided(45_000), DateTimeOffset.UtcNow.AddMinutes(-5)).Statements())
                await database.RunAsync(c => c.Execute(sql), Wait.Deadline);
        }
        var node = await BoardNode.StartAsync(server, "m1");
        await node.ReadyAsync();
        await using var board = new NewBoard(server, node, token);
        using var admin = node.Client(token);
        for (var post = 0; post < 10; post++)
        {
            var body = "";
            for (var i = 0; i < 15; i++)
            {
                var upload = admin.PostAsync("/api/v1/files?name=a.txt", new StringContent($"{Guid.NewGuid()}"));
                body += $"{(await TestChannel.JsonAsync(upload, 201))["markdown"]}\n\n";
            }
            await admin.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = $"Files {post}", body });
        }
        var site = new ExportedSite(board);
        var before = Environment.CpuUsage.TotalTime;
        var (code, _, error) = await site.TryExportAsync();
        var used = Environment.CpuUsage.TotalTime - before;
        Assert.True(code == 0, error);
        var bytes = site.Names.Where(name => File.Exists(site.At(name))).Sum(name => new FileInfo(site.At(name)).Length);
        await File.WriteAllTextAsync("/tmp/site-scale.txt", $"{error}\ncpu {used} entries {site.Names.Count} bytes {bytes}");
    }
}
