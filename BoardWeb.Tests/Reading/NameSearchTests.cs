using System.Net.Http.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Groups;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>Channels, people, groups and tags in the search. <see cref="AppearanceTests"/> has the pages.</summary>
[Trait("Run", "slow")]
public sealed class NameSearchTests(MariaDbStage stage)
{
    private readonly string _word = $"w{PageTests.Unique().ToLowerInvariant()}";

    [Fact]
    public async Task Names_come_before_posts_on_the_page_in_the_suggestions_and_in_the_API()
    {
        var (channel, person) = ($"<i>Boats</i> of {_word}", $"Jörg {_word}");
        await stage.AdminAsync("POST channels", $"{{'slug':'c{_word}','title':'{channel}'}}");
        await stage.MemberAsync(person);
        await stage.AdminAsync("POST channels/general/topics", $"{{'title':'On {_word}','body':'Text','tags':['{_word}']}}");
        using var guest = new PlainBrowser(stage.A.Url);
        var page = await guest.GoAsync($"/search?q={_word}");
        Assert.Equal([_word, person, channel], page.QuerySelector("main .list")!.QuerySelectorAll("a").Select(link => link.TextContent));
        Assert.Equal(person, (await guest.FollowAsync(".named .avatar + a")).QuerySelector("h1")!.TextContent);

        using var http = stage.A.Client();
        var suggested = await http.GetFromJsonAsync<SuggestedTopic[]>($"/search/suggestions?q={_word[..^1]}");
        Assert.Equal(["Person", "Channel", "General"], suggested!.Select(one => one.Channel));

        using var ann = await Reader.NewAsync(stage);
        foreach (var typed in new[] { $"JORG {_word}", $"{_word} jö", $"\"{person}\"", $"@Jörg_{_word}" })
            Assert.Equal([person], await NamesAsync(ann, typed));
        foreach (var typed in new[] { $"boat {_word}", $"#c{_word}", $"{_word} -jörg" })
            Assert.Equal([channel], await NamesAsync(ann, typed));
        foreach (var typed in new[] { $"{_word} in:general", $"\"{_word[..^1]}\"", $"{_word} absent" })
            Assert.Empty(await NamesAsync(ann, typed));
        Assert.Contains("Search and bookmarks", await NamesAsync(ann, "search bookmark"));

        var account = (await stage.A.Service<AccountReader>().NamedAsync(person, default))[0];
        await Reader.AdminAsync(stage, $"PUT accounts/{account.Id}/ban", new { until = DateTime.UtcNow.AddDays(3) });
        Assert.DoesNotContain(person, await NamesAsync(ann, _word));
        Assert.Equal([person], await NamesAsync(ann, person));
        await stage.AdminAsync($"PUT accounts/{account.Id}/removal", "{}");
        Assert.Empty(await NamesAsync(ann, person));
    }

    [Fact]
    public async Task A_private_channel_and_its_tags_are_found_only_while_the_reader_can_open_them()
    {
        using var ann = await Reader.NewAsync(stage);
        var group = await stage.GroupAsync(ann);
        var channel = await stage.ChannelWithAsync(GroupCalls.Only(group));
        await stage.AdminAsync($"POST channels/{channel}/topics", $"{{'title':'Plans','body':'Text','tags':['{_word}']}}");
        using var guest = new PlainBrowser(stage.A.Url);
        foreach (var name in new[] { channel, _word, group.Name })
        {
            Assert.Equal([name], await NamesAsync(ann, name));
            Assert.Null((await guest.GoAsync($"/search?q={name}")).QuerySelector(".found"));
        }
        await stage.ChangeAsync(group, "remove", ann);
        Assert.Empty(await NamesAsync(ann, channel));
        Assert.Empty(await NamesAsync(ann, _word));
    }

    private static async Task<List<string>> NamesAsync(Reader reader, string typed) =>
        [.. (await reader.CallAsync($"GET search?q={Uri.EscapeDataString(typed)}"))["names"]!.AsArray().Select(one => $"{one!["name"]}")];
}
