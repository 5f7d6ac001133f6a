using System.Runtime.CompilerServices;
using Connect.Cli.Local;
using Connect.Node;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.Local;

public sealed class BufferPoolTests
{
    [Theory]
    [InlineData(576, 64)] // a container with 768 MiB
    [InlineData(768, 128)] // a container with 1 GiB
    [InlineData(1950, 384)]
    [InlineData(4096, 1024)]
    [InlineData(7900, 2048)]
    [InlineData(16_384, 7168)]
    [InlineData(262_144, 130_048)]
    public void The_share_of_a_machine_grows_with_its_memory(long memory, int size) =>
        Assert.Equal(size, new NodeMemory(memory).BufferPoolMiB);

    [Theory]
    [InlineData(0, 10_240, 128)]
    [InlineData(100, 10_240, 128)]
    [InlineData(110, 10_240, 256)]
    [InlineData(3000, 10_240, 4096)]
    [InlineData(8000, 10_240, 10_240)]
    [InlineData(300, 384, 384)]
    [InlineData(0, 64, 64)]
    public void The_pool_follows_the_data_up_to_the_share(long data, int share, int size) =>
        Assert.Equal(size, BufferPoolSize.For(data, share));

    [Theory]
    [InlineData("[mysqld]\r\n  innodb-buffer-pool-size=128M\r\n", true)]
    [InlineData("[mysqld]\ninnodb_buffer_pool_size = 1G", true)]
    [InlineData("[mysqld]\n# innodb_buffer_pool_size = 1G\ninnodb_buffer_pool_size_max = 1G", false)]
    public void The_size_of_an_operator_is_found(string options, bool isSet)
    {
        var folder = Directory.CreateTempSubdirectory("connect-options-");
        File.WriteAllText(Path.Combine(folder.FullName, "own.cnf"), options);
        var found = BufferPoolSize.IsSetIn(folder.FullName);
        folder.Delete(recursive: true);
        Assert.Equal(isSet, found);
    }

    [Theory]
    [InlineData(1024, 3, 128)]
    [InlineData(24_576, 1, 3072)]
    [InlineData(24_576, 3, 3072)]
    [InlineData(24_576, 12, 512)]
    public void The_nodes_of_a_local_ring_share_the_memory(long memory, int nodes, int size) =>
        Assert.Equal(size, BufferPool.OfLocalNode(memory, nodes, own: ""));

    [Fact]
    public void An_own_size_wins() => Assert.Equal(200, BufferPool.OfLocalNode(24_576, 3, "200"));

    [Theory]
    [InlineData("2G")]
    [InlineData("0")]
    [InlineData("-128")]
    [InlineData("1073741824")] // bytes
    public void An_invalid_size_names_its_variable(string own) =>
        Assert.StartsWith(
            $"CONNECT_BUFFER_POOL_MB is '{own}'",
            Assert.Throws<LocalRingException>(() => BufferPool.OfLocalNode(24_576, 3, own)).Message,
            StringComparison.Ordinal
        );

    /// <summary>Many rings of the tests run at the same time, and none has much data.</summary>
    [ModuleInitializer]
    internal static void KeepRingsSmall() => Environment.SetEnvironmentVariable(BufferPool.Variable, "128");
}
