using System.Collections.Concurrent;
using System.Net;
using Connect.Backup.Snapshots;
using Connect.Backup.Support;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Tests.Local;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Backup;

/// <summary>A backup on an overloaded machine.</summary>
public sealed class BackupSourceTests : IRingProgress, IDisposable
{
    private static readonly Patience Patient = new(TimeSpan.FromMinutes(2), Answer: TimeSpan.FromMilliseconds(300), TimeSpan.Zero);

    private readonly TemporaryFolder _temporary = new();
    private readonly HttpListener _daemon = new();
    private readonly ConcurrentQueue<string> _steps = [];
    private readonly NodeSettings _node = new() { Name = "n1" };

    public BackupSourceTests()
    {
        ClusterKeys.Create(_node.KeyFile = _temporary.At("key"));
        _daemon.Prefixes.Add((_node.Daemon.Url = $"http://127.0.0.1:{FreePorts.Next()}") + "/");
    }

    void IRingProgress.Doing(string what) => _steps.Enqueue(what);

    public void Dispose()
    {
        _daemon.Close();
        _temporary.Dispose();
    }

    [Fact, Trait("Run", "slow")]
    public async Task It_waits_for_a_daemon_that_is_slow_and_for_a_node_that_is_behind_and_says_so()
    {
        Serve(() =>
            (Said("did not answer"), Said("90 s behind")) switch
            {
                (false, _) => null,
                (true, false) => 90,
                (true, true) => 0,
            }
        );
        Assert.Same(_node, await BackupSource.ChooseAsync([_node], Patient, this, default));
        Assert.True(Said("Waiting up to 2 minutes for n1: it is 90 s behind"));
    }

    [Fact]
    public async Task It_fails_if_the_node_stays_behind()
    {
        Serve(() => 90);
        var impatient = Patience.Default with { Limit = TimeSpan.Zero };
        var failure = await Assert.ThrowsAsync<BackupException>(() => BackupSource.ChooseAsync([_node], impatient, this, default));
        Assert.Contains("90 s behind", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_does_not_wait_for_a_daemon_that_does_not_run()
    {
        await Assert.ThrowsAsync<BackupException>(() => BackupSource.ChooseAsync([_node], Patience.Default, this, default));
        Assert.False(Said("Waiting"));
    }

    [Fact]
    public async Task A_long_step_is_shown_again()
    {
        var clock = new FakeTimeProvider();
        await using var progress = new RepeatedProgress(this, clock);
        progress.Doing("Writing");
        progress.Doing("Writing");
        clock.Advance(TimeSpan.FromSeconds(40));
        Assert.Equal(["Writing", "Writing (continued)"], _steps);
    }

    private bool Said(string words) => _steps.Any(step => step.Contains(words, StringComparison.Ordinal));

    /// <param name="lag">The node's lag in seconds; null for no answer.</param>
    private void Serve(Func<double?> lag)
    {
        _daemon.Start();
        _ = Task.Run(async () =>
        {
            while (await _daemon.GetContextAsync() is { } context) // Dispose ends the loop with an exception
            {
                if (lag() is not { } seconds)
                    continue;
                var own = new NodeStatus
                {
                    Name = "n1",
                    State = NodeState.Alive,
                    LagSeconds = seconds,
                };
                var body = System.Text.Encoding.UTF8.GetBytes(DaemonJson.Write(new RingReport { Nodes = [own] }).ToJsonString());
                _ = Task.Run(() => context.Response.Close(body, willBlock: true));
            }
        });
    }
}
