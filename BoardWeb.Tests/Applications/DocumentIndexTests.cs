using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Tests.Data;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Tables;
using Dapper;
using Microsoft.Data.Sqlite;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>An index on a field never changes which documents a query finds.</summary>
[Trait("Run", "slow")]
public sealed class DocumentIndexTests(MariaDbStage ring, MySqlStage mysql)
{
    [Fact]
    public async Task A_query_sees_each_change_at_once_on_all_nodes()
    {
        await using var people = await TestDocuments.CreateAsync(ring);
        await people.PutAsync("ann", """{"city":"Bonn"}""");
        await people.IndexAsync("city");
        await people.PutAsync("bob", """{"city":"Bonn"}""");
        await ExpectAsync("ann bob");
        await people.PutAsync("ann", """{"city":"Kiel"}""", 200);
        await ExpectAsync("bob");
        await JsonAsync(people.B.DeleteAsync($"{people.Api}/documents/bob"));
        await people.PutAsync("ann", """{"city":["Kiel","Bonn"]}""", 200);
        await ExpectAsync("ann");
        await JsonAsync(people.A.DeleteAsync($"{people.Api}/documents"));
        await people.PutAsync("cy", """{"city":"Bonn"}""");
        await ExpectAsync("cy");

        await JsonAsync(people.A.DeleteAsync(people.Api));
        await JsonAsync(people.A.PutAsync(people.Api, null), 201);
        Assert.Empty((await JsonAsync(people.B.GetAsync($"{people.Api}/indexes")))["items"]!.AsArray());
        Assert.Equal("", (await people.FindAsync(people.B, "where=city=Bonn")).Keys);

        async Task ExpectAsync(string keys)
        {
            await people.ExpectIndexedAsync(people.B, "where=city=Bonn", keys);
            await people.ExpectIndexedAsync(people.A, "where=city=Bonn", keys);
        }
    }

    [Fact]
    [Trait("Run", "all")]
    public async Task Indexes_have_limits_and_can_be_dropped()
    {
        await using var people = await TestDocuments.CreateAsync(ring);
        foreach (var field in (string[])["a..b", "a.", "a%2Fb", new('f', 129)])
            await JsonAsync(people.A.PutAsync($"{people.Api}/indexes/{field}", null), 422);
        await people.IndexAsync([.. Enumerable.Range(0, 32).Select(i => $"f{i}")]);
        await JsonAsync(people.A.PutAsync($"{people.Api}/indexes/more", null), 409);
        await JsonAsync(people.A.PutAsync($"{people.Api}/indexes/f0", null));
        await JsonAsync(people.A.DeleteAsync($"{people.Api}/indexes/f0"));
        await JsonAsync(people.A.DeleteAsync($"{people.Api}/indexes/f0"), 404);
        await JsonAsync(people.A.PutAsync($"{people.Api}/indexes/more", null), 201);
        await Wait.UntilAsync(async () => !(await people.FindAsync(people.B, "where=f0=1")).Indexed, "the index is dropped");
    }

    [Theory]
    [Trait("Run", "all")]
    [InlineData("MariaDB")]
    [InlineData("MySQL")]
    public async Task A_large_collection_has_the_same_answers_during_and_after_the_build(string engine)
    {
        const int Size = 6000;
        var stage = StageOn.Of(engine, ring, mysql);
        await using var numbers = await TestDocuments.CreateAsync(stage);
        await InsertAsync(stage, numbers, Enumerable.Range(0, Size).Select(i => ($"{i:0000}", BodyOf(i))));
        (string Query, Func<int, bool> Matches)[] cases =
        [
            ("where=n>=5900", i => i >= 5900),
            ("where=n>=4500&limit=200", i => i >= 4500),
            ("where=n<300&prefix=02", i => i is >= 200 and < 300),
            ("where=two=0&where=two=1", _ => false),
            ("where=two=1&where=n>5000&where=n<=5200", i => i % 2 == 1 && i is > 5000 and <= 5200),
            ("where=two=0&where=rare=0&limit=3", i => i % 1000 == 0),
        ];
        await JsonAsync(numbers.A.PutAsync($"{numbers.Api}/indexes/n", null), 201);
        await JsonAsync(numbers.A.PutAsync($"{numbers.Api}/indexes/two", null), 201);
        await numbers.PutAsync("0000", """{"two":0,"rare":0,"n":0.5}""", 200);
        foreach (var (query, matches) in cases)
            await numbers.ExpectIndexedAsync(
                numbers.A,
                query,
                string.Join(' ', Enumerable.Range(0, Size).Where(matches).Select(i => $"{i:0000}"))
            );

        static string BodyOf(int i) => $$"""{"n":{{i}},"two":{{i % 2}},"rare":{{i % 1000}}}""";
    }

    [Fact]
    [Trait("Run", "all")]
    public async Task An_index_follows_repairs_imports_removals_and_erasures()
    {
        await using var notes = await TestDocuments.CreateAsync(ring);
        var (secret, author) = (Guid.NewGuid().ToString("N"), Guid.CreateVersion7());
        var (repaired, erased) = (await notes.PutAsync("a", """{"w":"old"}"""), await notes.PutAsync("z", $$"""{"w":"{{secret}}"}"""));
        await notes.IndexAsync("w");

        await ring.SqlAsync(c => c.Execute($$"""UPDATE document SET body = '{"w":"n\\u0065w"}' WHERE id = 0x{{repaired:N}}"""));
        await Task.WhenAll(RepairedRowsTests.ReportAsync(ring.A), RepairedRowsTests.ReportAsync(ring.B));
        await notes.ExpectIndexedAsync(notes.A, "where=w=new", "a");

        var old = Guid.CreateVersion7(DateTimeOffset.UtcNow.AddDays(-1));
        var imported = $$"""(0x{{old:N}}, {{ImportedRow.Origin}}, '{{notes.Name}}', 'b', 0x{{author:N}}, '{"w":"new"}')""";
        await ring.SqlAsync(c => c.Execute($"INSERT INTO document VALUES {imported}"));
        await WriteAsync(id => new NewImportNote(id, Guid.Empty));
        await notes.ExpectIndexedAsync(notes.B, "where=w=new", "a b");

        await DecideAsync(author, Removal.Property, Removal.ValueOf(DateTimeOffset.UtcNow));
        await notes.ExpectIndexedAsync(notes.B, "where=w=new", "a");
        await DecideAsync(author, Removal.Property, "");
        await notes.ExpectIndexedAsync(notes.B, "where=w=new", "a b");

        Assert.True(Contains(ring.B, secret));
        await DecideAsync(erased, Erasure.Property, Erasure.Document);
        await ring.SqlAsync(c => c.Execute($"UPDATE document SET body = NULL WHERE id = 0x{erased:N}")); // as the daemon does
        await notes.ExpectIndexedAsync(notes.B, $"where=w={secret}", "");
        Assert.False(Contains(ring.B, secret));

        Task DecideAsync(Guid subject, string property, string value) =>
            WriteAsync(id => new NewDecision(id, subject, property, value, author, ""));

        Task WriteAsync(Func<Guid, NewRow> row) => ring.A.Service<WriteBatcher>().WriteAsync(new(next => [row(next())]));
    }

    [Fact]
    [Trait("Run", "all")]
    public async Task A_restart_continues_the_file_and_a_file_that_fails_only_makes_queries_slower()
    {
        await using var people = await TestDocuments.CreateAsync(ring);
        await people.PutAsync("ann", """{"city":"Bonn"}""");
        await people.IndexAsync("city");
        var search = Path.Combine(ring.Server.Folder, $"{Guid.NewGuid():N}.db");
        await StartAndExpectAsync("ann");

        Sqlite("CREATE TABLE kept (one)");
        await people.PutAsync("bob", """{"city":"Bonn"}""");
        await StartAndExpectAsync("ann bob");
        Sqlite("SELECT * FROM kept");

        await File.WriteAllTextAsync($"{search}.documents", "This is no database.");
        await StartAndExpectAsync("ann bob");

        var missing = Path.Combine(ring.Server.Folder, "missing", "search.db");
        await using var board = await BoardNode.StartAsync(ring.Server, "n6", s => s.Web.SearchFile = missing);
        await board.ReadyAsync();
        using var http = ring.Admin(board);
        await Wait.UntilAsync(
            async () => (await JsonAsync(http.GetAsync($"{people.Api}/indexes")))["items"]![0]!["fault"] is not null,
            "the fault is named"
        );
        Assert.Equal(("ann bob", false), await people.FindAsync(http, "where=city=Bonn"));

        async Task StartAndExpectAsync(string keys)
        {
            await using var started = await BoardNode.StartAsync(ring.Server, "n6", s => s.Web.SearchFile = search);
            await started.ReadyAsync();
            using var admin = ring.Admin(started);
            await people.ExpectIndexedAsync(admin, "where=city=Bonn", keys);
        }

        void Sqlite(string sql)
        {
            using var connection = new SqliteConnection($"Data Source={search}.documents;Pooling=false");
            connection.Execute(sql);
        }
    }

    /// <summary>Adds rows as if replication had brought them.</summary>
    private static async Task InsertAsync(StageOn stage, TestDocuments into, IEnumerable<(string Key, string Body)> documents)
    {
        var time = DateTimeOffset.UtcNow.AddMinutes(-1);
        var rows = documents.Select(d =>
            $"(0x{Guid.CreateVersion7(time):N}, 4712, '{into.Name}', '{d.Key}', 0x{Guid.Empty:N}, '{d.Body}')"
        );
        await stage.SqlAsync(c => c.Execute($"INSERT INTO document VALUES {string.Join(',', rows)}"));
        await stage.StepAsync();
    }

    private static bool Contains(BoardNode board, string text) =>
        ((string[])["documents", "documents-wal"])
            .Select(ending => $"{board.Settings.Web.SearchFile}.{ending}")
            .Any(file => File.Exists(file) && File.ReadAllBytes(file).AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0);
}
