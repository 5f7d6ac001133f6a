using Connect.Node.Ring;
using Connect.RingDaemon.Convergence.Locks;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Convergence;

public sealed class LockTableTests
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(3);

    private readonly FakeTimeProvider _clock = new();
    private readonly LockTable _table;

    public LockTableTests() => _table = new(_clock);

    [Fact]
    public async Task Requests_for_one_document_get_the_lock_in_the_order_of_their_arrival()
    {
        var (first, second, third) = (Take("key"), Take("key"), Take("key"));
        Assert.True(await first.Granted);
        Assert.True(await Take("other").Granted);
        Assert.False(second.Granted.IsCompleted);
        Assert.True(_table.Release(first.Id));
        Assert.True(await second.Granted);
        Assert.False(third.Granted.IsCompleted);
        Assert.True(_table.Release(second.Id));
        Assert.True(await third.Granted);
    }

    [Fact]
    public async Task A_lock_on_the_collection_excludes_all_its_documents()
    {
        var (document, all, later) = (Take("key"), Take(""), Take("other"));
        Assert.False(all.Granted.IsCompleted);
        _table.Release(document.Id);
        Assert.True(await all.Granted);
        Assert.False(later.Granted.IsCompleted);
        _table.Release(all.Id);
        Assert.True(await later.Granted);
    }

    [Fact]
    public async Task A_request_that_gives_up_leaves_the_lock_with_its_holder()
    {
        var (holder, waiting) = (Take("key"), Take("key"));
        _clock.Advance(Wait);
        Assert.False(await waiting.Granted);
        Assert.True(_table.Release(holder.Id));
    }

    [Fact]
    public async Task An_old_lock_passes_to_the_next_request_and_its_holder_learns_that()
    {
        var (stalled, unwanted) = (Take("key"), Take("other"));
        _clock.Advance(DocumentLock.Lifetime - Wait / 2);
        var next = Take("key");
        Assert.False(next.Granted.IsCompleted);
        _clock.Advance(Wait / 2);
        Assert.True(await next.Granted);
        Assert.False(_table.Release(stalled.Id));
        Assert.True(_table.Release(unwanted.Id));
    }

    private (Guid Id, Task<bool> Granted) Take(string key)
    {
        var request = new DocumentLock(Guid.NewGuid(), "stock", key, (int)Wait.TotalMilliseconds, Majority: false);
        return (request.Id, _table.TakeAsync(request, CancellationToken.None));
    }
}
