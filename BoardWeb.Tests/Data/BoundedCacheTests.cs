using Connect.BoardWeb.Data;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

public sealed class BoundedCacheTests
{
    [Fact]
    public void Entries_are_removed_when_the_current_ones_are_too_large_together()
    {
        var cache = new BoundedCache<string, int>(10, TimeProvider.System);
        cache.Put("kept", 1, size: 4);
        cache.Put("replaced", 1, size: 6);
        cache.Put("replaced", 2, size: 6);
        cache.Forget("replaced");
        cache.Put("next", 1, size: 6);
        Assert.NotNull(cache.Find("kept"));
        cache.Put("last", 1);
        Assert.Null(cache.Find("kept"));
        Assert.NotNull(cache.Find("last"));
    }
}
