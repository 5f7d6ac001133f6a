using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>The data service through its API.</summary>
[Trait("Run", "slow")]
public sealed class DocumentTests(MariaDbStage ring, MySqlStage mysql)
{
    private readonly string _name = $"c-{Guid.NewGuid():N}";

    private string Collection => $"/api/v1/collections/{_name}";

    private string Documents => $"{Collection}/documents";

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task An_application_puts_gets_finds_deletes_and_clears_on_any_node(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        var token = await CreateAsync(stage);
        using HttpClient a = stage.A.Client(token),
            b = stage.B.Client(token);
        var first = await JsonAsync(
            PutAsync(a, "ann", """{ "city": "K\u00f6ln", "age": 31, "tags": ["x", "y"], "car": { "seats": 4 } }"""),
            201
        );
        Assert.Equal("all", stage.A.Daemon.AckLevel);
        await JsonAsync(PutAsync(b, "bob", """{"city":"Köln \"Süd\"","age":131,"ok":true}"""), 201);
        await JsonAsync(PutAsync(b, "b_b", """{"city":"Bonn","note":"Köln"}"""), 201);
        var read = await JsonAsync(b.GetAsync($"{Documents}/ann"));
        Assert.Equal(("Köln", $"{first["revision"]}"), ((string?)read["document"]!["city"], $"{read["revision"]}"));
        foreach (
            var (query, keys) in new[]
            {
                ("", "ann b_b bob"),
                ("field=city&value=Köln", "ann"),
                ("field=city&value=Köln \"Süd\"", "bob"),
                ("field=age&value=31", "ann"),
                ("field=tags&value=y", "ann"),
                ("field=car.seats&value=4", "ann"),
                ("field=ok&value=true", "bob"),
                ("prefix=b_", "b_b"),
                ("limit=1", "ann b_b bob"),
            }
        )
            Assert.Equal((query, keys), (query, await KeysAsync(a, query)));

        await JsonAsync(PutAsync(b, "ann", """{"city":"Bonn"}"""));
        Assert.Equal("ann b_b", await KeysAsync(a, "field=city&value=Bonn"));
        Assert.Equal("", await KeysAsync(a, "field=city&value=Köln"));
        await JsonAsync(a.DeleteAsync($"{Documents}/ann"));
        await JsonAsync(b.GetAsync($"{Documents}/ann"), 404);
        var revisions = (await JsonAsync(b.GetAsync($"{Documents}/ann/revisions")))["items"]!.AsArray();
        Assert.Equal([null, "Bonn", "Köln"], revisions.Select(r => (string?)r!["document"]?["city"]));

        await JsonAsync(a.DeleteAsync($"{Documents}/"), 422);
        await JsonAsync(a.DeleteAsync($"{Documents}?field=city&value=Bonn"), 422);
        await JsonAsync(a.DeleteAsync(Documents));
        await JsonAsync(b.GetAsync($"{Documents}/bob"), 404);
        await JsonAsync(PutAsync(b, "ann", "{}"), 201);
        Assert.Equal("ann", await KeysAsync(a, ""));
    }

    [Fact]
    public async Task Of_simultaneous_conditional_changes_on_one_node_exactly_one_succeeds()
    {
        using var http = ring.A.Client(await CreateAsync(ring));
        var revision = (await JsonAsync(PutAsync(http, "counter", "{}", ("If-None-Match", "*")), 201))["revision"];
        await JsonAsync(PutAsync(http, "counter", "{}", ("If-None-Match", "*")), 412);
        await JsonAsync(PutAsync(http, "other", "{}", ("If-Match", "*")), 412);
        var answers = await Task.WhenAll(
            Enumerable.Range(0, 6).Select(i => PutAsync(http, "counter", $"{{\"n\":{i}}}", ("If-Match", $"\"{revision}\"")))
        );
        Assert.Equal([200, 412, 412, 412, 412, 412], answers.Select(a => (int)a.StatusCode).Order());
        var weak = $"W/{answers.Single(a => a.IsSuccessStatusCode).Headers.ETag}";
        await JsonAsync(PutAsync(http, "counter", "{}", ("If-Match", weak)));
        await JsonAsync(PutAsync(http, "counter", "{}", ("If-Match", weak)), 412);
    }

    [Fact]
    public async Task Documents_that_are_not_valid_are_refused()
    {
        using var http = ring.A.Client(await CreateAsync(ring));
        var deep = string.Concat(Enumerable.Repeat("{\"a\":", 40)) + "1" + new string('}', 40);
        foreach (var text in (string[])["", "[]", "7", "null", "{", """{"a":1,"a":2}""", """{"a":"\ud800"}""", deep])
            await JsonAsync(PutAsync(http, "key", text), 422);
        await JsonAsync(PutAsync(http, "key", $"{{\"a\":\"{new string('ä', DocumentRules.MaxBytes / 2)}\"}}"), 413);
        foreach (var key in (string[])["a%2Fb", "a%20", new('k', 201)])
            await JsonAsync(PutAsync(http, key, "{}"), 422);
        await JsonAsync(http.GetAsync($"{Documents}?field=a"), 422);
        Assert.Equal("", await KeysAsync(http, ""));
    }

    [Fact]
    public async Task Audiences_and_tokens_decide_who_can_read_and_write()
    {
        using var admin = ring.Admin(ring.A);
        using var writer = ring.B.Client(await CreateAsync(ring));
        var made = await JsonAsync(admin.PostAsJsonAsync($"{Collection}/tokens", new { label = "reader" }), 201);
        using HttpClient reader = ring.B.Client((string)made["token"]!),
            guest = ring.B.Client(),
            member = await MemberAsync(ring);
        async Task<string> AccessAsync()
        {
            var statuses = new List<string>();
            foreach (var who in new[] { guest, member, reader, writer })
                statuses.Add(
                    $"{(int)(await who.GetAsync(Documents)).StatusCode}/{(int)(await PutAsync(who, $"{Guid.NewGuid()}", "{}")).StatusCode}"
                );
            return string.Join(' ', statuses);
        }
        Assert.Equal("401/401 404/404 200/403 200/201", await AccessAsync());
        await JsonAsync(admin.PutAsJsonAsync(Collection, new { readers = "members" }));
        Assert.Equal("401/401 200/403 200/403 200/201", await AccessAsync());
        await JsonAsync(admin.PutAsJsonAsync(Collection, new { readers = "everybody", writers = "members" }));
        await JsonAsync(admin.DeleteAsync($"{Collection}/tokens/{made["id"]}"));
        Assert.Equal("200/401 200/201 401/401 200/201", await AccessAsync());

        await JsonAsync(member.DeleteAsync(Documents), 403);
        await JsonAsync(member.PutAsJsonAsync(Collection, new { }), 403);
        await JsonAsync(admin.PutAsJsonAsync(Collection, new { writers = "everybody" }), 422);
        await JsonAsync(admin.PutAsJsonAsync($"{Collection}-2", new { readers = "members" }), 201);
        foreach (var path in (string[])["/api/v1/channels", $"{Collection}/tokens", $"{Collection}-2/documents"])
            await JsonAsync(writer.GetAsync(path), 401);
        await JsonAsync(admin.GetAsync($"/api/v1/collections/tokens:{_name}/documents"), 404);

        // A new collection of the same name has neither the documents nor the tokens.
        await JsonAsync(admin.DeleteAsync(Collection));
        await JsonAsync(admin.PutAsJsonAsync(Collection, new { }), 201);
        await JsonAsync(writer.GetAsync(Documents), 401);
        Assert.Equal("", await KeysAsync(admin, ""));
    }

    [Fact]
    public async Task The_later_revision_of_a_partition_counts_and_a_malformed_row_is_named()
    {
        using var http = ring.A.Client(await CreateAsync(ring));
        await JsonAsync(PutAsync(http, "key", """{"side":"here"}"""), 201);
        await InsertAsync(TimeSpan.FromMinutes(-1), ["key"], """{"side":"earlier"}""");
        await ring.StepAsync();
        Assert.Equal("key", await KeysAsync(http, "field=side&value=here"));
        await InsertAsync(TimeSpan.FromSeconds(2), ["key"], """{"side":"later"}""");
        Assert.Equal("key", await KeysAsync(http, "field=side&value=later"));
        await JsonAsync(PutAsync(http, "key", """{"side":"last"}""")); // although this node's clock is behind
        await InsertAsync(TimeSpan.FromDays(7000 * 366), ["key"], """{"side":"never"}""");
        await InsertAsync(TimeSpan.Zero, ["broken"], "{");
        Assert.Equal(("key", "key"), (await KeysAsync(http, "field=side&value=last"), await KeysAsync(http, "")));
        Assert.Contains(ring.A.Service<SkippedRows>().Report.Rows!, row => row.Table == "document");
        await ring.SqlAsync(c => c.Execute("DELETE FROM document WHERE collection = @_name", new { _name }));
        ring.A.Service<SkippedRows>().Found(nameof(DocumentStore), []);
        await ring.ClocksAgreeAsync();
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_revision_with_an_id_ahead_of_the_clock_hides_no_later_change(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var http = stage.A.Client(await CreateAsync(stage));
        var stray = Guid.CreateVersion7(DateTimeOffset.UtcNow.AddMinutes(30));
        await stage.SqlAsync(c => c.Execute($"INSERT INTO document VALUES (0x{stray:N}, 4711, '{_name}', 'key', 0x{stray:N}, '{{}}')"));
        await JsonAsync(PutAsync(http, "key", """{"a":1}"""));
        Assert.Equal("key", await KeysAsync(http, "field=a&value=1"));
        await JsonAsync(http.DeleteAsync(Documents));
        await JsonAsync(PutAsync(http, "next", "{}"), 201);
        Assert.Equal("next", await KeysAsync(http, ""));
        await stage.SqlAsync(c => c.Execute("DELETE FROM document WHERE collection = @_name", new { _name }));
    }

    [Fact]
    public async Task A_query_finds_all_matches_in_more_documents_than_one_call_searches()
    {
        using var http = ring.A.Client(await CreateAsync(ring));
        await InsertAsync(
            TimeSpan.FromMinutes(-1),
            [.. Enumerable.Range(0, 2 * DocumentStore.MaxSearched).Select(i => $"{i:0000}")],
            """{"a":0}"""
        );
        await InsertAsync(TimeSpan.Zero, ["0000", "1999", "2000", "3999"], """{"a":1}""");
        Assert.Equal("0000 1999 2000 3999", await KeysAsync(http, "field=a&value=1"));
    }

    /// <summary>Adds rows as if replication had brought them.</summary>
    private Task<int> InsertAsync(TimeSpan fromNow, string[] keys, string body) =>
        ring.SqlAsync(c =>
            c.Execute(
                "INSERT INTO document VALUES "
                    + string.Join(
                        ',',
                        keys.Select(key =>
                            $"(0x{Guid.CreateVersion7(DateTimeOffset.UtcNow + fromNow):N}, 4711, @_name, '{key}', 0x{Guid.Empty:N}, @body)"
                        )
                    ),
                new { _name, body }
            )
        );

    /// <summary>Creates the collection, and returns a token that can write.</summary>
    private async Task<string> CreateAsync(StageOn stage)
    {
        using var admin = stage.Admin(stage.A);
        await JsonAsync(admin.PutAsync(Collection, null), 201);
        return (string)(await JsonAsync(admin.PostAsJsonAsync($"{Collection}/tokens", new { label = "app", write = true }), 201))["token"]!;
    }

    private Task<HttpResponseMessage> PutAsync(HttpClient who, string key, string json, (string Name, string Value)? header = null)
    {
        var request = new HttpRequestMessage(HttpMethod.Put, $"{Documents}/{key}")
        {
            Content = new StringContent(json, Encoding.UTF8, "application/json"),
        };
        if (header is var (name, value))
            request.Headers.Add(name, value);
        return who.SendAsync(request);
    }

    /// <summary>The keys of all pages.</summary>
    private async Task<string> KeysAsync(HttpClient who, string query)
    {
        var keys = new List<JsonNode?>();
        for (var after = ""; after is not null; )
        {
            var page = await JsonAsync(who.GetAsync($"{Documents}?{query}&after={after}"));
            keys.AddRange(page["items"]!.AsArray().Select(item => item!["key"]));
            after = (string?)page["next"];
        }
        return string.Join(' ', keys);
    }
}
