using Connect.Cli.Local;
using Connect.Node.Settings;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Replication;

/// <summary>A crash of the machine can leave a file empty, cut off or filled with zeros.</summary>
public sealed class DamagedFileTests(TestServers servers)
{
    private const string TwoLogs = "./binlog.999999\n./binlog.1000000\n";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory, Trait("Run", "slow")]
    [InlineData("master-second.info")]
    [InlineData("master.info multi-master.info relay-log.info relay.index relay.0* binlog.index", Traits = ["Run", "all"])]
    [InlineData("relay-log-second.info relay-second.index relay-second.0*", Traits = ["Run", "all"])]
    public Task MariaDB_starts_with_a_damaged_replication_file_and_uses_both_sources_again(string patterns) =>
        DamageAsync(Engine.MariaDB, patterns);

    [Fact, Trait("Run", "all")]
    public Task MySQL_starts_with_damaged_replication_files_and_uses_both_sources_again() =>
        DamageAsync(Engine.MySQL, "relay* binlog.index");

    private async Task DamageAsync(Engine engine, string patterns)
    {
        var trio = await servers.StartManyAsync(engine, 3);
        var (first, second, node) = (trio[0], trio[1], trio[2]);
        node.StartsAsNode = true;
        await ReplicateAsync();
        Func<byte[], byte[]>[] damages = [bytes => new byte[bytes.Length], bytes => bytes[..Math.Min(12, bytes.Length / 2)], _ => []];
        foreach (var (pattern, damage) in patterns.Split(' ').SelectMany(pattern => damages.Select(damage => (pattern, damage))))
        {
            TestContext.Current.TestOutputHelper!.WriteLine($"{pattern}, damage {Array.IndexOf(damages, damage)}");
            node.Kill();
            var files = Directory.GetFiles(node.DataFolder, pattern);
            Assert.NotEmpty(files);
            foreach (var file in files)
                await File.WriteAllBytesAsync(file, damage(await File.ReadAllBytesAsync(file, Cancel)), Cancel);
            await node.StartAsync();
            await ReplicateAsync();
        }
        foreach (var server in trio)
            server.Dispose();

        async Task ReplicateAsync()
        {
            await RingStories.PointAsync(node, first);
            await RingStories.RunningAsync(node);
            await ReturnTests.AddSecondAsync(node, second);
            await Task.WhenAll(first.WriteAsync(1), second.WriteAsync(1));
            var written = await PostsAsync(first) + await PostsAsync(second);
            await Eventually.IsTrueAsync(async () => await PostsAsync(node) == written, node.Log);
        }

        static Task<int> PostsAsync(TestServer server) => server.AdminAsync<int>("SELECT COUNT(*) FROM connect.post");
    }

    [Theory]
    [InlineData(TwoLogs, TwoLogs)]
    [InlineData("", TwoLogs)]
    [InlineData("\0\0\0\0", TwoLogs)]
    [InlineData("./binlog.999999\n", TwoLogs)]
    [InlineData("./binlog.999999\n./binlog.10\0\0", TwoLogs)]
    [InlineData("./binlog.000007\n" + TwoLogs, TwoLogs)]
    [InlineData(TwoLogs + TwoLogs, TwoLogs)]
    [InlineData("./binlog.1000000\n", "./binlog.1000000\n")]
    public async Task The_list_of_binary_logs_loses_missing_logs_and_regains_later_ones(string list, string mended)
    {
        using var folder = new TemporaryFolder();
        foreach (var log in (string[])["binlog.999999", "binlog.1000000", "binlog.1000000.idx"])
            await File.WriteAllBytesAsync(folder.At(log), [0xFE, .. "bin"u8], Cancel);
        await File.WriteAllBytesAsync(folder.At("binlog.1000001"), new byte[4], Cancel);
        Assert.Equal(mended, await MendedAsync(folder, "binlog.index", list));
    }

    [Theory]
    [InlineData("binlog.state", "1-1-20\n2-2-7\n", "1-1-20\n2-2-7\n")]
    [InlineData("binlog.state", "1-1-20\n2-2-", null)]
    [InlineData("binlog.state", "\0\0\0", null)]
    [InlineData("binlog.state", "", null)]
    [InlineData("multi-master.info", "second\nown\n", "own\n")]
    [InlineData("multi-master.info", "sec\0\0\0\0", "")]
    public async Task Only_what_is_damaged_or_belongs_to_the_second_source_is_removed(string file, string content, string? mended)
    {
        using var folder = new TemporaryFolder();
        Assert.Equal(mended, await MendedAsync(folder, file, content));
    }

    private static async Task<string?> MendedAsync(TemporaryFolder folder, string file, string content)
    {
        await File.WriteAllTextAsync(folder.At(file), content, Cancel);
        await ServerPrograms.MendAsync(folder.Path, Cancel);
        return File.Exists(folder.At(file)) ? await File.ReadAllTextAsync(folder.At(file), Cancel) : null;
    }
}
