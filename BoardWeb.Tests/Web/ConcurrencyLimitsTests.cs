using Connect.BoardWeb.Web;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

public sealed class ConcurrencyLimitsTests
{
    [Fact]
    public async Task Each_key_has_its_own_permits_and_queue_and_is_forgotten_with_its_last_user()
    {
        using var limits = new ConcurrencyLimits<string>(_ => new() { PermitLimit = 1, QueueLimit = 1 });
        using var impatient = new CancellationTokenSource();
        var cancel = TestContext.Current.CancellationToken;
        var (first, other) = (limits.TryAcquire("a")!, limits.TryAcquire("b")!);
        Assert.Null(limits.TryAcquire("a"));
        var leaving = limits.AcquireAsync("a", impatient.Token).AsTask();
        Assert.Null(await limits.AcquireAsync("a", cancel));
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => leaving);

        var waiting = limits.AcquireAsync("a", cancel).AsTask();
        first.Dispose();
        first.Dispose();
        var second = (await waiting)!;
        Assert.Null(limits.TryAcquire("a"));
        Assert.Equal(2, limits.Count);
        second.Dispose();
        other.Dispose();
        Assert.Equal(0, limits.Count);
    }
}
