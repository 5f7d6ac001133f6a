using System.Text.Json;
using Connect.Cli;
using Connect.Cli.Local;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Pools;
using Connect.Node.Ring;
using Connect.Node.Settings;
using static Microsoft.Playwright.Assertions;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>An operator uses the pools of a real ring, on the command line and in the console.</summary>
[Collection<MariaDbRing>, Trait("Part", "operations")]
public sealed class PoolStories(MariaDbRing ring, Chromium chromium) : IClassFixture<Chromium>, IAsyncDisposable
{
    private const int Pictures = 8;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        foreach (var pool in (string[])["cache", "board"])
            await CommandLine.RunAsync(["pool", "set", pool, "--off", "--data", ring.Folder], TextWriter.Null, TextWriter.Null);
    }

    [Fact, Trait("Run", "all")]
    public async Task The_console_sizes_the_cache_and_a_killed_cache_node_causes_no_error()
    {
        await ring.BeginAsync();
        using var gallery = new GalleryLoad(RingUnderTest.Open(ring.Folder));
        await gallery.UploadAsync(Pictures, Cancel);
        await using var reader = await chromium.ReaderAsync(ring.BoardOf("n2"));
        await reader.SignInAsync("administrator", SecretFile.Read(ring.Local.Folder.TokenFile).Trim());
        var (page, form) = (reader.Page, reader.Page.Locator("#policy-cache"));
        await page.GotoAsync("/ops/pools");
        await form.Locator("[name=Mode]").SelectOptionAsync("Automatic");
        await form.GetByLabel("Shrink below").FillAsync("30.5");
        await form.GetByText("Save").ClickAsync();
        await Expect(page.Locator("#refused")).ToContainTextAsync("less than the high one");
        await Expect(form.GetByLabel("Shrink below")).ToHaveValueAsync("30.5");
        await form.GetByLabel("Shrink below").FillAsync("2.5");
        await form.Locator("[name=Mode]").SelectOptionAsync("Manual");
        await form.GetByLabel("Number of nodes").FillAsync("2");
        await form.GetByText("Save").ClickAsync();
        await Expect(page.Locator("#cache.well li.well")).ToHaveCountAsync(2);

        var before = await UntilAsync(report => report.Cache.Workers.Sum(w => w.Items) == Pictures, gallery);
        await page.GetByText("Kill cache-1").ClickAsync();
        await UntilAsync(
            report => report.Cache is { IsSettled: true, Workers: [var first, _] } && first.Host != before.Cache.Workers[0].Host,
            gallery
        );
        Assert.Contains("Cache nodes: 2", await RunAsync(0, "list"), StringComparison.Ordinal);
        Assert.Contains("1 to 8", await RunAsync(1, "set", "cache", "--size", "9"), StringComparison.Ordinal);
        Assert.Contains("cache-1, cache-2", await RunAsync(1, "kill", "n2"), StringComparison.Ordinal);
        await RunAsync(0, "set", "cache", "--size", "3", "--dry-run");
        Assert.Equal((2, 2.5), (await UntilAsync(_ => true)).Settings.Cache is var policy ? (policy.Size, policy.Low) : default);
        await page.GotoAsync("/ops/audit?requested=1");
        await Expect(page.Locator(".entries li:has(.operator:text('@console'))")).ToContainTextAsync(["kill cache-1", "manual, size 2"]);
    }

    [Fact, Trait("Run", "all")]
    public async Task Another_node_takes_over_the_cache_of_a_killed_controller_and_an_automatic_cache_grows()
    {
        await ring.BeginAsync();
        const int Many = 80;
        using var gallery = new GalleryLoad(RingUnderTest.Open(ring.Folder));
        await gallery.UploadAsync(Many, Cancel);
        await RunAsync(0, "set", "cache", "--size", "1");
        var process = (await UntilAsync(report => report.Cache is { IsSettled: true, Size: 1 })).Cache.Workers[0].Host;
        await ring.KillAsync("n1");
        await ring.RingOfAsync("n2", "n3");
        await UntilAsync(report => report is { Controller: "n2", Cache: { IsSettled: true, Size: 1 } });
        Assert.Null(ProcessIdentity.Of(int.Parse(process["process ".Length..])) is { IsAlive: true } left ? left : null);

        // n1 returns with older settings.
        await RunAsync(0, "set", "cache", "--automatic", "--capacity", "1", "--max", "2", "--every", "5", "--grow-after", "5");
        await ring.StartAsync("n1");
        await UntilAsync(report => report is { Controller: "n1", Settings.CapacityMegabytes: 1 });
        await RunAsync(0, "set", "cache", "--size", "1");
        await RunAsync(0, "set", "cache", "--automatic");
        await UntilAsync(report => report.Cache is { IsSettled: true, Size: 2 }, gallery, Many);
        var audit = await ring.AskDaemonAsync<AuditReport>(HttpMethod.Get, "n1", "/v1/audit");
        var growth = audit.Items.First(entry => entry.Action == "grow the cache pool");
        // It grows only when the cache is full, which can take more than one period.
        Assert.Matches(@"^[0-9.]+ % misses, above 20 for [0-9]+ s; ratio 2$", growth.Evidence);
        await RunAsync(0, "set", "cache", "--capacity", "64", "--max", "8");
    }

    [Fact, Trait("Run", "all")]
    public async Task The_pool_adds_a_board_node_replaces_it_after_a_kill_and_drains_it_without_losing_a_post()
    {
        await ring.BeginAsync();
        Assert.Contains("Use 3 or more", await RunAsync(1, "set", "board", "--size", "2"), StringComparison.Ordinal);
        await using var posts = new SteadyPosts(ring, postsPerSecond: 5);
        await RunAsync(0, "set", "board", "--size", "4");
        await UntilAsync(report => report.Board is { IsSettled: true, Size: 4 });
        await ring.RingOfAsync("n1", "n2", "n3", "n4");
        await RunAsync(0, "kill", "n4");
        await UntilAsync(report => report.Board.Workers is [{ State: WorkerState.Failed }]);
        await UntilAsync(report => report.Board is { IsSettled: true, Size: 4 });
        await ring.RingOfAsync("n1", "n2", "n3", "n4");
        await RunAsync(0, "set", "board", "--size", "3");
        await UntilAsync(report => report.Board is { IsSettled: true, Size: 3 });
        await posts.StopAsync();
        await ring.HealthyAsync();
        await ring.EverywhereAsync();
    }

    [Fact, Trait("Run", "all")]
    public async Task The_buttons_resize_the_cache_and_page_and_command_show_a_dead_node()
    {
        await ring.BeginAsync();
        await using var reader = await chromium.ReaderAsync(ring.BoardOf("n2"));
        await reader.SignInAsync("administrator", SecretFile.Read(ring.Local.Folder.TokenFile).Trim());
        var page = reader.Page;
        await page.GotoAsync("/ops/pools");
        await Expect(page.Locator("#board.well li.well")).ToHaveCountAsync(3);
        foreach (var size in new[] { 1, 2 })
        {
            await page.Locator("#more-cache button").ClickAsync();
            await Expect(page.Locator("#cache.well li.well")).ToHaveCountAsync(size);
        }
        await page.Locator("#fewer-cache button").ClickAsync();
        await page.Locator("#sure button").ClickAsync();
        await Expect(page.Locator("#cache.well li.well")).ToHaveCountAsync(1);
        var audit = await ring.AskDaemonAsync<AuditReport>(HttpMethod.Get, "n1", "/v1/audit");
        Assert.Contains(
            "administrator",
            audit.Items.First(entry => entry.Action == "change the cache pool").Evidence,
            StringComparison.Ordinal
        );

        await ring.KillAsync("n1");
        await ring.RingOfAsync("n2", "n3");
        await Expect(page.Locator("#board.ill h2")).ToHaveTextAsync("Board nodes 2 of 3 ready");
        await Expect(page.Locator("#board li.ill b")).ToHaveTextAsync("n1");
        await UntilAsync(report => report.Board is { Size: 3, Ready: 2, Healthy: false });
        Assert.Contains("n1: failed", await RunAsync(0, "list"), StringComparison.Ordinal);
        await ring.StartAsync("n1");
        await UntilAsync(report => report.Board is { Ready: 3, Healthy: true });
        await ring.HealthyAsync();
    }

    /// <param name="gallery">Its pictures are read meanwhile, and every answer must be right.</param>
    private async Task<PoolReport> UntilAsync(Func<PoolReport, bool> condition, GalleryLoad? gallery = null, int pictures = Pictures)
    {
        PoolReport? report = null;
        await Eventually.IsTrueAsync(
            async () =>
            {
                for (var i = 0; gallery is not null && i < Pictures; i++)
                    Assert.Equal(Response.Ok(), await gallery.ReadAsync(pictures));
                return condition(report = await ring.AskDaemonAsync<PoolReport>(HttpMethod.Get, "n3", "/v1/pools"));
            },
            () => $"{JsonSerializer.Serialize(report! with { History = [] })} {Evidence.Keep(ring.Local.Folder)}",
            deadline: TimeSpan.FromMinutes(4)
        );
        return report!;
    }

    private async Task<string> RunAsync(int code, params string[] arguments)
    {
        var output = new StringWriter();
        Assert.True(code == await CommandLine.RunAsync(["pool", .. arguments, "--data", ring.Folder], output, output), $"{output}");
        return output.ToString();
    }
}
