using System.Net;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Features.Groups;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Settings;
using Xunit;
using static Connect.BoardWeb.Tests.Groups.GroupCalls;

namespace Connect.BoardWeb.Tests.Groups;

[Trait("Run", "slow")]
public sealed class JoiningTests(MariaDbStage ring)
{
    [Fact]
    public async Task An_owner_is_told_of_a_request_and_accepts_it_on_another_node()
    {
        using var owner = await Reader.NewAsync(ring);
        using var ann = await Reader.NewAsync(ring);
        var group = await TakingRequestsAsync(owner);
        var slug = await ring.ChannelWithAsync(Only(group));
        await ann.Browser.GoAsync($"/g/{group.Id}");
        Assert.NotNull((await ann.Browser.SendAsync("#join")).QuerySelector("#withdraw"));
        await ann.Api.ExpectAsync(200, $"PUT groups/{group.Id}/membership");
        await ann.Api.ExpectAsync(404, $"GET channels/{slug}/topics");
        await ann.Api.ExpectAsync(403, $"GET groups/{group.Id}/requests");
        Assert.Equal([("join-asked", group.Id), ("appointed", group.Id)], await owner.NewsAsync());
        Assert.DoesNotContain($"{owner.Account.Id}", await ann.Api.ExpectAsync(200, "GET account/export"), StringComparison.Ordinal);

        owner.Browser.MoveTo(ring.B.Url);
        await Wait.UntilAsync(() => owner.SeesAsync($"/g/{group.Id}", $"#accept-{ann.Account.Id}"), "the request has arrived");
        await owner.Browser.SendAsync($"#accept-{ann.Account.Id}");

        await Wait.UntilAsync(async () => (await ann.ItemsAsync("notifications")).Count > 0, "the answer has arrived");
        Assert.Equal([("join-yes", group.Id)], await ann.NewsAsync());
        await ann.Api.ExpectAsync(200, $"GET channels/{slug}/topics");
        Assert.Empty(await owner.ItemsAsync($"groups/{group.Id}/requests"));
    }

    [Fact, Trait("Run", "all")]
    public async Task Requests_can_be_withdrawn_and_declined_and_cannot_flood_the_owners()
    {
        using var owner = await Reader.NewAsync(ring);
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var group = await TakingRequestsAsync(owner);
        var ask = $"PUT groups/{group.Id}/membership";
        for (var i = 0; i < JoinWriter.MaxPerDay; i++)
        {
            await ann.CallAsync(ask);
            await ann.CallAsync($"DELETE groups/{group.Id}/requests/{ann.Account.Id}");
        }
        await ann.Api.ExpectAsync(429, ask);
        Assert.Single(await owner.NewsAsync(), news => news.Kind == "join-asked");

        await bob.CallAsync(ask);
        await ann.Api.ExpectAsync(403, $"DELETE groups/{group.Id}/requests/{bob.Account.Id}");
        await owner.CallAsync($"DELETE groups/{group.Id}/requests/{bob.Account.Id}");
        Assert.Equal([("join-no", group.Id)], await bob.NewsAsync());
        await bob.Api.ExpectAsync(429, ask);
    }

    [Fact, Trait("Run", "all")]
    public async Task Owners_cannot_raise_their_rights_and_lose_them_by_leaving()
    {
        using var owner = await Reader.NewAsync(ring);
        using var ann = await Reader.NewAsync(ring);
        using var admin = await Reader.NewAsync(ring, Roles.Administrator);
        var (group, other) = (await TakingRequestsAsync(owner), await ring.GroupAsync(owner));
        var (address, addsAnn) = ($"groups/{group.Id}", $"{{'add':['{ann.Name}']}}");
        await owner.Api.ExpectAsync(200, $"PATCH {address}", "{'description':'Ours'}");
        await owner.Api.ExpectAsync(200, $"PATCH {address}/members", addsAnn);
        foreach (var change in (string[])["'joining':'open'", "'title':'Admin'", "'memberList':'everybody'", "'deleted':true"])
            await owner.Api.ExpectAsync(403, $"PATCH {address}", $"{{{change}}}");
        await owner.Api.ExpectAsync(403, $"PATCH {address}/owners", addsAnn);
        await owner.Api.ExpectAsync(403, $"PATCH groups/{other.Id}/members", addsAnn);
        await ring.AdminAsync($"PATCH {address}/owners", addsAnn);
        await owner.Api.ExpectAsync(403, $"PATCH {address}/members", $"{{'remove':['{ann.Name}']}}");

        await ring.AdminAsync($"PATCH {address}", "{'memberList':'moderators'}");
        await owner.Api.ExpectAsync(403, $"GET {address}/requests");
        await ring.AdminAsync($"PATCH {address}", "{'memberList':'group'}");
        await owner.CallAsync($"DELETE {address}/membership");
        await ring.ChangeAsync(group, "add", owner);
        await owner.Api.ExpectAsync(403, $"PATCH {address}", "{'description':'Mine again'}");

        await ann.BecomeAsync(Roles.Reader);
        var row = (await admin.Browser.GoAsync("/admin/groups")).QuerySelector($"#g-{group.Id}")!.Closest("tr")!;
        Assert.Contains("cannot act now", row.TextContent, StringComparison.Ordinal);
    }

    [Fact, Trait("Run", "all")]
    public async Task Every_way_to_open_a_channel_through_a_group_asks_first()
    {
        using var admin = await Reader.NewAsync(ring, Roles.Administrator);
        using var ann = await Reader.NewAsync(ring);
        var group = await ring.GroupAsync();
        var (slug, staff) = (await ring.ChannelWithAsync(Only(group)), await ring.ChannelWithAsync("'audience':'moderators'"));
        var (change, join) = ($"PATCH groups/{group.Id}", $"PUT groups/{group.Id}/membership");
        Assert.Contains(slug, await admin.Api.ExpectAsync(422, change, "{'joining':'open'}"), StringComparison.Ordinal);
        await admin.Browser.GoAsync($"/g/{group.Id}/settings");
        await admin.Browser.SendAsync("#admission", ("Joining", "open"));
        await ann.Api.ExpectAsync(403, join);
        await admin.Browser.SendAsync("#more-readers", ("AllowMoreReaders", "true"));
        Assert.Equal(HttpStatusCode.OK, admin.Browser.Status);

        await admin.Api.ExpectAsync(422, $"PATCH channels/{staff}", $"{{{Only(group)}}}");
        await admin.Api.ExpectAsync(200, $"PATCH channels/{staff}", $"{{{Only(group)},'allowMoreReaders':true}}");
        await admin.Api.ExpectAsync(200, change, "{'visibility':'group'}");
        await ann.Api.ExpectAsync(404, join);
        await admin.Api.ExpectAsync(422, change, "{'visibility':'members'}");
        await admin.Api.ExpectAsync(200, change, "{'visibility':'members','deleted':true}");
        await admin.Api.ExpectAsync(422, change, "{'deleted':false}");
        await admin.Api.ExpectAsync(200, change, "{'deleted':false,'allowMoreReaders':true}");

        await ann.Api.ExpectAsync(200, join);
        await ann.Api.ExpectAsync(200, $"GET channels/{slug}/topics");
    }

    /// <summary>On a board of its own, because all its administrators are told.</summary>
    [Fact, Trait("Run", "all")]
    public async Task Administrators_are_told_of_a_request_if_no_owner_can_act()
    {
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        await using var node = await BoardNode.StartAsync(server, "n1");
        await node.ReadyAsync();
        using var admin = node.Client(token);
        var group = JsonNode.Parse(await admin.ExpectAsync(201, "POST groups", "{'name':'crew','joining':'request'}"))!["id"];
        using var ann = node.Client((string)JsonNode.Parse(await admin.ExpectAsync(201, "POST tokens", "{'account':'ann'}"))!["token"]!);

        await ann.ExpectAsync(200, $"PUT groups/{group}/membership");

        Assert.Contains("join-asked", await admin.ExpectAsync(200, "GET notifications"), StringComparison.Ordinal);
    }

    private async Task<TestGroup> TakingRequestsAsync(Reader owner)
    {
        var group = await ring.GroupAsync();
        await ring.AdminAsync($"PATCH groups/{group.Id}", "{'joining':'request'}");
        await ring.AdminAsync($"PATCH groups/{group.Id}/owners", $"{{'add':['{owner.Name}']}}");
        return group;
    }
}
