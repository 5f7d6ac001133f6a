using System.Security.Cryptography;
using Connect.Backup.Format;
using Connect.Backup.Objects;
using Connect.Backup.Stores;
using Connect.Node;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Backup;

[Trait("Run", "slow")]
public sealed class ObjectListTests : IDisposable
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(100);

    private readonly TemporaryFolder _temporary = new();
    private readonly Guid _ring = Guid.NewGuid();

    public void Dispose() => _temporary.Dispose();

    [Fact]
    public async Task Only_copies_that_no_stored_or_running_backup_of_the_ring_needs_are_deleted()
    {
        using var store = new FolderStore(_temporary.Path);
        var (stored, running) = (await BeginAsync(store, _ring, daysAgo: 50), await BeginAsync(store, _ring, daysAgo: 1));
        var (deleted, abandoned) = (await BeginAsync(store, _ring, daysAgo: 2), await BeginAsync(store, _ring, daysAgo: 8));
        var foreign = await BeginAsync(store, Guid.NewGuid(), daysAgo: 50);
        await File.WriteAllTextAsync(store.Locate(stored.Name), "");

        Assert.Equal(2, await new ObjectLists(store, _ring, SilentProgress.Instance).PruneAsync([deleted.Name], Now, default));

        foreach (var (_, copies) in new[] { stored, running, foreign })
            await copies.CheckAllAsync(default);
        foreach (var (_, copies) in new[] { deleted, abandoned })
            Assert.Single(await copies.AbsentAsync(default));
    }

    [Fact]
    public async Task A_backup_waits_for_a_deletion_that_began_before_its_list()
    {
        using var store = new FolderStore(_temporary.Path);
        var held = $"{BackupObjects.FolderOf(_ring)}/other.lock";
        await store.PutAsync(held, _ => Task.CompletedTask, default);
        using var stop = new CancellationTokenSource();
        var lists = new ObjectLists(store, _ring, new Cancelling(stop));
        var name = BackupName.Of(TestBackups.Empty with { RingId = _ring });

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => lists.ReserveAsync(name, ObjectsOf(Guid.NewGuid()), stop.Token));

        await store.DeleteAsync(held, default);
        await lists.ReserveAsync(name, ObjectsOf(Guid.NewGuid()), default);
    }

    [Theory]
    [InlineData(5, 1L << 30, 2)]
    [InlineData(20_000, 10, 8192)]
    public async Task Verified_backups_read_the_old_copies_in_turn(int count, long size, int atOnce)
    {
        using var store = new FolderStore(_temporary.Path);
        var objects = new BackupObjects("key", Enumerable.Range(0, count).ToDictionary(_ => Guid.NewGuid(), _ => size), []);
        HashSet<Guid> absent = [objects.Sizes.Keys.First()],
            read = [];
        Task<ObjectShare> NextAsync() => ObjectShare.NextAsync(store, _ring, objects, absent, default);
        var unfinished = await NextAsync();
        Assert.True(unfinished.Contents.SetEquals((await NextAsync()).Contents));

        for (var night = 0; night < 3; night++)
        {
            var share = await NextAsync();
            Assert.Equal(atOnce, share.Contents.Count);
            read.UnionWith(share.Contents);
            await share.EndAsync(default);
        }

        Assert.Equal(absent.Single(), Assert.Single(objects.Sizes.Keys.Except(read)));
    }

    [Theory]
    [InlineData(1, 16_384)]
    [InlineData(1_050_000, 1_110_000)]
    public async Task Copies_of_similar_sizes_look_alike_and_give_their_exact_bytes(int one, int other)
    {
        using var store = new FolderStore(_temporary.Path);
        var objects = new BackupObjects("key", new Dictionary<Guid, long> { [Guid.NewGuid()] = one, [Guid.NewGuid()] = other }, []);
        var copies = new ObjectCopies(store, _ring, objects);
        foreach (var (content, size) in objects.Sizes)
        {
            var (bytes, read) = (RandomNumberGenerator.GetBytes((int)size), new byte[size]);
            await copies.WriteAsync(content, () => Enumerable.Repeat<ReadOnlyMemory<byte>>(bytes, 1).ToAsyncEnumerable(), default);
            await copies.ReadAsync(content, plain => plain.ReadExactlyAsync(read).AsTask(), default);
            Assert.Equal(bytes, read);
        }

        var files = new DirectoryInfo(store.Locate($"files-{_ring.ToString()[^8..]}")).GetFiles();
        Assert.Equal(2, files.Length);
        Assert.Equal(files[0].Length, files[1].Length);
        Assert.All(files, file => Assert.Matches(@"\A[0-9a-f]{64}\.age\z", file.Name));
    }

    private static BackupObjects ObjectsOf(Guid content) => new("key", new Dictionary<Guid, long> { [content] = 3 }, []);

    /// <summary>A backup with one content, up to its publication.</summary>
    private static async Task<(string Name, ObjectCopies Copies)> BeginAsync(FolderStore store, Guid ring, int daysAgo)
    {
        var (content, name) = (Guid.NewGuid(), BackupName.Of(TestBackups.Empty with { RingId = ring, CreatedAt = Now.AddDays(-daysAgo) }));
        await new ObjectLists(store, ring, SilentProgress.Instance).ReserveAsync(name, ObjectsOf(content), default);
        var copies = new ObjectCopies(store, ring, ObjectsOf(content));
        await copies.WriteAsync(content, () => Enumerable.Repeat<ReadOnlyMemory<byte>>(new byte[3], 1).ToAsyncEnumerable(), default);
        return (name.Text, copies);
    }

    /// <summary>Ends the command when it says that it waits.</summary>
    private sealed class Cancelling(CancellationTokenSource stop) : IRingProgress
    {
        public void Doing(string what) => stop.Cancel();
    }
}
