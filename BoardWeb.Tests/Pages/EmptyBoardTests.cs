using Connect.BoardWeb.Data;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Ring;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>A new board on one node.</summary>
[Trait("Run", "slow")]
public sealed class EmptyBoardTests
{
    [Fact]
    public async Task A_new_board_says_how_to_sign_in_and_move_in_and_names_its_node_only_if_it_has_several()
    {
        await using var server = await Server.StartAsync(Node.Settings.Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server, isNew: true);
        await using var node = await BoardNode.StartAsync(server, "n1", prepare: daemon =>
            daemon.Members = [("n1", NodeState.Alive), ("n2", NodeState.Left)]
        );
        await node.ReadyAsync();
        using PlainBrowser guest = new(node.Url),
            owner = new(node.Url);

        var page = await guest.GoAsync("/");
        Assert.Contains("administrator", page.QuerySelector("#owner-sign-in")!.TextContent);
        Assert.Contains("connect import", page.QuerySelector("#empty-board")!.TextContent);
        Assert.DoesNotContain(token, page.DocumentElement.OuterHtml);
        Assert.DoesNotContain(server.Folder, page.DocumentElement.OuterHtml);
        Assert.NotNull((await guest.FollowAsync("#empty-board a[href^='/help']")).QuerySelector("#moving-in"));

        await owner.SignInAsync("administrator", token);
        await owner.GoAsync("/settings/owner");
        page = await owner.SendAsync("main form", ("Name", "Olga"), ("Password", PlainBrowser.Password));
        Assert.Contains("connect import", page.QuerySelector("#empty-board")!.TextContent);
        Assert.Null(page.QuerySelector("#owner-sign-in"));
        await node.StepAsync();
        Assert.Null((await guest.GoAsync("/")).QuerySelector("#empty-board"));

        string[] paths = ["/channels", "/c/general", "/nothing"];
        foreach (var path in paths)
            Assert.DoesNotContain("Served by", (await owner.GoAsync(path)).Body!.TextContent);
        Assert.Equal("n1", owner.ServedBy);
        node.Daemon.Members = [("n1", NodeState.Alive), ("n2", NodeState.Unreachable)];
        await Wait.UntilAsync(() => Task.FromResult(node.Service<NodeNames>().AreSeveral), "the board knows the second node");
        foreach (var path in paths)
            Assert.Contains("Served by n1", (await owner.GoAsync(path)).Body!.TextContent);
    }
}
