using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Ring;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>, Trait("Run", "all")]
public sealed class MariaDbRevokedRightStories(MariaDbRing ring) : RevokedRightStories(ring);

[Collection<MySqlRing>, Trait("Run", "all")]
public sealed class MySqlRevokedRightStories(MySqlRing ring) : RevokedRightStories(ring);

/// <summary>A node that has missed a revocation starts before the others.</summary>
[Trait("Part", "rows")]
public abstract class RevokedRightStories(TestRing ring)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_token_from_a_revoked_one_is_held_and_reported_until_a_token_from_the_shell_confirms_it()
    {
        await ring.BeginAsync();
        var stolen = await FromShellAsync();
        await ring.EqualAsync();
        await ring.KillAsync("n3");
        await ring.RingOfAsync("n1", "n2");
        Assert.Equal(HttpStatusCode.OK, (await CallAsync("n1", stolen, HttpMethod.Delete, $"tokens/{stolen["id"]}")).Status);
        await ring.KillAsync("n1");
        await ring.KillAsync("n2");
        await ring.RunAsync("start n3 --no-wait");
        await ring.RingOfAsync("n3");
        var (_, made) = await CallAsync("n3", stolen, HttpMethod.Post, "tokens");
        Assert.Equal(HttpStatusCode.OK, (await CallAsync("n3", made, HttpMethod.Get, "held-grants")).Status);
        foreach (var node in (string[])["n1", "n2"])
            await ring.RunAsync($"start {node} --no-wait");
        await ring.RingOfAsync("n1", "n2", "n3");

        await ring.FindingAsync(ProblemKind.HoldsGrants);
        await ring.RunAsync("status", ExitCodes.Unhealthy);
        await AllAnswerAsync(made, HttpStatusCode.Unauthorized);

        var own = await FromShellAsync();
        var held = Assert.Single((await CallAsync("n2", own, HttpMethod.Get, "held-grants")).Body["items"]!.AsArray());
        await CallAsync("n2", own, HttpMethod.Post, $"held-grants/{held!["id"]}/confirm");
        await AllAnswerAsync(made, HttpStatusCode.OK);
        await ring.UntilAsync(s => s.Problems.All(p => p.Problem != ProblemKind.HoldsGrants.Name), "no question is left");
        await ring.EqualAsync();
    }

    /// <summary>As on a machine that has no file with a token.</summary>
    private async Task<JsonNode> FromShellAsync()
    {
        var file = ring.Local.Folder.TokenFile;
        File.Move(file, $"{file}.away");
        try
        {
            return JsonNode.Parse(await ring.RunAsync($"token create --account administrator --board {ring.BoardOf("n2")} --json"))!;
        }
        finally
        {
            File.Move($"{file}.away", file);
        }
    }

    private async Task AllAnswerAsync(JsonNode token, HttpStatusCode status)
    {
        foreach (var node in ring.Names)
            await Eventually.RowsAsync(
                async () => (await CallAsync(node, token, HttpMethod.Get, "held-grants")).Status == status,
                () => $"{node} does not answer {status}"
            );
    }

    private async Task<(HttpStatusCode Status, JsonNode Body)> CallAsync(string node, JsonNode token, HttpMethod method, string path)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors());
        await Eventually.IsTrueAsync(async () => (await ring.GetAsync($"{ring.BoardOf(node)}/health/ready")).IsSuccessStatusCode);
        using var request = new HttpRequestMessage(method, $"{ring.BoardOf(node)}/api/v1/{path}");
        request.Headers.Authorization = new("Bearer", (string?)token["token"]);
        request.Content = method == HttpMethod.Post ? JsonContent.Create(new { }) : null;
        using var answer = await http.SendAsync(request, Cancel);
        return (answer.StatusCode, JsonNode.Parse(await answer.Content.ReadAsStringAsync(Cancel))!);
    }
}
