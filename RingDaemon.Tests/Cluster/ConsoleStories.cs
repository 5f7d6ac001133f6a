using System.Text.RegularExpressions;
using Connect.Node.Settings;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>An operator uses the console in a browser, on a real ring.</summary>
[Collection<MariaDbRing>, Trait("Part", "operations")]
public sealed partial class ConsoleStories(MariaDbRing ring, Chromium chromium) : IClassFixture<Chromium>
{
    [Fact, Trait("Run", "all")]
    public async Task The_console_follows_a_failure_and_its_buttons_change_other_nodes()
    {
        await ring.BeginAsync();
        await using var reader = await chromium.ReaderAsync(ring.BoardOf("n1"));
        await reader.SignInAsync("administrator", SecretFile.Read(ring.Local.Folder.TokenFile).Trim());
        var page = reader.Page;
        await page.GotoAsync("/ops");
        await Expect(page.Locator(".verdict.well")).ToBeVisibleAsync();
        await ring.PostAsync(ring.BoardOf("n2"), "For the chart", confirmed: true);
        var postsOfN2 = page.Locator("#chart-posts li").Filter(new() { HasText = "n2" });
        await Expect(postsOfN2).ToHaveAttributeAsync("data-points", AboveZero());

        // The open page follows the failure, and keeps the chart of the dead node.
        await ring.KillAsync("n2");
        await Expect(page.Locator(".findings .ill").Filter(new() { HasText = "n2:" }).Locator("code"))
            .ToHaveTextAsync($"./connect start n2 --data {ring.Local.Folder.Path}");
        await Expect(page.Locator("#drawing .works[data-link='n1>n3']")).ToHaveCountAsync(1);
        await Expect(page.Locator("#recent .unheard")).ToContainTextAsync("n2");
        await Expect(postsOfN2).ToHaveAttributeAsync("data-points", AboveZero());
        Assert.Equal(["n2"], (await ring.CompareAsync("n1")).NotCompared);
        await ring.StartAsync("n2");
        await ring.HealthyAsync();

        await page.Locator("#nodes [data-node=n3] .button").ClickAsync();
        await Expect(page.Locator(".steps")).ToContainTextAsync("stop new traffic to n3");
        await RunAsync(page, "n3 is in maintenance.");
        await page.Locator(".findings").GetByRole(AriaRole.Link, new() { Name = "End maintenance of n3" }).ClickAsync();
        await RunAsync(page, "n3 is back in service.");
        await ring.HealthyAsync();

        var id = $"UNHEX('{Guid.CreateVersion7():N}')";
        var insert = $"INSERT INTO post (id, node, topic_id, author_id, body) VALUES ({id}, 1, {id}, {id}, 'Only here')";
        await ring.Administrator("n1").ExecuteAsync($"SET sql_log_bin = 0; {insert}");
        await page.GotoAsync("/ops/do/repair");
        await Expect(page.Locator(".steps")).ToContainTextAsync("copy 1 row of post to n3");
        await RunAsync(page, "The same rows are on n1, n2, n3.");

        await page.GotoAsync("/ops/audit?requested=1");
        var own = page.Locator(".entries li:has(.on:text-is('n3')):has(.operator:text('@console'))");
        await Expect(own).ToContainTextAsync(["repair", "maintenance off", "maintenance on"]);
        await ring.HealthyAsync();
    }

    [Fact, Trait("Run", "all")]
    public async Task The_console_shows_the_result_of_draining_the_node_that_serves_it()
    {
        await ring.BeginAsync();
        await using var reader = await chromium.ReaderAsync(ring.Balancer);
        await reader.SignInAsync("administrator", SecretFile.Read(ring.Local.Folder.TokenFile).Trim());
        var page = reader.Page;
        var node = (await page.GotoAsync("/ops"))!.Headers["x-connect-node"];
        await page.GotoAsync($"/ops/do/maintenance-on/{node}");
        await page.Locator("#run button").ClickAsync();
        await Expect(page.Locator(".verdict.well")).ToContainTextAsync($"{node} is in maintenance.");
        await ring.UntilAsync(s => s.Nodes.Any(n => n.Name == node && !n.InLoadBalancer), "the end of its traffic");
        await page.ReloadAsync();
        await Expect(page.Locator(".verdict.well")).ToContainTextAsync($"{node} is in maintenance.");
        await page.GotoAsync($"/ops/do/maintenance-off/{node}");
        await RunAsync(page, $"{node} is back in service.");
        await ring.HealthyAsync();
    }

    /// <summary>Confirms a dry run, and goes back to the first page.</summary>
    private static async Task RunAsync(IPage page, string result)
    {
        await page.Locator("#run button").ClickAsync();
        await Expect(page.Locator(".verdict.well")).ToContainTextAsync(result);
        await page.GetByRole(AriaRole.Link, new() { Name = "Back to the ring" }).ClickAsync();
    }

    [GeneratedRegex("[1-9]")]
    private static partial Regex AboveZero();
}
