using System.Collections.Concurrent;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>The move of docs/start/three-providers.md. The posts have no key, and their senders never repeat one.</summary>
[Trait("Run", "all"), Trait("Needs", "idle machine")]
public sealed class ProviderChangeStory(ITestOutputHelper output) : IAsyncDisposable
{
    private readonly HostedBoard _board = new() { HasZones = true };
    private readonly ConcurrentQueue<string> _posts = new();
    private readonly ConcurrentQueue<string> _failures = new();

    [Fact]
    public async Task All_three_machines_are_replaced_under_posts_without_a_failed_request()
    {
        await _board.StartAsync(delegates: true);
        await using var browser = await HostBrowser.ChromiumAsync(await _board.Internet.AddHostAsync());
        Assert.True(await browser.OpenAsync($"{HostedBoard.Url}/help"));
        var move = MoveAsync(await browser.ServerAsync());
        await Task.WhenAll(
            move,
            PostAsync("curl", move, body => _board.CallAsync(_board.Posts, new { body })),
            PostAsync("Chromium", move, body => SendAsync(browser, body))
        );
        Assert.True(_failures.IsEmpty, string.Join('\n', _failures));
        await _board.HasRepliesAsync(_posts);
    }

    public ValueTask DisposeAsync() => _board.DisposeAsync();

    private async Task SendAsync(HostBrowser browser, string body)
    {
        var answer = await browser.RunAsync(ScriptFor(body));
        Assert.True(answer.Split(' ')[0] is "201" or "202", answer);
    }

    private string ScriptFor(string body) =>
        $$"""
            const headers = { Authorization: 'Bearer {{_board.Token}}', 'Content-Type': 'application/json' };
            const answer = await fetch('{{_board.Posts}}', { method: 'POST', headers, body: JSON.stringify({ body: '{{body}}' }) });
            return `${answer.status} ${await answer.text()}`;
            """;

    /// <param name="used">The browser's machine. It leaves first.</param>
    private async Task MoveAsync(string used)
    {
        foreach (var (address, old) in _board.Machines.OrderBy(machine => machine.Key != used).ToList())
        {
            await _board.ServesAsync(await _board.AddMachineAsync());
            await _board.WholeAsync();
            await _board.DelegateAsync(without: address);
            output.WriteLine($"{DateTime.UtcNow:T} {address} leaves");
            await HostedBoard.CommandAsync(old, "leave");
            Assert.True(await old.StopAsync() == 0, old.Output);
            await HostedBoard.CommandAsync(old, "wipe", "--yes");
            await _board.Internet.SilenceAsync(address);
            _board.Machines.Remove(address);
            await old.DisposeAsync();
            output.WriteLine($"{DateTime.UtcNow:T} {address} is switched off");
            await _board.WholeAsync();
            await _board.CheckDelegationAsync();
        }
        Assert.Equal(_board.Machines.Keys.Order(), (await _board.ResolveAsync()).Order());
    }

    private async Task PostAsync(string sender, Task until, Func<string, Task> post)
    {
        List<TimeSpan> times = [];
        while (!until.IsCompleted)
        {
            var body = $"{sender} {times.Count}";
            var started = TimeProvider.System.GetTimestamp();
            if (await Record.ExceptionAsync(() => post(body)) is { } failure)
            {
                _failures.Enqueue($"{body}: {failure.Message}");
                output.WriteLine($"{DateTime.UtcNow:T} {body} failed: {failure.Message}");
                foreach (var (address, node) in _board.Machines.ToArray())
                    output.WriteLine($"{address}:\n{string.Join('\n', node.Output.Split('\n').TakeLast(20))}");
            }
            times.Add(TimeProvider.System.GetElapsedTime(started));
            _posts.Enqueue(body);
            await Task.Delay(TestInternet.Pause, TestContext.Current.CancellationToken);
        }
        output.WriteLine($"{sender}: {times.Count} posts, the slowest in {times.Max().TotalSeconds:0.0} s");
    }
}
