using System.Net.Http.Json;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Settings;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>A removal covers all that is shown under one name.</summary>
[Trait("Run", "slow")]
public sealed class MergedRemovalTests(MariaDbStage stage) : IAsyncLifetime
{
    private SignedUp _part = null!,
        _remaining = null!;
    private HttpClient _admin = null!;
    private BoardNode _node = null!;
    private Guid _topic,
        _post;

    public ValueTask InitializeAsync() => new(WriteAsync(stage.A, stage.Token));

    public ValueTask DisposeAsync()
    {
        _part.Dispose();
        _remaining.Dispose();
        _admin.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory, InlineData("part"), InlineData("remaining"), InlineData("post")]
    public async Task Removing_and_restoring_one_of_two_merged_accounts_covers_both(string which)
    {
        await MergeAsync();
        if (which == "post")
            await JsonAsync(_admin.PostAsJsonAsync("/api/v1/decisions", new { action = "remove-authors", ids = new[] { _post } }));
        else
            await RemoveAsync(which == "part" ? _part : _remaining);
        Assert.Equal(0, await RepliesAsync());
        await JsonAsync(_admin.DeleteAsync($"/api/v1/accounts/{_part.Id}/removal"));
        Assert.Equal(2, await RepliesAsync());
        await _remaining.PostAsync($"topics/{_topic}/posts", new { body = "Back" });
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_account_that_is_merged_later_is_removed_too(bool isPart)
    {
        await RemoveAsync(isPart ? _part : _remaining);
        Assert.Equal(1, await RepliesAsync());
        await MergeAsync();
        Assert.Equal(0, await RepliesAsync());
    }

    [Fact]
    public async Task A_lifted_ban_does_not_come_back_from_a_merged_account()
    {
        await MergeAsync();
        await RemoveAsync(_remaining);
        await JsonAsync(_admin.PutAsJsonAsync($"/api/v1/accounts/{_remaining.Id}/ban", new { }));
        await _node.Service<MergedRemovals>().ExtendAsync(_remaining.Id, default);
        await _remaining.PostAsync($"topics/{_topic}/posts", new { body = "Back" });
        Assert.Equal(1, await RepliesAsync());
    }

    [Fact]
    public async Task A_merge_removes_no_moderator()
    {
        await JsonAsync(_admin.PutAsJsonAsync($"/api/v1/accounts/{_remaining.Id}/role", new { role = "moderator" }));
        await RemoveAsync(_part);
        await MergeAsync();
        Assert.Equal(1, await RepliesAsync());
    }

    [Fact, Trait("Run", "all")]
    public async Task A_merge_from_the_other_side_of_a_partition_is_covered_when_it_arrives()
    {
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        await using var node = await BoardNode.StartAsync(server, "n1", settings => settings.SenderSettleSeconds = 0);
        await node.ReadyAsync();
        await DisposeAsync();
        await WriteAsync(node, token);
        await RemoveAsync(_remaining);
        await node.Service<WriteBatcher>()
            .WriteAsync(new(next => [new NewDecision(next(), _part.Id, AccountProperty.Merged, $"{_remaining.Id:N}", _part.Id, "")]));
        await node.RunJobUntilAsync("removals of merged accounts", async () => await RepliesAsync() == 0, "both replies are removed");
    }

    private async Task WriteAsync(BoardNode node, string token)
    {
        (_node, _admin, _part, _remaining) = (node, node.Client(token), await SignedUp.OnAsync(node), await SignedUp.OnAsync(node));
        var opening = _admin.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "Open", body = "Ask" });
        _topic = (Guid)(await JsonAsync(opening, 201))["id"]!;
        _post = (Guid)(await _part.PostAsync($"topics/{_topic}/posts", new { body = "Buy pills" }))["id"]!;
        await _remaining.PostAsync($"topics/{_topic}/posts", new { body = "Buy more" });
    }

    private async Task MergeAsync() =>
        await JsonAsync(_admin.PutAsJsonAsync($"/api/v1/accounts/{_part.Id}/merge", new { into = _remaining.Id }));

    private async Task RemoveAsync(SignedUp who) => await JsonAsync(_admin.PutAsJsonAsync($"/api/v1/accounts/{who.Id}/removal", new { }));

    private async Task<int> RepliesAsync()
    {
        await _node.StepAsync();
        using var guest = new Pages.PlainBrowser(_node.Url);
        return (await guest.GoAsync($"/t/{_topic}")).QuerySelectorAll("#posts article").Length - 1;
    }
}
