using System.Net.Http.Json;
using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon.LoadBalancing;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>HAProxy's quick probe in front of real boards.</summary>
[Collection<MariaDbRing>, Trait("Run", "slow")]
public sealed class ProbeStories(MariaDbRing ring)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_edit_leaves_a_frozen_board_which_does_not_write_it_over_the_next_edit_when_it_thaws()
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.Balancer, "the first text");
        await ring.EverywhereAsync();
        var post = (await ring.PostsOnAsync("n1")).Single(p => p.Value == "the first text").Key;
        var probed = new HaproxyRuntime(ring.Local.Folder.HaproxySocket, HaproxyProbe.Backend, TimeSpan.FromMinutes(1));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors());
        http.BaseAddress = new(ring.Balancer);
        http.DefaultRequestHeaders.Authorization = new("Bearer", SecretFile.Read(ring.Local.Folder.TokenFile).Trim());
        var (frozen, round) = ("", 0);
        // On a busy machine, HAProxy can find the board silent before the first edit is sent. Such a round shows nothing.
        await Eventually.IsTrueAsync(async () =>
        {
            await Eventually.IsTrueAsync(async () => (await probed.StatesAsync(Cancel)).Count(node => node.TakesTraffic) == 3);
            // The cookie of the load balancer leads the first edit to the node of this page.
            using var page = await http.GetAsync("/health/live", Cancel);
            frozen = page.Headers.GetValues("X-Connect-Node").Single();
            var before = await RetriesAsync();
            await ring.KillAsync(frozen, Target.Web, Signal.Stop);
            try
            {
                await EditAsync($"the old edit {++round}");
                await EditAsync($"the new edit {round}");
            }
            finally
            {
                await ring.KillAsync(frozen, Target.Web, Signal.Cont);
            }
            return await RetriesAsync() != before;
        });

        await ring.HealthyAsync();
        await ring.PostAsync(ring.BoardOf(frozen), "after the thaw");
        foreach (var node in ring.Names)
        {
            Dictionary<string, string> shown = [];
            await Eventually.RowsAsync(
                async () =>
                    (shown = await ring.PostsOnAsync(node)).ContainsValue("after the thaw") && shown[post] == $"the new edit {round}",
                () => $"{node} shows {string.Join(", ", shown.Values)}"
            );
        }

        // The requests that have left the frozen node in the backend of the probe.
        async Task<string> RetriesAsync()
        {
            var answer = await probed.CommandAsync($"show stat {HaproxyProbe.Backend} 4 -1", Cancel);
            var lines = answer.Split('\n').Select(line => line.Split(',')).ToList();
            return lines.Single(fields => fields[1] == frozen)[Array.IndexOf(lines[0], "wretr")];
        }

        async Task EditAsync(string body)
        {
            using var answer = await http.PutAsJsonAsync($"/api/v1/posts/{post}", new { body }, Cancel);
            Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(Cancel));
        }
    }
}
