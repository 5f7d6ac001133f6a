using System.Net;
using AngleSharp.Dom;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Pools;
using Connect.RingDaemon.Api;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>The page of the pools. The fake daemon judges the nodes with the code of the real one.</summary>
[Trait("Run", "slow")]
public sealed class PoolPageTests(MariaDbStage stage) : IAsyncLifetime
{
    private static readonly Worker Cache1 = new("cache-1", WorkerState.Ready, "127.0.0.1:6380", "process 7");

    private readonly string _name = $"Operator{PageTests.Unique()}";
    private readonly PlainBrowser _browser = new(stage.B.Url);
    private readonly (PoolReport Pools, Node.Ring.RingReport Ring) _before = (stage.B.Daemon.Pools, stage.B.Daemon.Ring);

    private FakeDaemon Daemon => stage.B.Daemon;

    public async ValueTask InitializeAsync()
    {
        Daemon.Ring = OpsTests.Well();
        Daemon.Orders.Clear();
        // Each test has its own share of writes.
        await _browser.SignInAsync(_name, await stage.AdministratorAsync(_name));
    }

    public ValueTask DisposeAsync()
    {
        (Daemon.Pools, Daemon.Ring, Daemon.Refusal) = (_before.Pools, _before.Ring, null);
        Daemon.Orders.Clear();
        _browser.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_pool_is_green_only_while_all_its_nodes_are_ready()
    {
        Assert.Equal("3", TextOf(await OpenAsync(), "#board.well h2 b"));
        foreach (var (problem, style) in new[] { ("silent", "ill"), ("stopped", "ill"), ("maintenance", "out"), ("no traffic", "out") })
        {
            Daemon.Ring = OpsTests.With(problem);
            var page = await OpenAsync();
            Assert.Equal("2 of 3 ready", TextOf(page, "#board:not(.well) h2 b"));
            Assert.Equal("n2", TextOf(page, $"#board li.{style} b"));
            Assert.NotEqual("", TextOf(page, $"#board li.{style} .reason"));
        }
        Daemon.Ring = OpsTests.With("differs");
        Assert.Contains("3 rows", TextOf(await OpenAsync(), "#board.ill .problem"), StringComparison.Ordinal);

        Daemon.Pools = Daemon.Pools with { Cache = new(2, false, [Cache1, Cache1 with { Name = "cache-2", State = WorkerState.Failed }]) };
        Assert.Equal("1 of 2 ready", TextOf(await OpenAsync(), "#cache.ill h2 b"));
        var stale = (Daemon.Pools with { Cache = new(1, true, [Cache1]) }).Judged(OpsTests.Well(), "n1 does not answer").Cache;
        Assert.True(stale is { Healthy: false, Ready: 0, Problem: not null, Workers: [{ State: WorkerState.Unknown }] });
    }

    [Fact]
    public async Task A_repeated_form_adds_one_node_and_an_outdated_one_changes_nothing()
    {
        await OpenAsync();
        Assert.Contains("last cache node", TextOf(await _browser.SendAsync("#fewer-cache"), "#refused"), StringComparison.Ordinal);
        await _browser.SendAsync("#more-cache");
        Assert.NotNull((await _browser.SendAsync("#more-cache", ("size", "1"))).QuerySelector("#done"));
        Assert.Contains(_name, Assert.Single(Daemon.Orders).By, StringComparison.Ordinal);
        Assert.Contains(
            "changed to 1",
            TextOf(await _browser.SendAsync("#more-cache", ("size", "5")), "#refused"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task The_buttons_ask_before_they_remove_a_node_or_end_a_policy_and_stop_at_the_limit()
    {
        Set(new() { Pool = PoolKind.Cache, Mode = PoolMode.Automatic });
        await OpenAsync();
        Assert.Contains("then manual", TextOf(await _browser.SendAsync("#more-cache"), "#question"), StringComparison.Ordinal);
        await _browser.SendAsync("#sure");
        Assert.Equal("Cache nodes: change from 2 to 1?", TextOf(await _browser.SendAsync("#fewer-cache"), "#question h2"));
        Assert.True(Daemon.Pools.Settings.Cache is { Mode: PoolMode.Manual, Size: 2 });
        await _browser.SendAsync("#sure");
        Assert.Equal(1, Daemon.Pools.Settings.Cache.Size);

        Set(new() { Pool = PoolKind.Cache, Size = 8 });
        await OpenAsync();
        Assert.Contains("at most 8", TextOf(await _browser.SendAsync("#more-cache"), "#refused"), StringComparison.Ordinal);
        await _browser.SendAsync("#more-cache", ("pool", "77"));
        Assert.Equal(HttpStatusCode.BadRequest, _browser.Status);
    }

    [Fact]
    public async Task Only_a_worker_is_removed_from_the_ring_and_only_while_the_other_nodes_are_ready()
    {
        await OpenAsync();
        Assert.Contains("only nodes that it has added", await RefusalAsync("#fewer-board"), StringComparison.Ordinal);
        Daemon.Refusal = "This ring cannot start board nodes.";
        Assert.Contains(Daemon.Refusal, await RefusalAsync("#more-board"), StringComparison.Ordinal);

        (Daemon.Refusal, Daemon.Ring) = (null, OpsTests.With("silent"));
        Daemon.Pools = Daemon.Pools with { Board = new(3, true, [new("n3", WorkerState.Ready, "http://n3", "local processes")]) };
        Set(new() { Pool = PoolKind.Board, Mode = PoolMode.Manual });
        await OpenAsync();
        Assert.Contains("while n2 is not ready", await RefusalAsync("#fewer-board"), StringComparison.Ordinal);
        Daemon.Ring = OpsTests.Well();
        await _browser.SendAsync("#fewer-board");
        await _browser.SendAsync("#sure");
        Assert.Equal(2, Daemon.Pools.Settings.Board.Size);
    }

    private static string? TextOf(IDocument page, string selector) => page.QuerySelector(selector)?.TextContent.Trim();

    private void Set(PoolChange change) => Daemon.Pools = Daemon.Pools with { Settings = change.ApplyTo(Daemon.Pools.Settings) };

    private async Task<IDocument> OpenAsync() => await _browser.GoAsync("/ops/pools");

    private async Task<string?> RefusalAsync(string form) => TextOf(await _browser.SendAsync(form), "#refused");
}
