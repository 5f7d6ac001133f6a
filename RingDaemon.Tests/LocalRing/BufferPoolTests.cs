using System.Runtime.CompilerServices;
using Connect.Cli.Local;

namespace Connect.RingDaemon.Tests.Local;

public sealed class BufferPoolTests
{
    [Theory]
    [InlineData(384, 128)]
    [InlineData(768, 128)] // a container with 1 GiB
    [InlineData(1950, 384)]
    [InlineData(4096, 1024)]
    [InlineData(7900, 2048)]
    [InlineData(16_384, 7168)]
    [InlineData(262_144, 130_048)]
    public void The_buffer_pool_of_a_machine_grows_with_its_memory(long memory, int size) => Assert.Equal(size, BufferPool.OfNode(memory));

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
