using Connect.Node;

namespace Connect.RingDaemon.Tests.Foundation;

public sealed class NodeMemoryTests
{
    [Theory]
    [InlineData(768, 128, 384, 468, 6)] // a container of 1 GiB
    [InlineData(2048, 512, 819, 1250, 16)]
    [InlineData(4096, 1024, 1638, 2500, 32)]
    [InlineData(16_384, 7168, 6553, 2500, 32)]
    public void All_limits_follow_the_memory_and_fit_into_it_together(long total, int pool, long heap, int requests, long cache)
    {
        var memory = new NodeMemory(total);
        Assert.Equal((pool, heap, requests), (memory.BufferPoolMiB, memory.BoardHeapMiB, memory.OpenRequests));
        Assert.Equal((cache << 20, 10_000), (memory.CacheOf(32 << 20), memory.CacheOf(10_000)));
        Assert.InRange(memory.BufferPoolMiB + memory.BoardHeapMiB + (memory.OpenRequests * 3 * 112 / 1024), 0, total * 0.9);
    }

    [Theory]
    [InlineData(10_000, 384)]
    [InlineData(100_000, 512)]
    [InlineData(1_000_000, 768)]
    public void The_heap_grows_with_the_topics_up_to_the_whole_budget(int topics, long heap) =>
        Assert.Equal(heap, new NodeMemory(768).BoardHeapMiBWith(topics));
}
