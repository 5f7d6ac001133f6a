using System.Text;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>A new collection of the data service, which the administrator uses.</summary>
internal sealed class TestDocuments(StageOn stage) : IAsyncDisposable
{
    public string Name { get; } = $"c-{Guid.NewGuid():N}";

    public string Api => $"/api/v1/collections/{Name}";

    public HttpClient A { get; } = stage.Admin(stage.A);

    public HttpClient B { get; } = stage.Admin(stage.B);

    public static async Task<TestDocuments> CreateAsync(StageOn stage)
    {
        var created = new TestDocuments(stage);
        await JsonAsync(created.A.PutAsync(created.Api, null), 201);
        return created;
    }

    public Task<HttpResponseMessage> SendAsync(string key, byte[] bytes) =>
        A.PutAsync($"{Api}/documents/{key}", new ByteArrayContent(bytes) { Headers = { ContentType = new("application/json") } });

    public async Task<Guid> PutAsync(string key, string json, int status = 201) =>
        (Guid)(await JsonAsync(SendAsync(key, Encoding.UTF8.GetBytes(json)), status))["revision"]!;

    /// <summary>Declares indexes, and waits until both boards have built them.</summary>
    public async Task IndexAsync(params string[] fields)
    {
        foreach (var field in fields)
            await JsonAsync(A.PutAsync($"{Api}/indexes/{field}", null), 201);
        await stage.StepAsync();
        await Task.WhenAll(ReadyAsync(A), ReadyAsync(B));
    }

    public Task ReadyAsync(HttpClient node) =>
        Wait.UntilAsync(
            async () => (await JsonAsync(node.GetAsync($"{Api}/indexes")))["items"]!.AsArray().All(index => (bool)index!["ready"]!),
            "the indexes are ready"
        );

    /// <summary>The keys of all pages, and whether all were found with an index.</summary>
    public async Task<(string Keys, bool Indexed)> FindAsync(HttpClient node, string query)
    {
        var (keys, indexed) = (new List<string>(), true);
        for (var after = ""; after is not null; )
        {
            var answer = await node.GetAsync($"{Api}/documents?{query}&after={Uri.EscapeDataString(after)}");
            indexed &= answer.Headers.TryGetValues("Query-Plan", out var plan) && plan.Single() == "index";
            var page = await JsonAsync(Task.FromResult(answer));
            keys.AddRange(page["items"]!.AsArray().Select(item => (string)item!["key"]!));
            after = (string?)page["next"];
        }
        return (string.Join(' ', keys), indexed);
    }

    /// <summary>Each answer must have these keys. A busy node may scan, so it asks until one comes from an index.</summary>
    public Task ExpectIndexedAsync(HttpClient node, string query, string keys) =>
        Wait.UntilAsync(
            async () =>
            {
                var found = await FindAsync(node, query);
                Assert.Equal((query, keys), (query, found.Keys));
                return found.Indexed;
            },
            $"an index answers {query}"
        );

    public async ValueTask DisposeAsync()
    {
        (await A.DeleteAsync(Api)).Dispose();
        A.Dispose();
        B.Dispose();
    }
}
