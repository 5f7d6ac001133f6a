using Connect.Node.Pools;
using Connect.Node.Settings;
using Connect.RingDaemon.Pools;
using Connect.RingDaemon.Tests.Ring;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Pools;

public sealed class PoolSettingsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("pools-");
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(2, "ABABABABABABABAB")]
    [InlineData(3, "ABCABCABCABCABCA")]
    [InlineData(8, "ABCDEFGHABCDEFGH")]
    public void The_sixteen_ranges_of_MD5_go_to_the_nodes_in_turn(int nodes, string expected)
    {
        // The hashes are from RFC 1321.
        Assert.Equal([0x0, 0x9, 0xf], ((string[])["a", "abc", "message digest"]).Select(CacheLayout.RangeOf));
        var layout = new CacheLayout([.. "ABCDEFGH"[..nodes].Select(name => new CacheAddress($"{name}", "", 0, null))]);
        var keys = Enumerable.Range(0, 1000).Select(i => $"{i}").DistinctBy(CacheLayout.RangeOf).OrderBy(CacheLayout.RangeOf);
        Assert.Equal(expected, string.Concat(keys.Select(key => layout.NodeOf(key)!.Id)));
    }

    [Theory]
    [InlineData("n1 n2 n3", "n1")]
    [InlineData("n1? n2 n3", "n1")]
    [InlineData("n1! n2 n3", "n2")]
    [InlineData("n1~ n2= n3", "n2")]
    [InlineData("n1 n2! n3!", null)]
    [InlineData("n1! n2! n3 n4", null)]
    public void The_first_member_that_has_joined_controls_the_pools_if_it_has_a_majority(string view, string? controller) =>
        Assert.Equal(controller, PoolController.ControllerOf(Members.View(view))?.Name);

    [Fact]
    public void Invalid_changes_are_found()
    {
        PoolChange[] invalid =
        [
            new() { Mode = PoolMode.Manual, Size = 9 },
            new() { Mode = PoolMode.Manual, Size = 0 },
            new()
            {
                Mode = PoolMode.Automatic,
                Minimum = 5,
                Maximum = 4,
            },
            new() { Low = 20 },
            new() { High = 100 },
            new() { GrowRatio = 1 },
            new() { ShrinkRatio = 1 },
            new() { EverySeconds = 0 },
            new() { CapacityMegabytes = 0 },
        ];
        Assert.All(invalid, change => Assert.Single((change with { Pool = PoolKind.Cache }).ApplyTo(PoolSettings.Default).Faults()));
        Assert.NotEmpty(
            new PoolChange { Pool = PoolKind.Board, Metric = PoolMetric.Misses }
                .ApplyTo(PoolSettings.Default)
                .Faults()
        );
    }

    [Fact]
    public void An_automatic_pool_keeps_its_size_within_new_limits_and_ignores_the_size_of_a_form()
    {
        var manual = new PoolChange
        {
            Pool = PoolKind.Cache,
            Mode = PoolMode.Manual,
            Size = 6,
        }.ApplyTo(PoolSettings.Default);
        var automatic = new PoolChange
        {
            Pool = PoolKind.Cache,
            Mode = PoolMode.Automatic,
            Size = 2,
        };
        Assert.Equal(6, automatic.ApplyTo(manual).Cache.Size);
        Assert.Equal(4, (automatic with { Maximum = 4 }).ApplyTo(manual).Cache.Size);
    }

    [Fact]
    public void A_daemon_keeps_the_newest_valid_settings_across_a_restart()
    {
        var copy = NewCopy();
        copy.Merge(PoolSettings.Default with { Version = 7, CapacityMegabytes = 70 });
        copy.Merge(PoolSettings.Default with { Version = 6, CapacityMegabytes = 60 });
        copy.Merge(PoolSettings.Default with { Version = 8, CapacityMegabytes = -1 });
        Assert.Equal(70, NewCopy().Settings.CapacityMegabytes);
    }

    [Fact]
    public void A_daemon_keeps_thirty_minutes_of_history_and_forgets_the_layout_of_a_silent_controller()
    {
        var (copy, layout) = (NewCopy(), new CacheLayout([null]));
        for (var at = 0; at < 4000; at += 5)
            copy.Receive(new PoolSync(copy.Report with { History = [new(at - (at % 10), 10, 1, 3, 0, 0, Usage.None)] }, layout));
        Assert.Equal(Enumerable.Range(220, PoolSample.Kept).Select(step => 10L * step), copy.Report.History.Select(s => s.At));
        Assert.Same(layout, copy.Receive(Usage.None).Layout);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Empty(copy.Receive(Usage.None).Layout.Nodes);
    }

    private PoolCopy NewCopy() => new(new NodeSettings { StateFolder = _folder.FullName }, _time, NullLogger<PoolCopy>.Instance);
}
