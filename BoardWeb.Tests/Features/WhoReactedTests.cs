using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

[Trait("Run", "slow")]
public sealed class WhoReactedTests(MariaDbStage ring)
{
    [Fact]
    public async Task The_list_names_who_reacted_except_people_who_are_removed_closed_or_blocked()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        using var bob = await SignedUp.OnAsync(ring.A);
        using var cat = await SignedUp.OnAsync(ring.A);
        using var admin = ring.Admin(ring.A);
        var created = await ann.PostAsync("channels/general/topics", new { title = "Tides", body = "At six" });
        var address = $"/api/v1/posts/{created["postId"]}/reactions";
        foreach (var (person, kind) in new[] { (ann, "wow"), (ann, "sad"), (bob, "like"), (cat, "like") })
            await TestChannel.JsonAsync(person.Api.PutAsync($"{address}/{kind}", null));
        await TestChannel.JsonAsync(ann.Api.DeleteAsync($"{address}/sad"));

        using var guest = new PlainBrowser(ring.A.Url);
        await guest.GoAsync($"/t/{created["id"]}");
        await guest.FollowAsync(".post-foot > a:last-child");
        var page = await guest.FollowAsync(".reactions .who");
        Assert.Equal([cat.Name, bob.Name], page.QuerySelectorAll("#reacted-like a").Select(link => link.TextContent));
        Assert.Equal([cat.Name, bob.Name, ann.Name], await NamesAsync(ann.Api));

        await TestChannel.JsonAsync(ann.Api.PutAsync($"/api/v1/blocks/{bob.Id}", null));
        Assert.Equal([cat.Name, ann.Name], await NamesAsync(ann.Api));
        Assert.Equal([cat.Name, bob.Name, ann.Name], await NamesAsync(cat.Api));

        await TestChannel.JsonAsync(admin.PutAsJsonAsync($"/api/v1/accounts/{bob.Id}/removal", new { reason = "Spam" }));
        await TestChannel.JsonAsync(
            admin.PostAsJsonAsync($"/api/v1/accounts/{cat.Id}/close", new { name = cat.Name, posts = "anonymous" })
        );
        Assert.Equal([$"anon~{$"{cat.Id}"[^4..]}", ann.Name], await NamesAsync(admin));

        await TestChannel.JsonAsync(ann.Api.DeleteAsync($"/api/v1/posts/{created["postId"]}"));
        Assert.Empty(await NamesAsync(admin));

        async Task<List<string>> NamesAsync(HttpClient reader, string after = "")
        {
            var list = (await reader.GetFromJsonAsync<JsonNode>($"{address}?limit=2{after}"))!;
            var rest = list["next"] is { } next ? await NamesAsync(reader, $"&after={next}") : [];
            return [.. list["items"]!.AsArray().Select(item => (string)item!["name"]!), .. rest];
        }
    }
}
