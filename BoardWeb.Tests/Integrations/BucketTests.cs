using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Amazon.S3;
using Amazon.S3.Model;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Integrations.FileStores;
using Connect.BoardWeb.Metrics;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Publishing.Files.Stores;
using Connect.BoardWeb.Ring;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Files;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Pools.Cache;
using Dapper;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Integrations;

/// <summary>Files on a real S3 server. Each story has boards of its own.</summary>
[Trait("Run", "all")]
public sealed class BucketTests
{
    private static readonly RingReport Whole = new() { Converged = true },
        Split = Whole with { Nodes = [new() { Name = "n3", State = NodeState.Unreachable }] };

    [Fact]
    public async Task A_file_in_the_bucket_is_served_through_the_gate_and_leaves_it_when_it_is_erased()
    {
        await using var bucket = await TestBucket.StartAsync();
        await using var stage = await StartAsync(bucket);
        using var admin = stage.A.Client(stage.Token, retries: false);
        using var guest = stage.B.Client(retries: false);
        var file = await UploadAsync(admin);
        var key = Assert.Single(await bucket.KeysAsync());
        Assert.Equal(0, await stage.SqlAsync(c => c.ExecuteScalar<int>("SELECT COUNT(*) FROM file_part")));
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync(file.Address)).StatusCode);

        var post = await PostAsync(admin, file);
        await stage.StepAsync();
        Assert.Equal(file.Bytes, await guest.GetByteArrayAsync(file.Address));
        using var range = new HttpRequestMessage(HttpMethod.Get, file.Address) { Headers = { Range = new(70_000, 70_009) } };
        Assert.Equal(file.Bytes[70_000..70_010], await (await guest.SendAsync(range)).Content.ReadAsByteArrayAsync());

        using var gallery = await CreateAsync(stage, "gallery");
        await JsonAsync(gallery.UploadAsync(gallery.Admin, "cat", Photo(500)));
        var ofPicture = (await bucket.KeysAsync()).Except([key]).ToList();
        Assert.True(ofPicture.Count > 1);
        await JsonAsync(gallery.UploadAsync(gallery.Admin, "cat", Photo()));
        var kept = (await bucket.KeysAsync()).Except([key, .. ofPicture]).ToList();

        await bucket.StopAsync();
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await guest.GetAsync(file.Address)).StatusCode);
        await JsonAsync(admin.PostAsync("/api/v1/files?name=a.txt", new StringContent("refused")), 503);
        await JsonAsync(admin.GetAsync($"/api/v1/topics/{await stage.TopicAsync()}/posts"));
        await JsonAsync(admin.PostAsJsonAsync($"/api/v1/posts/{post}/erase", new { reason = "private" }));
        await CleanAsync(stage);
        var time = new FakeTimeProvider();
        var sender = new SenderSelection(new() { Name = "n1", SenderSettleSeconds = 0 }, time);
        var (rows, cleanup) = (stage.A.Service<ContentRows>(), stage.A.Service<ContentCleanup>());
        using var watch = new CleanupWatch(rows, cleanup, stage.A.Service<WriteBatcher>(), sender, time);
        var job = watch.Jobs.Single();
        Assert.Null(job.PartFault()); // only the sender repeats the work
        sender.Update(
            new()
            {
                Name = "n1",
                Writable = true,
                Members = [new MemberState("n1", NodeState.Alive, 1)],
            }
        );
        await Wait.UntilAsync(() => Task.FromResult(job.PartFault() is BucketException), "the job reports the failed deletion");

        // An erasure does not wait for other members.
        stage.A.Daemon.Ring = Split;
        await bucket.StartAgainAsync();
        await Wait.UntilAsync(
            async () =>
            {
                await CleanAsync(stage);
                return (await bucket.KeysAsync()).SequenceEqual(kept);
            },
            "only the objects of the second picture are left"
        );
        Assert.Null(job.PartFault());
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync(file.Address)).StatusCode);
    }

    [Fact]
    public async Task Erasing_deletes_all_versions_and_the_owner_is_warned_of_a_bucket_that_keeps_them()
    {
        await using var bucket = await TestBucket.StartAsync();
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        await using var node = await MailServerPageTests.StartAsync(server, "n1");
        var s3 = bucket.Client;
        await s3.PutBucketVersioningAsync(
            new()
            {
                BucketName = bucket.Name,
                VersioningConfig = new() { Status = VersionStatus.Enabled },
            }
        );
        await s3.PutBucketAsync(new PutBucketRequest { BucketName = "locked", ObjectLockEnabledForBucket = true });
        var forADay = new ObjectLockConfiguration
        {
            ObjectLockEnabled = ObjectLockEnabled.Enabled,
            Rule = new()
            {
                DefaultRetention = new() { Mode = ObjectLockRetentionMode.Compliance, Days = 1 },
            },
        };
        await s3.PutObjectLockConfigurationAsync(new() { BucketName = "locked", ObjectLockConfiguration = forADay });
        using var owner = new PlainBrowser(node.Url);
        await owner.SignInAsync("administrator", token);
        await owner.GoAsync("/admin/files/store?preset=garage");

        const string Warning = "Erased files stay";
        (string, string)[] keys = [("Endpoint", bucket.Endpoint), ("AccessKey", bucket.AccessKey), ("SecretKey", bucket.SecretKey)];
        Assert.Contains(Warning, (await owner.SendAsync("#bucket", [("Bucket", "locked"), .. keys])).Body!.TextContent);
        Assert.Contains(Warning, (await owner.SendAsync("#test")).Body!.TextContent);
        Assert.NotNull((await owner.SendAsync("#bucket", ("Bucket", bucket.Name))).QuerySelector("#confirmation"));
        Assert.Equal("garage", node.Settings.Files.Region);

        using var admin = node.Client(token);
        var post = await PostAsync(admin, await UploadAsync(admin));
        var key = Assert.Single(await VersionsAsync());
        await s3.PutObjectAsync(
            new()
            {
                BucketName = bucket.Name,
                Key = key,
                ContentBody = "a second version",
            }
        );
        await s3.PutObjectAsync(
            new()
            {
                BucketName = bucket.Name,
                Key = $"{key}.other",
                ContentBody = "not of the board",
            }
        );
        await JsonAsync(admin.PostAsJsonAsync($"/api/v1/posts/{post}/erase", new { reason = "private" }));
        await node.Service<CleanupWatch>().LookAsync(wholly: true, default);
        Assert.Equal($"{key}.other", Assert.Single(await VersionsAsync()));

        async Task<List<string>> VersionsAsync() => (await s3.ListVersionsAsync(bucket.Name)).Versions.ConvertAll(version => version.Key);
    }

    [Fact]
    public async Task Cache_nodes_serve_a_file_of_the_bucket()
    {
        await using var bucket = await TestBucket.StartAsync();
        await using var stage = await StartAsync(bucket);
        using var admin = stage.Admin(stage.A);
        var redis = new LocalRedis(stage.A.Settings, stage.A.Service<IClusterKeys>(), TimeProvider.System);
        try
        {
            await redis.StartAsync(1, default);
            stage.A.Daemon.Cache = new([(await redis.ListAsync(default))[0].Address]);
            await Wait.UntilAsync(() => Task.FromResult(stage.A.Service<FileCache>().IsOn), "the board has the cache");
            var file = await UploadAsync(admin);
            await Wait.UntilAsync(
                async () =>
                {
                    Assert.Equal(file.Bytes, await admin.GetByteArrayAsync(file.Address));
                    return stage.A.Service<BoardMetrics>().CacheHits.Value > 0;
                },
                "the cache has the file"
            );
        }
        finally
        {
            redis.Release();
        }
    }

    [Fact]
    public async Task Unfinished_uploads_expire_only_when_they_are_old_and_all_members_answer()
    {
        await using var bucket = await TestBucket.StartAsync();
        await using var stage = await StartAsync(bucket);
        using var admin = stage.Admin(stage.A);
        var (stores, file) = (stage.A.Service<ContentStores>(), await UploadAsync(admin));
        var ofFile = await bucket.KeysAsync();
        foreach (var store in new[] { stores.Current, stores.Of("") })
        {
            var open = await stores.BeginAsync(store, Guid.CreateVersion7(), file.Bytes.Length, null, default);
            await stores.FillAsync(open, new MemoryStream(file.Bytes), default);
        }
        await CleanAsync(stage);
        Assert.Equal((2, 0), ((await bucket.KeysAsync()).Count, await DropsAsync(stage)));

        stage.A.Daemon.Ring = Split;
        var time = Ids.Bytes(Guid.CreateVersion7(DateTimeOffset.UtcNow.AddHours(-49)))[..6];
        await stage.SqlAsync(c => c.Execute("UPDATE upload SET id = CONCAT(@time, SUBSTRING(id, 7))", new { time }));
        await CleanAsync(stage);
        Assert.Equal((2, 0), ((await bucket.KeysAsync()).Count, await DropsAsync(stage)));

        stage.A.Daemon.Ring = Whole;
        await CleanAsync(stage);
        Assert.Equal(ofFile, await bucket.KeysAsync());
        Assert.Equal(1, await DropsAsync(stage));
        Assert.Equal(file.Bytes, await admin.GetByteArrayAsync(file.Address));
    }

    [Fact]
    public async Task A_file_stays_readable_and_keeps_its_object_when_its_place_rows_are_wrong()
    {
        await using var bucket = await TestBucket.StartAsync();
        await using var stage = await StartAsync(bucket);
        using var admin = stage.A.Client(stage.Token, retries: false);
        (stage.A.Daemon.Ring, stage.B.Daemon.Ring) = (Split, Split);
        var file = await UploadAsync(admin);

        // A move back has finished after the opposite one, which has dropped its parts.
        const string Late = "INSERT INTO content_place SELECT @id, node, content_id, '', size, NULL FROM content_place";
        await stage.SqlAsync(c => c.Execute(Late, new { id = Ids.Bytes(Guid.CreateVersion7(DateTimeOffset.UtcNow.AddSeconds(1))) }));
        Assert.Equal(file.Bytes, await admin.GetByteArrayAsync(file.Address));

        var time = Ids.Bytes(Guid.CreateVersion7(DateTimeOffset.UtcNow.AddHours(-49)))[..6];
        await stage.SqlAsync(c => c.Execute("UPDATE upload SET id = CONCAT(@time, SUBSTRING(id, 7))", new { time }));
        await stage.SqlAsync(c => c.Execute("DELETE FROM content_place"));
        stage.A.Daemon.Ring = Whole;
        await CleanAsync(stage);
        Assert.Single(await bucket.KeysAsync());
    }

    [Fact]
    public async Task Files_and_galleries_move_both_ways_also_on_two_nodes_at_once()
    {
        await using var bucket = await TestBucket.StartAsync();
        await using var stage = await StartAsync(bucket);
        using var admin = stage.Admin(stage.A);
        Use(FileStoreName.Database, stage.A, stage.B);
        using var gallery = await CreateAsync(stage, "gallery");
        var (photo, erased) = (Photo(500), await UploadAsync(admin));
        await JsonAsync(gallery.UploadAsync(gallery.Admin, "cat", photo));
        var contents = await stage.SqlAsync(c => c.ExecuteScalar<int>("SELECT COUNT(DISTINCT content_id) - 1 FROM file_part"));
        await JsonAsync(admin.PostAsJsonAsync($"/api/v1/posts/{await PostAsync(admin, erased)}/erase", new { reason = "private" }));
        SentFile[] files = [await UploadAsync(admin), await UploadAsync(admin), await UploadAsync(admin)];
        contents += files.Length;

        await JsonAsync(admin.PostAsync("/api/v1/files/move?to=s3", null), 409);
        Assert.Equal(contents, (await MoveAsync(stage, stage.A, "s3&dryRun=true")).Contents);
        Assert.Empty(await bucket.KeysAsync());
        Use(FileStoreName.S3, stage.A, stage.B);
        stage.A.Daemon.Ring = Split;
        using var once = stage.A.Client(stage.Token, retries: false);
        await JsonAsync(once.PostAsync("/api/v1/files/move?to=s3", null), 503);
        stage.A.Daemon.Ring = Whole;

        await Task.WhenAll(MoveAsync(stage, stage.A, "s3"), MoveAsync(stage, stage.B, "s3"));
        await AssertWholeAsync();
        Assert.Equal(contents, (await bucket.KeysAsync()).Count);
        Assert.Equal(0, (await MoveAsync(stage, stage.B, "s3")).Contents);

        Use(FileStoreName.Database, stage.A);
        for (var round = 0; round < 3; round++)
        {
            await Task.WhenAll(MoveAsync(stage, stage.A, "database"), MoveAsync(stage, stage.B, "s3"));
            await AssertWholeAsync();
        }
        Assert.True(await MoveAsync(stage, stage.A, "database") is { Done: true, Left: 0 });
        await AssertWholeAsync();
        Assert.Equal(0, (await MoveAsync(stage, stage.A, "database")).Contents);
        await bucket.StopAsync();
        await AssertWholeAsync();

        async Task AssertWholeAsync()
        {
            await CleanAsync(stage);
            await CleanAsync(stage); // a corrected row leaves further work
            foreach (var file in files)
                Assert.Equal(file.Bytes, await admin.GetByteArrayAsync(file.Address));
            Assert.Equal(photo, await gallery.ContentAsync(gallery.Admin, "cat"));
            Assert.Equal(HttpStatusCode.NotFound, (await admin.GetAsync(erased.Address)).StatusCode);
        }
    }

    [Fact]
    public async Task The_owner_sets_only_a_private_bucket_that_has_the_files()
    {
        await using var bucket = await TestBucket.StartAsync();
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        await using var a = await MailServerPageTests.StartAsync(server, "n1");
        await using var b = await MailServerPageTests.StartAsync(server, "n2");
        a.Daemon.Meet(("n2", b.Daemon.Url));
        await bucket.Client.PutBucketAsync("copy");
        await bucket.Client.PutBucketAsync("open");
        const string Policy = """
            {"Version":"2012-10-17","Statement":[
              {"Effect":"Allow","Principal":{"AWS":["*"]},"Action":["s3:GetObject"],"Resource":["arn:aws:s3:::open/*"]}]}
            """;
        await bucket.Client.PutBucketPolicyAsync("open", Policy);
        using var owner = new PlainBrowser(a.Url);
        await owner.SignInAsync("administrator", token);
        await owner.GoAsync("/admin/files/store");
        var secret = ("SecretKey", bucket.SecretKey);

        (string, string)[] first = [("Bucket", "s3://open/"), ("Endpoint", $" {bucket.Endpoint}/ "), ("AccessKey", bucket.AccessKey)];
        AssertRefused(await owner.SendAsync("#bucket", first), "Enter the secret");
        AssertRefused(await owner.SendAsync("#bucket", ("SecretKey", "a wrong secret")), "refuses this bucket or these keys");
        AssertRefused(await owner.SendAsync("#bucket", secret), "Anybody can read");
        Assert.NotNull((await owner.SendAsync("#bucket", ("Bucket", bucket.Name), secret)).QuerySelector("#confirmation"));
        Assert.Contains("The bucket works", (await owner.SendAsync("#test")).Body!.TextContent, StringComparison.Ordinal);
        Assert.Empty(await bucket.KeysAsync());

        b.Service<RingSettingsWatch>().ReadNow();
        using var admin = b.Client(token);
        var file = await UploadAsync(admin);
        var key = Assert.Single(await bucket.KeysAsync());
        AssertRefused(await owner.SendAsync("#remove"), "files move database");
        AssertRefused(await owner.SendAsync("#bucket", ("Bucket", "copy")), "lacks objects");
        await bucket.Client.CopyObjectAsync(bucket.Name, key, "copy", key);
        Assert.NotNull((await owner.SendAsync("#bucket")).QuerySelector("#confirmation"));
        await bucket.Client.DeleteObjectAsync(bucket.Name, key);
        b.Service<RingSettingsWatch>().ReadNow();
        Assert.Equal(file.Bytes, await admin.GetByteArrayAsync(file.Address));

        var log = (await owner.GoAsync("/moderation/log")).QuerySelector("main")!.TextContent;
        Assert.Contains($"{bucket.Endpoint}/copy", log, StringComparison.Ordinal);
        Assert.DoesNotContain(bucket.SecretKey, log, StringComparison.Ordinal);

        void AssertRefused(IHtmlDocument answer, string cause)
        {
            Assert.Equal(HttpStatusCode.UnprocessableEntity, owner.Status);
            Assert.Contains(cause, answer.QuerySelector("#refusal")!.TextContent, StringComparison.Ordinal);
        }
    }

    private static async Task<OwnStage> StartAsync(TestBucket bucket)
    {
        var stage = new OwnStage(Node.Settings.Engine.MariaDB);
        await stage.InitializeAsync();
        stage.A.Settings.Files = bucket.Settings;
        stage.B.Settings.Files = bucket.Settings;
        return stage;
    }

    private static void Use(FileStoreName store, params BoardNode[] nodes) => Array.ForEach(nodes, n => n.Settings.Files.Store = store);

    private static Task CleanAsync(StageOn stage) => stage.A.Service<CleanupWatch>().LookAsync(wholly: true, default);

    private static Task<int> DropsAsync(StageOn stage) =>
        stage.SqlAsync(c => c.ExecuteScalar<int>("SELECT COUNT(*) FROM content_place WHERE last_part IS NOT NULL"));

    private static async Task<SentFile> UploadAsync(HttpClient who)
    {
        var bytes = Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(200_000));
        var file = await JsonAsync(who.PostAsync("/api/v1/files?name=a.txt", new ByteArrayContent(bytes)), 201);
        return new((string)file["address"]!, (string)file["markdown"]!, bytes);
    }

    private static async Task<Guid> PostAsync(HttpClient who, SentFile file)
    {
        var topic = new { title = "A file", body = file.Markdown };
        return (Guid)(await JsonAsync(who.PostAsJsonAsync("/api/v1/channels/general/topics", topic), 201))["postId"]!;
    }

    /// <returns>The last line.</returns>
    private static async Task<MoveProgress> MoveAsync(StageOn stage, BoardNode node, string to)
    {
        using var admin = stage.Admin(node);
        using var answer = await admin.PostAsync($"/api/v1/files/move?to={to}", null);
        var lines = (await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync()).TrimEnd().Split('\n');
        return JsonNode.Parse(lines[^1])!.Read<MoveProgress>();
    }

    private sealed record SentFile(string Address, string Markdown, byte[] Bytes);
}
