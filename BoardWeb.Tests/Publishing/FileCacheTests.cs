using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Metrics;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Security;
using Connect.RingDaemon.Pools.Cache;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>Both boards use a real Redis server.</summary>
[Trait("Run", "slow")]
public sealed class FileCacheTests(MariaDbStage ring) : IAsyncLifetime
{
    private LocalRedis _redis = null!;
    private CacheServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        _redis = new(ring.A.Settings, ring.A.Service<IClusterKeys>(), TimeProvider.System);
        await _redis.StartAsync(1, default);
        _server = (await _redis.ListAsync(default))[0];
        await UseAsync(new([_server.Address]));
    }

    public async ValueTask DisposeAsync()
    {
        await UseAsync(Node.Pools.CacheLayout.None);
        _redis.Release();
    }

    [Fact]
    public async Task Cached_pictures_of_posts_and_galleries_cause_no_query()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        var photo = Photo(500); // two items
        await JsonAsync(gallery.UploadAsync(gallery.Member, "cat", photo));
        var used = await UploadAsync();
        using var guest = ring.B.Client();
        await CachedAsync(async () => Assert.Equal(photo, await gallery.ContentAsync(gallery.Member, "cat")));
        await CachedAsync(() => guest.GetByteArrayAsync(used));

        // Other keys and posts do not matter.
        await JsonAsync(gallery.UploadAsync(gallery.Admin, "dog", Photo()));
        await ring.TopicAsync();
        using var trace = new SqlTrace();
        await guest.GetByteArrayAsync(used);
        Assert.DoesNotContain(trace.Statements, sql => sql.Contains("FROM file f", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_other_board_shows_a_replaced_picture_at_once_although_the_old_one_is_cached()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        using var reader = ring.Admin(ring.B);
        foreach (var photo in new[] { Photo(), Photo(), Photo() })
        {
            await JsonAsync(gallery.UploadAsync(gallery.Admin, "cat", photo));
            Assert.Equal(photo, await gallery.ContentAsync(reader, "cat"));
            await CachedAsync(() => gallery.ContentAsync(reader, "cat"));
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task A_replaced_picture_leaves_the_cache_nodes()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        await JsonAsync(gallery.UploadAsync(gallery.Admin, "cat", Photo()));
        var (content, cache) = ((await gallery.FileAsync("cat")).Whole, ring.B.Service<FileCache>());
        var key = Assert.Single(FileServing.CacheKeysOf(content));
        await CachedAsync(() => gallery.ContentAsync(gallery.Member, "cat"));
        await Wait.UntilAsync(
            async () =>
            {
                // The first lookup after a new version of the rows removes the item. Only a request stores it again.
                await gallery.ContentAsync(gallery.Member, "cat");
                return await ring.A.Service<FileCache>().FindAsync(key, (int)content.Size) is not null;
            },
            "both boards have it"
        );
        await JsonAsync(gallery.UploadAsync(gallery.Admin, "cat", Photo()));
        await Wait.UntilAsync(async () => await cache.FindAsync(key, (int)content.Size) is null, "the item is gone");
    }

    [Fact]
    public async Task A_cached_file_that_is_deleted_or_loses_its_post_is_refused_at_once()
    {
        using var admin = ring.Admin(ring.B);
        using var guest = ring.B.Client();
        var (deleted, (hidden, post)) = (await UploadAsync(), await PostAsync());
        await CachedAsync(() => guest.GetByteArrayAsync(deleted));
        await JsonAsync(admin.DeleteAsync($"/api/v1/files/{deleted.Split('/')[2]}"));
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync(deleted)).StatusCode);

        await CachedAsync(() => guest.GetByteArrayAsync(hidden));
        await JsonAsync(admin.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = "Without it" }));
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync(hidden)).StatusCode);
    }

    /// <summary>Earlier releases do not record which files a post uses.</summary>
    [Fact]
    public async Task A_file_follows_an_unrecorded_post_of_another_node_with_one_step()
    {
        using var admin = ring.Admin(ring.A);
        using var guest = ring.B.Client();
        var file = await JsonAsync(admin.PostAsync("/api/v1/files?name=a.png", new ByteArrayContent(Photo())), 201);
        var (address, topic) = ((string)file["address"]!, await ring.TopicAsync());
        var post = Guid.CreateVersion7(DateTimeOffset.UtcNow.AddHours(-1));
        await AssertAsync(HttpStatusCode.NotFound);
        var sql =
            $"INSERT INTO post (id,node,topic_id,author_id,body) SELECT 0x{post:N}, 4744, id, author_id, '[a]({address})' "
            + $"FROM topic WHERE id = 0x{topic:N}";
        await ring.SqlAsync(c => c.Execute(sql));
        await AssertAsync(HttpStatusCode.OK);
        await CachedAsync(() => guest.GetByteArrayAsync(address));
        await JsonAsync(admin.DeleteAsync($"/api/v1/posts/{post}"));
        await AssertAsync(HttpStatusCode.NotFound);

        async Task AssertAsync(HttpStatusCode status)
        {
            await ring.B.StepAsync();
            Assert.Equal(status, (await guest.GetAsync(address)).StatusCode);
        }
    }

    [Fact]
    public async Task A_content_that_a_repair_has_replaced_is_cached_again()
    {
        await using var board = await BoardNode.StartAsync(ring.Server, "n5");
        await board.ReadyAsync();
        board.Daemon.Cache = ring.A.Daemon.Cache;
        using var guest = board.Client();
        var address = await UploadAsync();
        var damaged = await guest.GetByteArrayAsync(address);
        await CachedAsync(() => guest.GetByteArrayAsync(address));
        var right = Array.ConvertAll(damaged, b => (byte)~b);
        Assert.NotEqual(
            0,
            await ring.SqlAsync(c => c.Execute("UPDATE file_part SET bytes = @right WHERE bytes = @damaged", new { right, damaged }))
        );
        var rows = board.Service<BoardDatabase>().Rows;
        board.Daemon.RowsVersion = "repaired";
        await Wait.UntilAsync(() => Task.FromResult(rows.HasEnded), "the board has the report");
        await board.StepAsync();
        await CachedAsync(async () => Assert.Equal(right, await guest.GetByteArrayAsync(address)));
        await ring.SqlAsync(c => c.Execute("UPDATE file_part SET bytes = @damaged WHERE bytes = @right", new { right, damaged }));
    }

    [Theory]
    [InlineData("-KILL")]
    [InlineData("-STOP")]
    public async Task A_dead_or_frozen_cache_node_causes_misses_and_no_errors(string signal)
    {
        using var guest = ring.B.Client(retries: false);
        var (address, misses) = (await UploadAsync(), ring.B.Service<BoardMetrics>().CacheMisses);
        var bytes = await guest.GetByteArrayAsync(address);
        await CachedAsync(() => guest.GetByteArrayAsync(address));
        await Process.Start("/bin/kill", [signal, _server.Id["process ".Length..]]).WaitForExitAsync();
        var before = misses.Value;
        for (var i = 0; i < 20; i++)
            Assert.Equal(bytes, await guest.GetByteArrayAsync(address));
        Assert.Equal(before + 20, misses.Value);
    }

    /// <summary>Repeats a request until it needs no statement. The cache nodes get items in the background.</summary>
    private static Task CachedAsync(Func<Task> request) =>
        Wait.UntilAsync(
            async () =>
            {
                using var trace = new SqlTrace();
                await request();
                return trace.Statements.Count == 0;
            },
            "a request without a query"
        );

    private async Task<string> UploadAsync() => (await PostAsync()).Address;

    private async Task<(string Address, Guid Post)> PostAsync()
    {
        using var admin = ring.Admin(ring.A);
        var file = await JsonAsync(admin.PostAsync("/api/v1/files?name=a.png", new ByteArrayContent(Photo())), 201);
        var topic = new { title = "A picture", body = (string)file["markdown"]! };
        var posted = await JsonAsync(admin.PostAsJsonAsync("/api/v1/channels/general/topics", topic), 201);
        return ((string)file["address"]!, (Guid)posted["postId"]!);
    }

    private async Task UseAsync(Node.Pools.CacheLayout layout)
    {
        (ring.A.Daemon.Cache, ring.B.Daemon.Cache) = (layout, layout);
        await Wait.UntilAsync(
                () => Task.FromResult(new[] { ring.A, ring.B }.All(node => node.Service<FileCache>().IsOn == layout.Nodes.Count > 0)),
                "the boards have the layout"
            )
            .WithJobAsync("usage", ring.A, ring.B);
    }
}
