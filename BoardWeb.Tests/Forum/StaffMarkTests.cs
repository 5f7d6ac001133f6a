using System.Net.Http.Json;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Features;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

[Trait("Run", "slow")]
public sealed class StaffMarkTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task The_mark_on_a_post_follows_the_role_of_its_author_on_every_node(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await SignedUp.OnAsync(stage.A);
        using var admin = stage.Admin(stage.A);
        using var guest = new PlainBrowser(stage.B.Url);
        var topic = (await ann.PostAsync("channels/general/topics", new { title = "Rules", body = "Be kind" }))["id"];
        Assert.Null(await MarkAsync());
        foreach (var (role, mark) in new[] { ("moderator", "Moderator"), ("administrator", "Administrator"), ("member", null) })
        {
            await TestChannel.JsonAsync(admin.PutAsJsonAsync($"/api/v1/accounts/{ann.Id}/role", new { role }));
            Assert.Equal(mark, await MarkAsync());
        }

        async Task<string?> MarkAsync()
        {
            await stage.StepAsync();
            return (await guest.GoAsync($"/t/{topic}")).QuerySelector(".post-head .staff")?.TextContent;
        }
    }
}
