using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Groups;

/// <summary>Adding somebody to a conversation shows them nothing that a new message could not.</summary>
[Trait("Run", "slow")]
public sealed class AddedParticipantTests(MariaDbStage stage)
{
    [Fact]
    public async Task A_listed_word_for_the_moderators_reaches_no_member()
    {
        using var ann = await Reader.NewAsync(stage);
        using var ben = await Reader.NewAsync(stage);
        var (word, adding) = ($"w{PageTests.Unique()}", $"{{'to':['{ben.Name}']}}");
        await stage.AdminAsync("PUT words", $"{{'word':'{word}','effect':'wait'}}");
        await stage.StepAsync();
        var titled = await StartAsync(ann, $"'moderators':true,'title':'{word}'");
        var topic = await StartAsync(ann, "'moderators':true,'title':'Trouble'");
        var post = JsonNode.Parse(await ann.Api.ExpectAsync(201, $"POST topics/{topic}/posts", $"{{'body':'{word}'}}"))!["id"];

        foreach (var each in new[] { titled, topic })
            Assert.Contains(word, await ann.Api.ExpectAsync(422, $"POST conversations/{each}/people", adding));

        await ann.Api.ExpectAsync(200, $"DELETE posts/{post}");
        await ann.Api.ExpectAsync(200, $"POST conversations/{topic}/people", adding);
        await ann.Api.ExpectAsync(403, $"POST posts/{post}/restore");

        await ben.Api.ExpectAsync(200, $"DELETE conversations/{topic}/people");
        await ann.Api.ExpectAsync(200, $"POST conversations/{topic}/people", adding);
        await ann.Api.ExpectAsync(422, $"POST topics/{topic}/posts", $"{{'body':'Again {word}'}}");
        await stage.AdminAsync($"DELETE words?word={word}");
    }

    [Fact]
    public async Task The_hidden_members_of_a_group_stay_hidden()
    {
        using var ann = await Reader.NewAsync(stage);
        using var ben = await Reader.NewAsync(stage);
        using var cem = await Reader.NewAsync(stage);
        var group = await stage.GroupAsync(ann, ben);
        await stage.StepAsync();
        var (begun, later) = (
            await StartAsync(ann, $"'to':['{group.Name}'],'title':'Us'"),
            await StartAsync(ann, "'moderators':true,'title':'Us'")
        );
        await ann.Api.ExpectAsync(200, $"POST conversations/{later}/people", $"{{'to':['{group.Name}']}}");
        var (byName, adding) = (await StartAsync(ann, $"'to':['{ben.Name}'],'title':'You'"), $"{{'to':['{cem.Name}']}}");

        foreach (var topic in new[] { begun, later })
            await ben.Api.ExpectAsync(422, $"POST conversations/{topic}/people", adding);

        await ben.Api.ExpectAsync(200, $"POST conversations/{byName}/people", adding);
        Assert.DoesNotContain("group-addressed", $"{await stage.AdminAsync("GET decisions")}");
        await stage.ChangeAsync(group, "add", cem);
        await ben.Api.ExpectAsync(200, $"POST conversations/{begun}/people", adding);
    }

    private static async Task<Guid> StartAsync(Reader by, string fields) =>
        (Guid)JsonNode.Parse(await by.Api.ExpectAsync(201, "POST conversations", $"{{{fields},'body':'Hello'}}"))!["id"]!;
}
