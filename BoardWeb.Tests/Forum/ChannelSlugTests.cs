using System.Net;
using System.Net.Http.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Drafts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Decisions;
using MimeKit;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

[Trait("Run", "slow")]
public sealed class ChannelSlugTests(MariaDbStage ring, MySqlStage mysql)
{
    private readonly string _old = $"old-{PageTests.Unique()}",
        _new = $"new-{PageTests.Unique()}",
        _other = $"other-{PageTests.Unique()}";

    [Fact]
    public async Task The_former_address_of_a_channel_works_everywhere()
    {
        using var ada = await AdministratorAsync(ring);
        using var member = await TestAccount.NewAsync(ring, ring.B);
        var word = $"crane{PageTests.Unique()}";
        await ada.TopicAsync(_old, word);
        var listId = await ListIdAsync();
        var unfinished = new FormText(FormPlace.OfNewTopic(_old).WithNewKey(), "Unfinished", "", "Half");
        await ring.A.Service<DraftStore>().SaveAsync(ada.Id, unfinished, 0, default);
        await ada.Browser.GoAsync("/new-topic");
        await ada.CallAsync($"PATCH channels/{_old}", new { slug = $"x{_new}" });
        await ada.Browser.SendFilesAsync("main form", [], ("In", _old), ("Title", "From an open form"), ("Body", "Text"));

        await ada.Browser.GoAsync($"/c/{_old}/settings");
        await ada.Browser.SendAsync("#address", ("Slug", $" {_new.ToUpperInvariant()} "));
        Assert.Equal($"/c/{_new}/settings", ada.Browser.Path);
        await ring.B.Service<SearchIndexer>().CatchUpAsync(default);
        foreach (var slug in new[] { _old, $"x{_new}", _new })
        {
            await member.Browser.GoAsync($"/c/{slug}?sort=new");
            Assert.Equal($"/c/{_new}?sort=new", member.Browser.Path);
            Assert.Equal(["From an open form", word], await member.ListAsync($"channels/{slug}/topics", "title"));
            Assert.Contains(word, await member.Api.GetStringAsync($"/c/{slug}/feed"), StringComparison.Ordinal);
            Assert.Single(await member.ListAsync($"search?q={word}+in:{slug}", "id"));
        }
        await member.TopicAsync(_old, "By a program");
        Assert.Equal(listId, await ListIdAsync());
        await ada.Browser.GoAsync("/drafts");
        var draft = await ada.Browser.FollowAsync("main a[href*='/new?draft=']");
        Assert.Equal("Unfinished", draft.QuerySelector("#title")!.GetAttribute("value"));

        // Its name can be from a time when it had fewer readers.
        Assert.Contains(_old, $"{await ada.CallAsync("GET channels")}", StringComparison.Ordinal);
        Assert.DoesNotContain(_old, $"{await member.CallAsync("GET channels")}", StringComparison.Ordinal);
        await ada.CallAsync($"PATCH channels/{_new}", new { audience = "moderators" });
        Assert.Contains(_new, await ListIdAsync(), StringComparison.Ordinal);
        await member.RefusedAsync(404, $"GET channels/{_old}/topics");
    }

    [Fact]
    public async Task Emails_do_not_tell_new_readers_a_former_address()
    {
        using var ada = await AdministratorAsync(ring);
        await ada.CallAsync($"PATCH channels/{_old}", new { audience = "people", people = new[] { ada.Name } });
        await ada.CallAsync($"PATCH channels/{_old}", new { slug = _new });
        Assert.Contains(_new, await ListIdAsync(), StringComparison.Ordinal);
        await ada.CallAsync($"PATCH channels/{_new}", new { audience = "everybody", allowMoreReaders = true });
        await ada.CallAsync($"PATCH channels/{_new}", new { slug = $"x{_other}" });
        Assert.Contains(_new, await ListIdAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL")]
    public async Task Only_the_channel_itself_can_take_an_address_that_it_has_had(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ada = await AdministratorAsync(stage);
        await ada.CallAsync($"PATCH channels/{_old}", new { slug = _new });
        foreach (var slug in new[] { _old, _new })
        {
            await ada.RefusedAsync(409, "POST channels", new { slug, title = "Another" });
            await ada.RefusedAsync(409, $"PATCH channels/{_other}", new { slug });
        }
        await ada.RefusedAsync(422, $"PATCH channels/{_other}", new { slug = "a/b" });
        await ada.Browser.GoAsync($"/c/{_other}/settings");
        var form = (await ada.Browser.SendAsync("#address", ("Slug", _old))).QuerySelector("[open] #address")!;
        Assert.Equal(_old, form.QuerySelector("#slug")!.GetAttribute("value"));
        Assert.Contains("Another channel", form.TextContent, StringComparison.Ordinal);

        await ada.CallAsync($"PATCH channels/{_new}", new { slug = _old });
        Assert.Equal(_old, (await FindAsync(stage.B, _new)).Slug);
    }

    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL")]
    public async Task Of_channels_that_got_one_address_on_different_nodes_the_first_keeps_it(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ada = await AdministratorAsync(stage);
        var (older, first) = ((await FindAsync(stage.A, _old)).Id, (await FindAsync(stage.A, _other)).Id);
        await ada.CallAsync($"PATCH channels/{_other}", new { slug = _new });
        // The rows of nodes that had not seen this.
        var written = await stage
            .A.Service<WriteBatcher>()
            .WriteAsync(
                new(next =>
                    [new NewChannel(next(), ada.Id, _new, "Late"), new NewDecision(next(), older, ChannelKinds.Slug, _new, ada.Id, "")]
                )
            );
        await ada.CallAsync($"PATCH channels/{_new}", new { slug = _other });
        await ada.CallAsync($"PATCH channels/{_other}", new { slug = _new });

        foreach (var node in new[] { stage.A, stage.B })
        {
            var kept = await FindAsync(node, _new);
            Assert.Equal((first, _new), (kept.Id, kept.Slug));
            Assert.Equal($"{_new}-{Ids.SuffixOf(older)}", (await FindAsync(node, _old)).Slug);
            Assert.Equal("Late", (await FindAsync(node, $"{_new}-{Ids.SuffixOf(written.Ids[0])}")).Title);
        }
    }

    [Fact]
    public async Task Of_simultaneous_requests_for_an_address_one_succeeds()
    {
        using var ada = await AdministratorAsync(ring);
        var answers = await Task.WhenAll(
            ada.Api.PatchAsJsonAsync($"/api/v1/channels/{_old}", new { slug = _new }),
            ada.Api.PatchAsJsonAsync($"/api/v1/channels/{_other}", new { slug = _new }),
            ada.Api.PostAsJsonAsync("/api/v1/channels", new { slug = _new, title = "Third" })
        );
        Assert.Single(answers, answer => answer.IsSuccessStatusCode);
        Assert.Equal(2, answers.Count(answer => answer.StatusCode == HttpStatusCode.Conflict));
    }

    private static async Task<ChannelView> FindAsync(BoardNode node, string slug) =>
        (await node.Service<ChannelReader>().FindAsync(slug, Viewer.Staff, default))!;

    private async Task<TestAccount> AdministratorAsync(StageOn stage)
    {
        var ada = await TestAccount.NewAsync(stage, stage.A, "administrator");
        foreach (var slug in new[] { _old, _other })
            await ada.CallAsync("POST channels", new { slug, title = "Boats" });
        return ada;
    }

    private async Task<string> ListIdAsync()
    {
        using var message = new MimeMessage();
        var settings = BoardNode.SettingsFor(ring.Server, "n1", ring.Server.Folder, each => each.Mail.From = "board@connect.example");
        message.AddListHeaders(await FindAsync(ring.A, _old), "Ada", settings);
        return message.Headers["List-Id"]!;
    }
}
