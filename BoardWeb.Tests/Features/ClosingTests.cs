using System.Net;
using System.Net.Http.Json;
using System.Text;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Publishing.Erasing;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Features;

[Trait("Run", "slow")]
public sealed class ClosingTests(MariaDbStage ring, MySqlStage mysql)
{
    [Fact]
    public async Task Anonymous_posts_stay_and_nothing_opens_the_account_any_more()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        using var ben = await SignedUp.OnAsync(ring.B);
        using var second = new PlainBrowser(ring.B.Url);
        await second.SignInAsync(ann.Name, PlainBrowser.Password);
        await ann.ChangeAsync(new { about = $"I am {ann.Name}" });
        await ann.Browser.GoAsync("/account");
        await ann.Browser.SendFilesAsync("#picture", [("me.png", Photo())]);
        await ring.StepAsync();
        var avatar = (await ben.Browser.GoAsync($"/u/{ann.Id}")).QuerySelector(".person img")!.GetAttribute("src")!;
        var topic = (await ann.PostAsync("channels/general/topics", new { title = "Kept", body = "Good advice" }))["id"];
        await ben.Browser.GoAsync($"/t/{topic}");

        await ann.Browser.GoAsync("/account/close");
        await ann.Browser.SendAsync("#close", ("Name", ann.Name), ("Posts", "anonymous"), ("Password", "not her password"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, ann.Browser.Status);
        await ann.Browser.SendAsync("#close", ("Name", ben.Name), ("Posts", "anonymous"), ("Password", PlainBrowser.Password));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, ann.Browser.Status);
        var end = await ann.Browser.SendAsync("#close", ("Name", ann.Name), ("Posts", "anonymous"), ("Password", PlainBrowser.Password));
        Assert.Contains("was closed", end.QuerySelector("main")!.TextContent);
        await ring.StepAsync();

        foreach (var address in new[] { $"/t/{topic}", "/", "/people", $"/u/{ann.Id}" })
            Assert.DoesNotContain(ann.Name, (await ben.Browser.GoAsync(address)).DocumentElement.OuterHtml);
        Assert.Contains("Good advice", (await ben.Browser.GoAsync($"/t/{topic}")).Body!.TextContent);
        Assert.Equal(HttpStatusCode.NotFound, (await ben.Api.GetAsync(avatar)).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await ann.Api.GetAsync("/api/v1/topics")).StatusCode);
        Assert.Null((await second.GoAsync("/")).QuerySelector(".me"));
        Assert.Null((await second.SignInAsync(ann.Name, PlainBrowser.Password)).QuerySelector(".me"));

        Assert.Empty(await new StoredWords(ring).EraseAndFindAsync(ann.Name));
        await second.SignUpAsync(ann.Name);
        Assert.Equal(ann.Name, (await second.GoAsync("/")).QuerySelector(".me")!.TextContent);
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Erased_posts_files_titles_and_rides_leave_every_page_table_and_index(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await SignedUp.OnAsync(stage.A);
        using var ben = await SignedUp.OnAsync(stage.B);
        using var rides = await CreateAsync(stage, "rides");
        var word = $"private{PageTests.Unique().ToLowerInvariant()}";
        await ann.ChangeAsync(new { name = $"{word}name", about = word });
        var file = await JsonAsync(
            ann.Api.PostAsync($"/api/v1/files?name={word}.txt", new ByteArrayContent(Encoding.UTF8.GetBytes(word))),
            201
        );
        var alone = await ann.PostAsync("channels/general/topics", new { title = word, body = $"{word} {file["markdown"]}" });
        await JsonAsync(ann.Api.PatchAsJsonAsync($"/api/v1/topics/{alone["id"]}", new { title = $"{word} again" }));
        await JsonAsync(ann.Api.PutAsJsonAsync($"/api/v1/posts/{alone["postId"]}", new { body = $"{word} edited", reason = word }));
        var shared = (await ann.PostAsync("channels/general/topics", new { title = "For all", body = word }))["id"];
        await ben.PostAsync($"topics/{shared}/posts", new { body = "An answer" });
        var letter = await ann.PostAsync(
            "conversations",
            new
            {
                to = new[] { ben.Name },
                title = word,
                body = word,
            }
        );
        var departure = $"{DateTime.UtcNow.AddDays(2):yyyy-MM-dd}T08:00";
        await ann.PostAsync(
            $"channels/{rides.Slug}/rides",
            new
            {
                from = word,
                to = "Bonn",
                departure,
                seats = 1,
            }
        );
        var ride = await ben.PostAsync(
            $"channels/{rides.Slug}/rides",
            new
            {
                from = "Ulm",
                to = "Bonn",
                departure,
                seats = 1,
            }
        );
        var seat = $"/api/v1/channels/{rides.Slug}/rides/{ride["id"]}/seat";
        await JsonAsync(ann.Api.PutAsync(seat, null));
        await stage.B.Service<SearchIndexer>().CatchUpAsync(default);
        Assert.NotEmpty((await JsonAsync(ben.Api.GetAsync($"/api/v1/search?q={word}")))["items"]!.AsArray());

        await ann.PostAsync($"accounts/{ann.Id}/close", new { name = $"{word}name", posts = "erased" }, 200);
        await stage.B.Service<SearchIndexer>().CatchUpAsync(default);

        Assert.Empty((await JsonAsync(ben.Api.GetAsync($"/api/v1/search?q={word}")))["items"]!.AsArray());
        string[] pages = ["/", "/feed", "/messages", "/notifications", $"/t/{alone["id"]}", $"/t/{letter["id"]}", $"/c/{rides.Slug}/rides"];
        foreach (var address in pages)
            Assert.DoesNotContain(word, (await ben.Browser.GoAsync(address)).DocumentElement.OuterHtml);
        var discussion = (await ben.Browser.GoAsync($"/t/{shared}")).Body!.TextContent;
        Assert.True(discussion.Contains("For all") && discussion.Contains("An answer") && !discussion.Contains(word), discussion);
        await JsonAsync(rides.Member.PutAsync(seat, null));
        var log = (await JsonAsync(rides.Admin.GetAsync("/api/v1/decisions?limit=2")))["items"]!.AsArray();
        Assert.Equal(["erased", "posts-erased"], log.Select(entry => (string?)entry!["property"]));

        Assert.DoesNotContain(word, await rides.Admin.GetStringAsync("/api/v1/export"));
        Assert.Empty(await new StoredWords(stage).EraseAndFindAsync(word, ann.Name));
    }

    [Fact]
    public async Task An_administrator_closes_other_accounts_but_none_of_an_administrator()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        using var admin = ring.Admin(ring.A);
        var (address, request) = ($"/api/v1/accounts/{ann.Id}", new { name = ann.Name, posts = "anonymous" });
        await JsonAsync(admin.PutAsJsonAsync($"{address}/role", new { role = "administrator" }));
        await ann.PostAsync($"accounts/{ann.Id}/close", request, 403);
        await JsonAsync(admin.PostAsJsonAsync($"{address}/close", request), 403);
        await JsonAsync(admin.PutAsJsonAsync($"{address}/role", new { role = "member" }));
        using var given = ring.A.Client(
            (string?)(await JsonAsync(admin.PostAsJsonAsync("/api/v1/tokens", new { account = ann.Name }), 201))["token"]
        );
        await JsonAsync(given.PostAsJsonAsync($"{address}/close", request), 403);
        await JsonAsync(admin.PostAsJsonAsync($"{address}/close", request));
        Assert.Equal("closed", (string?)(await JsonAsync(admin.GetAsync(address)))["standing"]);
    }

    [Fact, Trait("Run", "all")]
    public async Task What_the_other_side_of_a_partition_wrote_is_erased_when_it_arrives()
    {
        await using var server = await Server.StartAsync(Engine.MariaDB);
        await BoardNode.CreateRingAsync(server);
        await using var node = await BoardNode.StartAsync(server, "n1", settings => settings.SenderSettleSeconds = 0);
        await node.ReadyAsync();
        using var ann = await SignedUp.OnAsync(node);
        using var ben = await SignedUp.OnAsync(node);
        var topic = (Guid)(await ben.PostAsync("channels/general/topics", new { title = "Open", body = "Ask" }))["id"]!;
        var own = (Guid)(await ann.PostAsync("channels/general/topics", new { title = "Hers", body = "Alone" }))["id"]!;
        await ann.PostAsync($"accounts/{ann.Id}/close", new { name = ann.Name, posts = "erased" }, 200);

        using var database = DatabaseOf(server);
        var late = $"""
            INSERT INTO post VALUES (0x{Guid.CreateVersion7():N}, 4902, 0x{topic:N}, 0x{ann.Id:N}, NULL, 'latecomer', NULL);
            INSERT INTO decision VALUES (0x{Guid.CreateVersion7():N}, 4902, 0x{ann.Id:N},
              'account-name', 'latecomer/latecomer', 0x{ann.Id:N}, '');
            INSERT INTO mail_address VALUES (0x{Guid.CreateVersion7():N}, 4902, 0x{ann.Id:N}, 'latecomer@example.org', TRUE)
            """;
        await database.RunAsync(c => c.Execute(late), TimeSpan.FromMinutes(1));
        await node.RunJobUntilAsync(
            "closed accounts",
            async () => (await ben.Browser.GoAsync($"/t/{topic}")).Body!.TextContent.Contains("Erased by anon~"),
            "the late post is erased"
        );

        // The feed does not name the authors of these rows.
        var (ride, collection) = ($"{DateTime.UtcNow.AddDays(2):yyyyMMddHHmm}-0123456789ab", $"rides:{Guid.NewGuid():N}");
        late = $"""
            INSERT INTO decision VALUES (0x{Guid.CreateVersion7():N}, 4902, 0x{own:N}, 'title', 'latecomer', 0x{ann.Id:N}, '');
            INSERT INTO document VALUES (0x{Guid.CreateVersion7():N}, 4902, '{collection}', '{ride}', 0x{ann.Id:N},
              JSON_OBJECT('from', 'latecomer', 'to', 'Bonn', 'seats', 1))
            """;
        await database.RunAsync(c => c.Execute(late), TimeSpan.FromMinutes(1));
        await node.RunJobUntilAsync("closed accounts", async () => await CountErasedAsync() == 3, "the late title and ride are erased");
        Assert.Empty(await new StoredWords(server, node).EraseAndFindAsync("latecomer"));

        Task<int> CountErasedAsync() =>
            database.RunAsync(
                c => c.ExecuteScalar<int>("SELECT COUNT(*) FROM decision WHERE value IN ('document', 'title')"),
                TimeSpan.FromMinutes(1)
            );
    }

    private static Database DatabaseOf(Server server) =>
        new(new("127.0.0.1", server.Port), new("tester", "Aa1_tester"), "connect", tls: false, 1, 60);
}
