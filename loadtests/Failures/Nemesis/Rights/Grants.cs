using System.Text.Json.Nodes;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Failures.Nemesis.Rights;

/// <summary>Grants rights through one node. Each has a subject of its own. The methods throw <see cref="HttpRequestException"/> or
/// <see cref="DatabaseUnavailableException"/> if the node fails.</summary>
public sealed class Grants(RingUnderTest ring, Boards boards, string node)
{
    private static readonly TimeSpan QueryDeadline = TimeSpan.FromSeconds(5);
    private static readonly string[] Scopes = ["read", "moderate"];

    public IReadOnlyList<Func<CancellationToken, Task<Right>>> Kinds => [TokenAsync, RoleAsync, ReaderAsync];

    /// <summary>A post that an operator will delete. Until then, everybody can read it.</summary>
    public async Task<Right> SpamAsync(Guid topic, CancellationToken cancel)
    {
        var (post, isPending) = await PostAsync($"topics/{topic}/posts", new { body = "Spam" }, cancel);
        var id = IdOf(post);
        return new($"the post {id}", $"posts/{id}", ring.BoardToken)
        {
            Revocation = new(HttpMethod.Delete, $"posts/{id}"),
            Deletion = $"DELETE FROM post WHERE id = 0x{id:N}",
            IsPending = isPending,
        };
    }

    private static Guid IdOf(JsonNode created) => (Guid)created["id"]!;

    /// <summary>Only an account's owner can revoke its tokens, so this one is the administrator's.</summary>
    private async Task<Right> TokenAsync(CancellationToken cancel)
    {
        var (token, isPending) = await PostAsync("tokens", new { label = "nemesis", scopes = Scopes }, cancel);
        var id = IdOf(token);
        return new($"the token {id} from {node}", "tokens", (string)token["token"]!)
        {
            Revocation = new(HttpMethod.Delete, $"tokens/{id}"),
            Deletion = $"DELETE FROM api_token WHERE id = 0x{id:N}",
            IsPending = isPending,
        };
    }

    private async Task<Right> RoleAsync(CancellationToken cancel)
    {
        var (name, token, isNewPending) = await NewAccountAsync(cancel);
        // Only the export tells a token its account, and that has a low limit.
        using var database = ring[node].OpenDatabase();
        var owner = $"SELECT account_id FROM api_token WHERE id = 0x{IdOf(token):N}";
        var found = await database.RunAsync(connection => connection.QuerySingleOrDefault<byte[]>(owner), QueryDeadline, cancel);
        var account = Uuid7.FromBytes(found ?? throw new HttpRequestException($"{node} has lost the new account {name}."));
        var grant = new ApiChange(HttpMethod.Put, $"accounts/{account}/role", new { role = "administrator" });
        var (_, isPending) = await boards.ChangeAsync(node, grant, cancel);
        return new($"the role of {name} from {node}", "reports", (string)token["token"]!)
        {
            Revocation = grant with { Body = new { role = "member" } },
            Deletion = $"DELETE FROM decision WHERE subject_id = 0x{account:N} AND property = 'role'",
            IsPending = isNewPending || isPending,
        };
    }

    private async Task<Right> ReaderAsync(CancellationToken cancel)
    {
        var (name, token, isNewPending) = await NewAccountAsync(cancel);
        var wanted = new
        {
            slug = name,
            title = name,
            audience = "people",
            people = new[] { name },
        };
        var (channel, isPending) = await PostAsync("channels", wanted, cancel);
        return new($"the reader of the private channel {name} from {node}", $"channels/{name}/topics", (string)token["token"]!)
        {
            Revocation = new(HttpMethod.Patch, $"channels/{name}", new { people = Array.Empty<string>() }),
            Deletion = $"DELETE FROM decision WHERE subject_id = 0x{IdOf(channel):N} AND property LIKE 'reader-%'",
            IsPending = isNewPending || isPending,
        };
    }

    private async Task<(string Name, JsonNode Token, bool IsPending)> NewAccountAsync(CancellationToken cancel)
    {
        var name = $"holder-{Guid.NewGuid().ToString("N")[..12]}";
        var (token, isPending) = await PostAsync("tokens", new { account = name, scopes = Scopes }, cancel);
        return (name, token, isPending);
    }

    private Task<(JsonNode Answer, bool IsPending)> PostAsync(string path, object body, CancellationToken cancel) =>
        boards.ChangeAsync(node, new(HttpMethod.Post, path, body), cancel);
}
