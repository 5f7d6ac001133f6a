using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>Conditional changes through two boards, whose daemons have the real locks.</summary>
[Trait("Run", "slow")]
public sealed class ConditionalWriteTests(MariaDbStage ring, MySqlStage mysql)
{
    private readonly string _name = $"c-{Guid.NewGuid():N}";
    private readonly DateTimeOffset _past = DateTimeOffset.UtcNow.AddHours(-1);
    private int _ids;

    private string Collection => $"/api/v1/collections/{_name}";

    private string Counter => $"{Collection}/documents/counter";

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Two_clients_on_two_nodes_lose_no_increment(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        var token = await CreateAsync(stage);
        using HttpClient a = stage.A.Client(token),
            b = stage.B.Client(token);
        var created = await Task.WhenAll(new[] { a, b }.Select(http => PutAsync(http, 0, "If-None-Match", "*")));
        Assert.Equal([201, 412], created.Select(answer => (int)answer.StatusCode).Order());

        await Task.WhenAll(CountAsync(a), CountAsync(b));
        var counter = await JsonAsync(a.GetAsync(Counter));
        Assert.Equal((40, 0), ((int)counter["document"]!["n"]!, counter["conflicts"]!.AsArray().Count));

        async Task CountAsync(HttpClient http)
        {
            for (var added = 0; added < 20; )
            {
                var read = await JsonAsync(http.GetAsync(Counter));
                using var answer = await PutAsync(http, (int)read["document"]!["n"]! + 1, "If-Match", $"\"{read["revision"]}\"");
                Assert.Contains(answer.StatusCode, new[] { HttpStatusCode.OK, HttpStatusCode.Accepted, HttpStatusCode.PreconditionFailed });
                added += answer.IsSuccessStatusCode ? 1 : 0;
            }
        }
    }

    [Fact]
    public async Task No_conditional_change_overlooks_a_put_a_deletion_or_a_clear_on_another_node()
    {
        var token = await CreateAsync(ring);
        using HttpClient a = ring.A.Client(token),
            b = ring.B.Client(token);
        Func<Task<HttpResponseMessage>>[] others =
        [
            () => b.PutAsJsonAsync(Counter, new { n = -1 }),
            () => b.DeleteAsync(Counter),
            () => b.DeleteAsync($"{Collection}/documents"),
        ];
        foreach (var other in others)
        {
            var first = await (await a.PutAsJsonAsync(Counter, new { n = 0 })).Content.ReadFromJsonAsync<JsonNode>();
            await Task.WhenAll(other(), PutAsync(a, 1, "If-Match", $"\"{first!["revision"]}\""));
            var now = await (await a.GetAsync(Counter)).Content.ReadFromJsonAsync<JsonNode>();
            Assert.NotEqual(1, (int?)now!["document"]?["n"]); // it came first, or it was refused
        }
    }

    [Fact]
    public async Task A_node_waits_for_the_revision_that_another_node_has()
    {
        using var http = ring.A.Client(await CreateAsync(ring));
        var (first, late, asked) = (NextId(), NextId(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        await InsertAsync(ring, "counter", (first, null));
        ring.B.Daemon.Revisions.Instead[_name] = () =>
        {
            asked.TrySetResult();
            return late;
        };
        var answer = PutAsync(http, 1, "If-Match", $"\"{first}\"");
        await Task.WhenAny(asked.Task, answer);
        await InsertAsync(ring, "counter", (late, first));
        Assert.Contains($"{late}", (string)(await JsonAsync(answer, 412))["detail"]!, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task The_last_change_of_the_losing_side_is_a_conflict_on_all_nodes_until_it_is_resolved(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        var token = await CreateAsync(stage);
        using HttpClient a = stage.A.Client(token),
            b = stage.B.Client(token);
        var (start, a1, b1, a2, b2) = (NextId(), NextId(), NextId(), NextId(), NextId());
        await InsertAsync(stage, "counter", (start, null), (a1, start), (b1, start), (a2, a1), (b2, b1));
        var (created, createdToo) = (NextId(), NextId());
        await InsertAsync(stage, "seat", (created, null), (createdToo, null));
        await JsonAsync(PutAsync(a, 7, "If-Match", $"\"{b2}\""));

        foreach (var http in new[] { a, b })
        {
            Assert.Equal([a2], (await JsonAsync(http.GetAsync(Counter)))["conflicts"]!.AsArray().Select(id => (Guid)id!));
            Assert.Equal([a2, created], await ConflictsAsync(http, "limit=1"));
        }
        var lost = Assert.Single((await JsonAsync(b.GetAsync($"{Collection}/conflicts?key=counter")))["items"]!.AsArray())!;
        Assert.Equal((a1, b2, a2), ((Guid)lost["parent"]!, (Guid)lost["replacedBy"]!, (Guid)lost["document"]!["id"]!));

        // A later reader sees no earlier revision, and cannot resolve.
        using HttpClient admin = stage.Admin(stage.A),
            member = await MemberAsync(stage);
        await JsonAsync(admin.PutAsJsonAsync(Collection, new { readers = "members" }));
        Assert.Empty(await ConflictsAsync(member, ""));
        Assert.Empty((await JsonAsync(member.GetAsync(Counter)))["conflicts"]!.AsArray());
        await JsonAsync(member.DeleteAsync($"{Counter}/conflicts/{a2}"), 403);

        foreach (var other in new[] { a1, b2, created })
            await JsonAsync(a.DeleteAsync($"{Counter}/conflicts/{other}"), 409);
        await JsonAsync(a.DeleteAsync($"{Counter}/conflicts/{a2}"));
        Assert.Equal([created], await ConflictsAsync(b, ""));
        await JsonAsync(a.DeleteAsync($"{Collection}/documents"));
        Assert.Empty(await ConflictsAsync(b, ""));
    }

    [Theory, Trait("Run", "all")]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_conflict_at_the_end_of_a_page_is_listed_once(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var http = stage.A.Client(await CreateAsync(stage));
        var ids = Enumerable.Range(0, Conflicts.MaxChecked + 200).Select(_ => NextId()).ToList();
        var lost = ids[Conflicts.MaxChecked - 1];
        var kept = ids.FindAll(id => id != lost);
        await InsertAsync(stage, "counter", [(lost, ids[0]), .. kept.Select((id, at) => (id, at == 0 ? default(Guid?) : kept[at - 1]))]);
        Assert.Equal([lost], await ConflictsAsync(http, ""));
        Assert.Equal([lost], await ConflictsAsync(http, "key=counter"));
        await stage.SqlAsync(c =>
            c.Execute("DELETE d, p FROM document d JOIN document_parent p USING (id) WHERE collection = @_name", new { _name })
        );
    }

    private Guid NextId() => Guid.CreateVersion7(_past.AddMilliseconds(++_ids));

    /// <summary>Adds conditional revisions as if replication had brought them.</summary>
    private async Task InsertAsync(StageOn stage, string key, params (Guid Id, Guid? Parent)[] revisions)
    {
        var documents = revisions.Select(r => $"(0x{r.Id:N}, 4711, '{_name}', '{key}', 0x{Guid.Empty:N}, '{{\"id\":\"{r.Id}\"}}')");
        var parents = revisions.Select(r => $"(0x{r.Id:N}, 4711, {(r.Parent is { } parent ? $"0x{parent:N}" : "NULL")})");
        await stage.SqlAsync(c =>
            c.Execute(
                $"INSERT INTO document_parent VALUES {string.Join(',', parents)}; INSERT INTO document VALUES {string.Join(',', documents)}"
            )
        );
        await stage.StepAsync();
    }

    /// <summary>The revisions on all pages of the list.</summary>
    private async Task<List<Guid>> ConflictsAsync(HttpClient who, string query)
    {
        var found = new List<Guid>();
        for (var after = ""; after is not null; )
        {
            var page = await JsonAsync(who.GetAsync($"{Collection}/conflicts?{query}{after}"));
            found.AddRange(page["items"]!.AsArray().Select(item => (Guid)item!["revision"]!));
            after = page["next"] is { } next ? $"&after={next}" : null;
        }
        return found;
    }

    /// <summary>Creates the collection, and returns a token that can write.</summary>
    private async Task<string> CreateAsync(StageOn stage)
    {
        using var admin = stage.Admin(stage.A);
        await JsonAsync(admin.PutAsync(Collection, null), 201);
        var grant = new CollectionGrant("app", Write: true, Unlimited: true);
        return (string)(await JsonAsync(admin.PostAsJsonAsync($"{Collection}/tokens", grant), 201))["token"]!;
    }

    private Task<HttpResponseMessage> PutAsync(HttpClient who, int n, string header, string value) =>
        who.SendAsync(new(HttpMethod.Put, Counter) { Content = JsonContent.Create(new { n }), Headers = { { header, value } } });
}
