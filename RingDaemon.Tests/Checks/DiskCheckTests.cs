using Connect.Node.Ring;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Tests.Cluster;
using Connect.RingDaemon.Tests.Local;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.RingDaemon.Tests.Checks;

public sealed class DiskCheckTests
{
    private const long GiB = 1L << 30;

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_disk_is_reported_before_the_node_leaves_the_ring()
    {
        var check = CheckOf(minFreeBytes: GiB);
        Assert.Empty(check.Judge("/data", new(110 * GiB, 20 * GiB)).Warnings);
        Assert.Single(check.Judge("/data", new(110 * GiB, 5 * GiB)).Warnings);
        Assert.Empty(check.Judge("/data", new(110 * GiB, GiB / 2)).Warnings); // the node has left, and says so itself
    }

    [Fact]
    public void A_disk_that_fills_up_is_reported_two_days_before()
    {
        var check = CheckOf(minFreeBytes: GiB);
        Assert.Empty(check.Judge("/data", new(110 * GiB, 105 * GiB)).Warnings);
        _time.Advance(TimeSpan.FromHours(1));
        var warning = Assert.Single(check.Judge("/data", new(110 * GiB, 101 * GiB)).Warnings);
        Assert.Contains("full in 25 h", warning.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(4, 200, "disk is almost full")]
    [InlineData(40, 5000, null)]
    [InlineData(40, 4000, "disk is filling up")]
    [InlineData(40, 600, "disk is almost full")]
    [InlineData(4000, 100_000, null)]
    [InlineData(4000, 20_000, "disk is filling up")]
    public void The_first_warning_fits_the_size_of_the_disk(long gibibytes, long freeMebibytes, string? warning)
    {
        var result = CheckOf().Judge("/data", new(gibibytes * GiB, freeMebibytes << 20));
        Assert.Equal(warning, result.Warnings.SingleOrDefault()?.Problem);
        Assert.All(result.Warnings, found => Assert.Contains(ProblemKind.Of(found.Problem)!, ProblemKind.Reminded));
    }

    [Theory]
    [InlineData(0, 0, null, null)]
    [InlineData(100_000, -1, null, null)]
    [InlineData(100_000, 10_000, null, null)]
    [InlineData(100_000, 9_000, "disk has few free inodes", null)]
    [InlineData(100_000, 0, null, "its disk is full")]
    public void A_disk_with_free_bytes_can_run_out_of_inodes(long inodes, long free, string? warning, string? problem)
    {
        var result = CheckOf().Judge("/data", new(40 * GiB, 30 * GiB, inodes, free));
        Assert.Equal((warning, problem), (result.Warnings.SingleOrDefault()?.Problem, result.Problems.SingleOrDefault()?.Problem));
    }

    [Fact]
    public void The_disk_of_the_state_folder_is_still_reported_when_it_is_full() =>
        Assert.Equal("0 MiB are free in /state", Assert.Single(CheckOf().Judge("/state", new(40 * GiB, 0)).Warnings).Reason);

    [Fact, Trait("Run", "slow")]
    public async Task The_inodes_of_a_real_disk_are_counted_and_two_folders_on_it_get_one_warning()
    {
        using var folder = new TemporaryFolder();
        var disk = Directory.CreateDirectory(folder.At("disk")).FullName;
        Assert.SkipUnless(
            await Shell.TryAsync("mount", "-t", "tmpfs", "-o", "size=1g,nr_inodes=500", "tmpfs", disk),
            "A disk of a certain size can only be made by root (mount -t tmpfs)."
        );
        try
        {
            var check = new DiskCheck(new() { StateFolder = $"{disk}/0", Database = { DataFolder = disk } }, _time);
            Assert.Empty((await check.RunAsync(default)).Warnings);
            for (var i = 0; i < 469; i++)
                Directory.CreateDirectory($"{disk}/{i}");
            var warning = Assert.Single((await check.RunAsync(default)).Warnings);
            Assert.StartsWith("30 of 500 inodes are free", warning.Reason, StringComparison.Ordinal);
        }
        finally
        {
            await Shell.TryAsync("umount", disk);
        }
    }

    [Fact]
    public void The_time_until_a_disk_is_full_is_estimated_from_the_last_hours()
    {
        var forecast = new DiskForecast();
        Assert.Null(forecast.Look(TimeSpan.Zero, 100, 10));
        Assert.Null(forecast.Look(TimeSpan.FromMinutes(10), 50, 10)); // an import, perhaps
        Assert.Equal(TimeSpan.FromHours(2), forecast.Look(TimeSpan.FromHours(1), 70, 10)); // 30 an hour, and 60 are left
        Assert.Null(forecast.Look(TimeSpan.FromHours(2), 200, 10)); // somebody has deleted files
    }

    private DiskCheck CheckOf(long minFreeBytes = 64 << 20) =>
        new(new() { Name = "n1", Database = { DataFolder = "/data", MinFreeBytes = minFreeBytes } }, _time);
}
