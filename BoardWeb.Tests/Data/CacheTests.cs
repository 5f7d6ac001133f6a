using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Tables;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

public sealed class CacheTests
{
    private readonly Versions _versions = new();
    private readonly Cache<string, string> _cache;
    private readonly TaskCompletionSource<string> _result = new();
    private int _loads;

    public CacheTests() => _cache = new(10, _versions, (_, _) => _versions.Of(CoreTables.Post)) { SizeOf = text => text.Length };

    [Fact]
    public void The_version_of_many_subjects_is_the_highest_of_theirs()
    {
        // With so few slots, subjects share them.
        var versions = new Versions(slots: 16);
        Table[] tables = [CoreTables.Post, CoreTables.Topic, CoreTables.Decision];
        List<Guid> ids = [.. Enumerable.Range(1, 7).Select(i => new Guid(i, 0, 0, new byte[8]))];
        for (var row = 0; row < 30; row++)
        {
            if (row == 20)
                versions.AddAll();
            versions.Add(tables[row % tables.Length], ids[row % ids.Count]);
            for (var count = 1; count <= ids.Count; count++)
                Assert.Equal(
                    ids[..count].Max(id => versions.Of(id, CoreTables.Post, CoreTables.Topic)),
                    versions.OfAny(ids[..count], CoreTables.Post, CoreTables.Topic)
                );
        }
    }

    /// <summary>With one slot for each subject, about 30 would be outdated.</summary>
    [Fact]
    public void Many_new_rows_of_one_table_do_not_outdate_the_subjects_of_others()
    {
        var account = Guid.NewGuid();
        Table[] quiet = [CoreTables.Account, CoreTables.Decision, CoreTables.LoginKey];
        Array.ForEach(quiet, table => _versions.Add(table, account));
        var since = _versions.Now;
        for (var i = 0; i < 300_000; i++)
            _versions.Add(CoreTables.DrawingEdit, Guid.NewGuid());
        Assert.Contains(quiet, table => _versions.Of(account, table) <= since); // by chance, two tables can share a version
        _versions.Add(CoreTables.Decision, account);
        Assert.Equal(_versions.Now, _versions.Of(account, quiet));
    }

    [Fact]
    public void Rows_outdate_their_subjects_and_almost_no_others()
    {
        var changed = Enumerable.Range(0, 40).Select(_ => Guid.NewGuid()).ToList();
        changed.ForEach(id => _versions.Add(CoreTables.Post, id));
        Assert.All(changed.Index(), row => Assert.True(_versions.Of(row.Item, CoreTables.Post) > row.Index));
        Assert.InRange(Enumerable.Range(0, 100_000).Count(_ => _versions.Of(Guid.NewGuid(), CoreTables.Post) > 0), 0, 5);
    }

    /// <summary>About 250 are expected, with a standard deviation of 16.</summary>
    [Fact]
    public void Most_members_keep_their_values_while_others_write_thousands_of_rows()
    {
        for (var i = 0; i < 30_000; i++)
            _versions.Add(CoreTables.ReadMark, Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid());
        Assert.InRange(Enumerable.Range(0, 10_000).Count(_ => _versions.Of(Guid.NewGuid(), CoreTables.ReadMark) > 0), 0, 500);
    }

    [Fact]
    public async Task Callers_share_one_load_even_if_the_first_one_leaves()
    {
        using var leaves = new CancellationTokenSource();
        var (first, others) = (GetAsync(leaves.Token), Enumerable.Range(0, 20).Select(_ => GetAsync()).ToList());
        await leaves.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        _result.SetResult("shared");
        Assert.All([.. await Task.WhenAll(others), await GetAsync()], text => Assert.Equal("shared", text));
        Assert.Equal(1, _loads);
    }

    [Fact]
    public async Task A_caller_after_a_change_does_not_get_a_load_that_began_before_it()
    {
        var before = GetAsync();
        _versions.Add(CoreTables.Post);
        var after = GetAsync();
        _result.SetResult("old");
        Assert.Equal(("old", "load 2"), (await before, await after));
    }

    [Fact]
    public async Task A_failure_reaches_all_callers_and_is_not_kept()
    {
        var callers = new[] { GetAsync(), GetAsync() };
        _result.SetException(new TimeoutException());
        foreach (var caller in callers)
            await Assert.ThrowsAsync<TimeoutException>(() => caller);
        Assert.Equal("load 2", await GetAsync());
    }

    [Fact]
    public async Task Only_its_own_rows_an_import_and_a_reset_outdate_a_value()
    {
        _result.SetResult("first");
        await GetAsync();
        _versions.Add(CoreTables.ReadMark);
        Assert.Equal("first", await GetAsync());
        _versions.Add(CoreTables.ImportNote);
        Assert.Equal("load 2", await GetAsync());
        _versions.AddAll();
        Assert.Equal("load 3", await GetAsync());
    }

    [Fact]
    public void A_value_that_is_checked_once_is_checked_again_after_each_row()
    {
        var checks = 0;
        var cache = new Cache<int, int>(1, _versions, VersionOf) { ChecksOnce = true };
        cache.Put(0, 0);
        _versions.Add(CoreTables.ReadMark);
        Assert.Equal((true, true, 1), (cache.TryGet(0, out _), cache.TryGet(0, out _), checks));
        _versions.Add(CoreTables.Post);
        Assert.Equal((false, false), (cache.TryGet(0, out _), cache.TryGet(0, out _)));

        long VersionOf(int key, int value)
        {
            checks++;
            return _versions.Of(CoreTables.Post);
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("role")]
    [InlineData("sixteen letters!")]
    [InlineData("Jürgen Müller!")]
    public void A_text_and_its_bytes_are_the_same_subject(string text)
    {
        _versions.Add(CoreTables.Account, (object)System.Text.Encoding.UTF8.GetBytes(text));
        Assert.Equal(_versions.Now, _versions.Of(text, CoreTables.Account));
    }

    [Fact]
    public void A_full_cache_makes_room_by_the_least_recently_used_values()
    {
        _cache.Put("used", "1234");
        _cache.Put("unused", "1234");
        _cache.TryGet("used", out _);
        _cache.Put("too large", "12345678901");
        _cache.Put("new", "1234");
        Assert.Equal(["used", "new"], "used,unused,too large,new".Split(',').Where(key => _cache.TryGet(key, out _)));
    }

    [Fact]
    public void Values_that_are_used_once_do_not_push_out_those_that_were_used_again()
    {
        var (cache, regular) = (new Cache<int, int>(100), Enumerable.Range(0, 50).ToList());
        regular.ForEach(key => cache.Put(key, 0));
        regular.ForEach(key => cache.TryGet(key, out _));
        for (var key = 100; key < 10_000; key++)
            cache.Put(key, 0);
        Assert.All([.. regular, 9990], key => Assert.True(cache.TryGet(key, out _)));
    }

    [Fact]
    public void A_flood_of_clients_does_not_renew_the_quota_of_an_active_one()
    {
        var buckets = new LeakyBuckets<int>(1, TimeSpan.FromDays(1), TimeProvider.System);
        buckets.Add(0, 2);
        for (var client = 1; client < 110_000; client++)
        {
            buckets.Add(client, 1);
            Assert.NotNull(buckets.WaitFor(0, 0));
        }
    }

    private Task<string> GetAsync(CancellationToken cancel = default) =>
        _cache.GetAsync("key", () => ++_loads == 1 ? _result.Task : Task.FromResult($"load {_loads}"), cancel).AsTask();
}
