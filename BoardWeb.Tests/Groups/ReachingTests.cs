using System.Net;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Groups;

/// <summary>Messages to groups, titles, the one set of names, and what newcomers can reach.</summary>
[Trait("Run", "slow")]
public sealed class ReachingTests(MariaDbStage ring)
{
    [Fact]
    public async Task A_message_goes_to_the_present_members_and_shows_no_hidden_list()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        using var cid = await Reader.NewAsync(ring);
        var group = await ring.GroupAsync(ann, bob);
        await cid.Api.ExpectAsync(422, "POST conversations", To(group.Name));
        await ann.Api.ExpectAsync(422, "POST conversations", To(group.Name, cid.Name));
        var inside = await StartAsync(ann.Api, To(group.Name));
        Assert.Equal([inside], await bob.ConversationsAsync());

        using var admin = ring.Admin(ring.A);
        await admin.ExpectAsync(422, $"PATCH groups/{group.Id}", "{'messages':'members'}");
        await admin.ExpectAsync(200, $"PATCH groups/{group.Id}", "{'messages':'members','memberList':'members'}");
        var asked = await StartAsync(cid.Api, To(group.Name));
        Assert.Equal([asked, inside], await bob.ConversationsAsync());
        await ring.ChangeAsync(group, "add", cid);
        await cid.Api.ExpectAsync(404, $"GET topics/{inside}/posts");

        await admin.ExpectAsync(200, $"PATCH groups/{group.Id}", "{'memberList':'moderators'}");
        await ann.Api.ExpectAsync(422, "POST conversations", To(group.Name));
    }

    [Fact, Trait("Run", "all")]
    public async Task A_title_is_chosen_by_its_person_and_seen_only_with_the_list_of_members()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var (open, hidden) = (await ring.GroupAsync(ann), await ring.GroupAsync(ann));
        var topic = await ann.OpenAsync("general");
        await ann.PostAsync(topic);
        Assert.Null(await TitleAsync(bob.Browser));
        await ring.AdminAsync($"PATCH groups/{open.Id}", "{'title':'<b>Crew','memberList':'members'}");
        await ring.AdminAsync($"PATCH groups/{hidden.Id}", "{'title':'Jury'}");

        await ChooseAsync(hidden.Id);
        Assert.Equal("Jury", await TitleAsync(ann.Browser));
        Assert.Equal("<b>Crew", await TitleAsync(bob.Browser));
        using var guest = new PlainBrowser(ring.A.Url);
        Assert.Null(await TitleAsync(guest));

        await ChooseAsync(Guid.Empty);
        Assert.Null(await TitleAsync(bob.Browser));

        async Task ChooseAsync(Guid id)
        {
            await ann.Browser.GoAsync("/account");
            await ann.Browser.SendAsync("form#title", ("Group", $"{id}"));
        }

        async Task<string?> TitleAsync(PlainBrowser browser)
        {
            var titles = new List<string?>();
            foreach (var page in (string[])[$"/t/{topic}", $"/u/{ann.Account.Id}", $"/u/{ann.Account.Id}?handler=card"])
                titles.Add((await browser.GoAsync(page)).QuerySelector(".group-title")?.TextContent);
            return Assert.Single(titles.Distinct());
        }
    }

    [Fact]
    public async Task No_account_gets_the_name_of_a_group()
    {
        using var ann = await Reader.NewAsync(ring);
        using var admin = ring.Admin(ring.A);
        var name = $"Crew {PageTests.Unique()}";
        var group = (await ring.AdminAsync("POST groups", $"{{'name':'{name}'}}"))["id"];
        var similar = name.ToUpperInvariant().Replace(' ', '_');

        using var stranger = new PlainBrowser(ring.A.Url);
        await stranger.GoAsync("/signup");
        await stranger.SendAsync("main form", ("Name", similar), ("Password", PlainBrowser.Password));
        Assert.Equal(HttpStatusCode.Conflict, stranger.Status);
        await admin.ExpectAsync(422, "POST tokens", $"{{'account':'{similar}'}}");
        await ann.Api.ExpectAsync(409, $"PATCH accounts/{ann.Account.Id}", $"{{'name':'{similar}'}}");

        await admin.ExpectAsync(200, $"DELETE groups/{group}");
        await ann.Api.ExpectAsync(200, $"PATCH accounts/{ann.Account.Id}", $"{{'name':'{similar}'}}");
        await admin.ExpectAsync(409, $"PATCH groups/{group}", "{'deleted':false}");
    }

    [Fact, Trait("Run", "all")]
    public async Task A_person_and_a_group_with_one_name_are_never_confused()
    {
        using var stranger = await Reader.NewAsync(ring);
        using var ann = await Reader.NewAsync(ring);
        using var writer = await Reader.NewAsync(ring, Roles.Administrator);
        var (group, name) = (await ring.GroupAsync(ann), stranger.Name);
        await ring
            .A.Service<WriteBatcher>()
            .WriteAsync(new(next => [new NewDecision(next(), group.Id, GroupProperty.Name, name, group.Id, "")]));
        var (ofPerson, ofGroup) = ($"{name}~{Ids.SuffixOf(stranger.Account.Id)}", $"{name}~{Ids.SuffixOf(group.Id)}");
        var (topic, slug) = (await ring.TopicInAsync("general"), await ring.ChannelWithAsync("'audience':'moderators'"));

        string[] errors =
        [
            await writer.Api.ExpectAsync(422, "POST conversations", To(name)),
            await writer.Api.ExpectAsync(422, $"POST topics/{topic}/posts", $"{{'body':'Hello @{name}'}}"),
            await writer.Api.ExpectAsync(422, $"PATCH channels/{slug}", $"{{'audience':'people','people':['{name}']}}"),
        ];
        Assert.All(errors, error => Assert.Contains(ofPerson, error, StringComparison.Ordinal));

        var toGroup = await StartAsync(writer.Api, To(ofGroup));
        await writer.PostAsync(topic, $"Hello @{ofGroup}");
        Assert.Equal([("mention", topic), ("private", toGroup)], await ann.NewsAsync());
        Assert.Empty(await stranger.NewsAsync());
        var toPerson = await StartAsync(writer.Api, To(ofPerson));
        Assert.Equal([toPerson], await stranger.ConversationsAsync());
    }

    [Fact, Trait("Run", "all")]
    public async Task A_newcomer_under_review_reaches_only_moderators()
    {
        await using var board = await BoardNode.StartAsync(ring.Server, "n8", s => s.Posts.NewMembers = new() { Wait = 1 });
        await board.ReadyAsync();
        using var ann = await Reader.NewAsync(ring);
        var (group, name) = (await ring.GroupAsync(ann), $"New {PageTests.Unique()}");
        await ring.AdminAsync($"PATCH groups/{group.Id}", "{'joining':'request','messages':'members','memberList':'members'}");
        using var fresh = board.Client(await ring.MemberAsync(name));
        await Wait.UntilAsync(() => Task.FromResult(board.Service<SearchIndexer>().IsComplete), "the index is read");
        var word = $"spam{PageTests.Unique()}";
        var toStaff = await StartAsync(fresh, $"{{'moderators':true,'title':'Hello','body':'{word}'}}");
        await Wait.UntilAsync(
            async () => (await fresh.ExpectAsync(200, $"GET search?q={word}+in:messages")).Contains($"{toStaff}", StringComparison.Ordinal),
            "the index has the message, which must not end the review"
        );

        foreach (var to in (string[])[ann.Name, group.Name])
        {
            await fresh.ExpectAsync(422, $"POST conversations/{toStaff}/people", $"{{'to':['{to}']}}");
            await fresh.ExpectAsync(422, "POST conversations", $"{{'to':['{to}'],'moderators':true,'title':'Hello','body':'Spam'}}");
        }
        await fresh.ExpectAsync(403, $"PUT groups/{group.Id}/membership");
        Assert.Empty(await ann.NewsAsync());

        var withAll = await StartAsync(ann.Api, $"{{'to':['{name}'],'moderators':true,'title':'Hello','body':'Hello'}}");
        await board.StepAsync();
        await fresh.ExpectAsync(422, $"POST topics/{withAll}/posts", "{'body':'Spam'}");
    }

    [Fact, Trait("Run", "all")]
    public async Task The_limits_of_a_newcomer_count_groups_added_people_and_edits()
    {
        await using var board = await BoardNode.StartAsync(ring.Server, "n8", s => s.Posts.NewMembers = new()
            {
                Days = 7,
                PostsPerHour = 2,
                Mentions = 1,
            });
        await board.ReadyAsync();
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var (group, topic) = (await ring.GroupAsync(ann, bob), await ring.TopicInAsync("general"));
        await ring.AdminAsync($"PATCH groups/{group.Id}", "{'mention':'members','messages':'members','memberList':'members'}");
        using var fresh = board.Client(await ring.MemberAsync($"New {PageTests.Unique()}"));
        await board.StepAsync();

        await fresh.ExpectAsync(422, "POST conversations", To(group.Name));
        await fresh.ExpectAsync(422, "POST conversations", To(ann.Name, bob.Name));
        await fresh.ExpectAsync(422, $"POST topics/{topic}/posts", $"{{'body':'@{group.Name}'}}");
        var conversation = await StartAsync(fresh, To(ann.Name));
        var post = JsonNode.Parse(await fresh.ExpectAsync(201, $"POST topics/{topic}/posts", "{'body':'Hello'}"))!["id"];

        await fresh.ExpectAsync(429, $"POST conversations/{conversation}/people", $"{{'to':['{bob.Name}']}}");
        await fresh.ExpectAsync(429, $"PUT posts/{post}", $"{{'body':'Hello @{bob.Name}'}}");
        Assert.Empty(await bob.NewsAsync());
    }

    private static string To(params string[] names) => $"{{'to':['{string.Join("','", names)}'],'title':'Hello','body':'Hello'}}";

    private static async Task<Guid> StartAsync(HttpClient http, string json) =>
        (Guid)JsonNode.Parse(await http.ExpectAsync(201, "POST conversations", json))!["id"]!;
}
