using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Tests.Integrations.Archive.Moving;
using Connect.BoardWeb.Tests.Publishing;
using Connect.BoardWeb.Tests.Stage;
using Connect.Importers.Forums;
using Connect.Importers.Moving;
using Connect.Importers.Moving.Newer;
using Connect.Importers.Transfer;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.Newer.ChangingForum;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Newer;

/// <summary>Imports that are interrupted, or that meet a partition.</summary>
[Trait("Run", "all")]
public sealed class DisturbedImportTests
{
    private const string ForGuests = "anonymous approved cellar edited files new unwanted yard",
        ForEve = "anonymous approved cellar crew edited erased files moved new porch split unwanted yard";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_second_import_that_ends_after_any_request_is_completed_by_its_repetition()
    {
        var gate = new Gate();
        await using var board = await NewBoard.StartAsync(services: s => s.AddSingleton<IStartupFilter>(gate));
        using var client = new BoardClient(board.Node.Url, board.Token);
        var results = new List<string>();
        for (var (limit, isComplete) = (1, false); !isComplete; limit++)
        {
            var (forum, others, before) = (new ChangingForum(board), await new ChangingForum(board).PostsAsync(), await CountsAsync());
            var (first, newer) = (forum.First(), forum.Newer());
            Change(newer, "Cid", (OldPerson cid) => cid with { Name = $"Cyd{limit}", Avatar = newer.File("a.png", FileTests.Png(9, 9)) });
            await first.ImportAsync(board, first.Options with { KeepsStaff = true });
            gate.Left = limit;
            isComplete = await TryAsync(newer);
            gate.Left = int.MaxValue;
            await board.Node.StepAsync();
            Assert.DoesNotContain("crew", await forum.SeenByAsync(null, others));

            Assert.Empty((await newer.ImportAsync(board)).Report.BadOnes);
            Assert.Equal((limit, ForGuests), (limit, await forum.SeenByAsync(null, others)));
            Assert.Equal((limit, ForEve), (limit, await forum.SeenByAsync("Eve", others)));
            results.Add(string.Join(' ', (await CountsAsync()).Select(count => $"{count.Key}={count.Value - before[count.Key]}")));
            Assert.Equal(0, (await newer.ImportAsync(board)).Report.Written);
        }
        Assert.True(results.Count > 8, "The import had too few requests to be interrupted.");
        Assert.All(results, result => Assert.Equal(results[^1], result));

        // With small batches, so that it also ends within the new content.
        async Task<bool> TryAsync(MemoryForum dump)
        {
            var (report, id) = (new ImportReport(), ForumIds.Of(dump));
            var import = new DumpImport(client, dump, dump.Options, await EarlierImports.ReadAsync(client, id, Cancel), report);
            import.Prepare(Cancel);
            var source = new ForumSource(dump, dump.Options, new(), import.Known, import.Files);
            source.Prepare(await PresentBoard.ReadAsync(client, id, Cancel), Cancel);
            try
            {
                return await import.RunAsync(source, SendAsync, Cancel);
            }
            catch (DaemonRefusedException e) when (e.Status == StatusCodes.Status410Gone)
            {
                return false;
            }

            async Task<bool> SendAsync(IEnumerable<MovedObject> objects)
            {
                foreach (var some in objects.Chunk(5))
                    await new ImportRun(client).RunAsync(new ObjectLines(some), report, send: true, Cancel);
                return report.Bad == 0;
            }
        }

        Task<Dictionary<string, long>> CountsAsync() =>
            board.SqlAsync(c =>
                BoardSchema.Tables.ToDictionary(
                    table => table,
                    table => c.ExecuteScalar<long>($"SELECT COUNT(*) FROM {table} WHERE node = 0")
                )
            );
    }

    [Fact]
    public async Task Imports_on_one_side_of_a_partition_or_on_both_converge_without_doubles()
    {
        await using var a = await NewBoard.StartAsync();
        var server = await Server.StartAsync(Engine.MariaDB);
        File.Copy(Path.Combine(a.Server.Folder, "cluster.key"), Path.Combine(server.Folder, "cluster.key"));
        await CopyAsync(a, a with { Server = server });
        await using var b = new NewBoard(server, await BoardNode.StartAsync(server, "n2"), a.Token);
        await b.Node.ReadyAsync();

        // Each side gets the same dumps, or only one side gets them.
        foreach (var steps in new[] { "a1 b1 heal a2 b2", "a1 heal a2", "b1 b2" })
        {
            var (forum, others) = (new ChangingForum(a), await new ChangingForum(a).PostsAsync());
            foreach (var step in steps.Split(' '))
                await (step == "heal" ? HealAsync() : ImportAsync(step[0] == 'a' ? a : b, step[1] == '1' ? forum.First() : forum.Newer()));
            await HealAsync();
            var newest = forum.Newer();
            foreach (var side in new[] { a, b })
            {
                Assert.Equal((steps, ForGuests), (steps, await forum.On(side).SeenByAsync(null, others)));
                Assert.Equal((steps, ForEve), (steps, await forum.On(side).SeenByAsync("Eve", others)));
                Assert.Equal((steps, 0), (steps, (await newest.ImportAsync(side)).Report.Written));
            }
        }

        // What the other side has erased meanwhile stays erased, and its reply stays.
        var (last, earlier) = (new ChangingForum(a), await new ChangingForum(a).PostsAsync());
        await ImportAsync(a, last.First());
        await HealAsync();
        using var admin = b.Node.Client(b.Token);
        (await admin.PostAsJsonAsync($"/api/v1/posts/{last.Ids.Post("2")}/erase", new { reason = "private" })).EnsureSuccessStatusCode();
        (await admin.PostAsJsonAsync($"/api/v1/topics/{last.Ids.Topic("1")}/posts", new { body = "zeal" })).EnsureSuccessStatusCode();
        await ImportAsync(a, last.Newer());
        await HealAsync();
        foreach (var side in new[] { a, b })
            Assert.Equal("anonymous approved cellar files new unwanted yard zeal", await last.On(side).SeenByAsync(null, earlier));

        async Task HealAsync()
        {
            await CopyAsync(a, b);
            await CopyAsync(b, a);
            await Task.WhenAll(a.Node.StepAsync(), b.Node.StepAsync());
        }

        static async Task ImportAsync(NewBoard side, MemoryForum dump, MoveOptions? options = null) =>
            Assert.Empty((await dump.ImportAsync(side, options)).Report.BadOnes);
    }

    /// <summary>Does what replication does. Two rows with one id must be equal.</summary>
    private static async Task CopyAsync(NewBoard from, NewBoard to)
    {
        var (source, target) = (await RowsAsync(from), await RowsAsync(to));
        await to.SqlAsync(c =>
        {
            foreach (var (key, row) in source)
                if (target.TryGetValue(key, out var same))
                    Assert.Equal(JsonSerializer.Serialize(row), JsonSerializer.Serialize(same));
                else
                    c.Execute(
                        $"INSERT INTO {key.Table} VALUES ({string.Join(", ", row.Keys.Select(name => $"@{name}"))})",
                        new DynamicParameters(row)
                    );
            return true;
        });

        static Task<Dictionary<(string Table, string Id), Dictionary<string, object?>>> RowsAsync(NewBoard board) =>
            board.SqlAsync(c =>
                BoardSchema
                    .Tables.SelectMany(table =>
                        c.Query($"SELECT * FROM {table}").Cast<IDictionary<string, object?>>().Select(row => (table, row))
                    )
                    .ToDictionary(r => (r.table, Convert.ToHexString((byte[])r.row["id"]!)), r => r.row.ToDictionary())
            );
    }

    /// <summary>Refuses all writing requests after some.</summary>
    internal sealed class Gate : IStartupFilter
    {
        public int Left { get; set; } = int.MaxValue;

        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
            app =>
                next(
                    app.Use(inner =>
                        context => HttpMethods.IsPost(context.Request.Method) && Left-- <= 0 ? Refuse(context) : inner(context)
                    )
                );

        private static Task Refuse(HttpContext context) => Results.StatusCode(StatusCodes.Status410Gone).ExecuteAsync(context);
    }
}
