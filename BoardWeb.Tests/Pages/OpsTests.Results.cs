using System.Net;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Pages.Ops;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class OpsTests
{
    [Fact]
    public async Task No_request_waits_for_an_action_and_neither_a_reload_nor_a_second_click_repeats_it()
    {
        using var browser = await AdministratorAsync();
        var form = (IHtmlFormElement)(await browser.GoAsync("/ops/do/leave/n2")).QuerySelector("#run")!;
        var action = new TaskCompletionSource();
        (_n2.ActionEnds, _n2.Remaining) = (action.Task, ["n2 can still log in."]);
        Assert.Contains("is running", Texts(await browser.SendFormAsync(form), ".verdict h2").Single(), StringComparison.Ordinal);
        var address = browser.Path;
        action.SetResult();
        var result = Texts(await ResultAsync(browser), ".verdict");
        Assert.Matches("(?s)The action is complete.*n2 can still log in.*the programs of n2 running. Stop them", result.Single());

        _n2.Refusal = "It has left.";
        Assert.Equal(result, Texts(await browser.GoAsync(address), ".verdict"));
        Assert.Equal(result, Texts(await browser.SendFormAsync(form), ".verdict"));
        Assert.Single(_n2.Orders, order => !order.DryRun);

        // The load balancer can send the next request to another node.
        var run = Guid.Parse(address.Split('=')[1]);
        await Wait.UntilAsync(async () => (await _n2.Runs.FindAsync(run, default)).Result?.Answer?.Done == true, "n2 has the result");
    }

    [Fact]
    public async Task An_unknown_result_is_neither_a_success_nor_a_failure()
    {
        using var browser = await AdministratorAsync();
        var run = new ConsoleRun(Guid.NewGuid(), new(ConsoleAction.Rejoin, "n2"), new(new(true, "n2 serves.", []), null));
        _node.Daemon.Runs.Record(run);
        foreach (var id in new[] { Guid.NewGuid(), run.Id })
        {
            var page = await browser.GoAsync($"/ops/do/leave/n2?run={id}");
            Assert.Equal(["This node does not know the result."], Texts(page, ".verdict.out h2"));
            Assert.Null(page.QuerySelector("#run"));
        }
        Assert.Empty(_n2.Orders);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task With_one_node_the_console_leaves_out_what_needs_a_ring(bool isHealthy)
    {
        const string OfRing = "#drawing *, a[href^='/ops/do/'], #nodes .source, #chart-lag, [data-figure=lag], #source *";
        using var browser = await AdministratorAsync();
        _node.Daemon.Ring = Alone() with { Healthy = isHealthy };
        foreach (var path in new[] { "/ops", "/ops?handler=ring", "/ops?handler=history", "/ops/nodes/n2" })
        {
            Assert.Empty((await browser.GoAsync(path)).QuerySelectorAll(OfRing));
            Assert.Equal(HttpStatusCode.OK, browser.Status);
        }
        _node.Daemon.Ring = Well() with { Nodes = [With("maintenance").Nodes[1]] };
        Assert.Equal(["End maintenance of n2"], Texts(await browser.GoAsync("/ops"), "a[href^='/ops/do/']"));
    }

    [Fact]
    public async Task A_planned_join_is_shown_neither_as_a_problem_nor_as_healthy()
    {
        using var browser = await AdministratorAsync();
        var n4 = Well().Nodes[0] with { Name = "n4", State = NodeState.Joining, InLoadBalancer = false, JoinsAsPlanned = true };
        _node.Daemon.Ring = Judged(Well() with { Nodes = [.. Well().Nodes, n4] });
        var page = await browser.GoAsync("/ops");
        Assert.Equal(["People can read and post. A node is joining the ring."], Texts(page, ".verdict.out h2"));
        Assert.Equal(["Note"], Texts(page, ".findings .badge"));
        Assert.Empty(page.QuerySelectorAll("main .ill"));

        _node.Daemon.Ring = Judged(Well() with { Nodes = [.. Well().Nodes, n4 with { JoinsAsPlanned = false }] });
        Assert.Equal(["Problem"], Texts(await browser.GoAsync("/ops"), ".verdict.ill .badge"));
    }

    [Fact]
    public async Task A_finding_links_to_the_pages_that_it_names_and_to_its_runbook()
    {
        using var browser = await AdministratorAsync();
        var reason = $"{Evil} in /var/admin/x, //ops.example and docs/runbook/none.md (docs/operate/backup.md)";
        _node.Daemon.Ring = Well() with { Warnings = [new("", ProblemKind.NoBackup, reason, "choose one at /admin/backups, or not")] };
        var page = await browser.GoAsync("/ops");
        Assert.Equal([reason], Texts(page, ".findings .reason"));
        Assert.Equal(
            ["/ops/manual/operate/backup", "/ops/manual/runbook/no-backup", "/admin/backups"],
            page.QuerySelectorAll(".findings a").Select(link => link.GetAttribute("href"))
        );
        page = await browser.GoAsync("/ops/manual/runbook/not-in-ring");
        Assert.Equal(["A node is not in the ring yet"], Texts(page, "main h1"));
        Assert.NotNull((await browser.FollowAsync("td a[href='/ops/manual/operate/operations#resync']")).QuerySelector("#resync"));
        await browser.GoAsync("/ops/manual/runbook/none");
        Assert.Equal(HttpStatusCode.NotFound, browser.Status);
    }

    [Fact]
    public async Task The_console_has_the_runbook_of_every_problem_without_dead_links()
    {
        foreach (var path in ProblemKind.All.Select(kind => kind.Runbook).Append("docs/operate/console.md").Distinct())
            Assert.DoesNotMatch("<img|style=\"|href=\"(?!/ops/manual/|http)", (await ManualPage.ReadAsync(path, default))!.Html);
    }

    [Fact]
    public async Task The_title_of_a_generated_page_is_its_heading() =>
        Assert.Equal("Commands", (await ManualPage.ReadAsync("docs/reference/commands.md", default))!.Title);

    /// <summary>A ring that has only n2.</summary>
    internal static RingReport Alone() =>
        Judged(Well() with { Nodes = [Well().Nodes[1] with { Source = null }], Acknowledge = Acknowledgement.One });

    /// <summary>Reloads the page of an action until that has ended, as its header <c>Refresh</c> says.</summary>
    private static async Task<IDocument> ResultAsync(PlainBrowser browser)
    {
        IDocument page = null!;
        await Wait.UntilAsync(async () => (page = await browser.GoAsync(browser.Path)).QuerySelector(".verdict.out") is null, "a result");
        return page;
    }
}
