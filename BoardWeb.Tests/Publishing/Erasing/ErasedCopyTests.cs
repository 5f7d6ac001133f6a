using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Closing;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Features.Galleries;
using Connect.BoardWeb.Tests.Features;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Tables;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Publishing.Erasing;

/// <summary>Copies go with their original, and what is next to them stays.</summary>
[Trait("Run", "slow")]
public sealed class ErasedCopyTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_late_copy_keeps_only_the_ids_in_its_revisions_and_a_link_erases_no_post_of_somebody_else(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var ann = await SignedUp.OnAsync(stage.A);
        using var ben = await SignedUp.OnAsync(stage.A);
        using var admin = stage.A.Client(stage.Token);
        var (gone, stays, topic) = ($"gone{PageTests.Unique()}", $"stays{PageTests.Unique()}", await stage.TopicAsync());
        var post = (Guid)(await ann.PostAsync($"topics/{topic}/posts", new { body = gone }))["id"]!;
        var other = (Guid)(await ben.PostAsync($"topics/{topic}/posts", new { body = stays }))["id"]!;
        await LinkAsync(other, "move", $"{post:N}");
        await JsonAsync(admin.PostAsJsonAsync($"/api/v1/posts/{post}/erase", new { reason = "Asked for" }));

        var (copy, named) = (Guid.CreateVersion7(), $"{Guid.CreateVersion7():N}");
        var late = $"INSERT INTO post VALUES (0x{copy:N}, 0, 0x{topic:N}, 0x{ann.Id:N}, NULL, '{gone}', NULL)";
        await stage.SqlAsync(c => c.Execute(late));
        foreach (var (kind, body) in new[] { ("move", $"{post:N}"), ("carry", named), ("edit", named), ("delete", gone) })
            await LinkAsync(copy, kind, body);

        var stored = new StoredWords(stage);
        Assert.Empty(await stored.EraseAndFindAsync(gone));
        Assert.Contains(("post.body", stays), await stored.FindAsync(stays));
        var kept = $"SELECT kind FROM post_revision WHERE post_id = 0x{copy:N} AND body <> '' ORDER BY kind";
        Assert.Equal(["carry", "move"], await stage.SqlAsync(c => c.Query<string>(kept).AsList()));

        Task<int> LinkAsync(Guid of, string kind, string body) =>
            stage.SqlAsync(c =>
                c.Execute(
                    $"INSERT INTO post_revision VALUES (0x{Guid.CreateVersion7():N}, 0, 0x{of:N}, 0x{ann.Id:N}, '{kind}', '{body}', '')"
                )
            );
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task The_name_of_a_picture_goes_with_its_file_and_no_earlier_picture_returns(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var gallery = await CreateAsync(stage, "gallery");
        using var ann = await SignedUp.OnAsync(stage.A);
        var (gone, shared, collection) = (
            $"gone{PageTests.Unique()}",
            $"shared{PageTests.Unique()}",
            PictureEntry.CollectionOf(gallery.Id)
        );
        await JsonAsync(gallery.UploadAsync(gallery.Admin, "other", Photo()));
        var other = (await stage.A.Service<DocumentStore>().FindAsync(collection, "other", default))!;
        foreach (var key in new[] { gone, shared })
            await JsonAsync(gallery.UploadAsync(ann.Api, key, Photo()));
        await JsonAsync(gallery.UploadAsync(gallery.Admin, shared, Photo()));
        await ann.PostAsync($"accounts/{ann.Id}/close", new { name = ann.Name, posts = "erased" }, 200);
        var stored = new StoredWords(stage);
        Assert.Empty(await stored.EraseAndFindAsync(gone));

        // A repair brings an earlier picture with the same key, whose file stays.
        var earlier = new
        {
            id = Guid.CreateVersion7(DateTimeOffset.UtcNow.AddDays(-1)).ToByteArray(true),
            collection,
            gone,
            body = $"{other.Body}",
        };
        await stage.SqlAsync(c => c.Execute("INSERT INTO document VALUES (@id, 4904, @collection, @gone, @id, @body)", earlier));
        await stage.StepAsync();
        Assert.Empty(await stored.EraseAndFindAsync(gone));
        var keys = (await JsonAsync(gallery.CallAsync(gallery.Admin, "list_keys")))["keys"]!.AsArray();
        Assert.Equal(["other", shared], keys.Select(key => (string?)key));
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task No_row_says_in_which_ride_a_closed_account_had_a_seat_and_the_driver_is_told(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var rides = await CreateAsync(stage, "rides");
        using var ann = await SignedUp.OnAsync(stage.A);
        using var ben = await SignedUp.OnAsync(stage.A);
        var offer = new
        {
            from = "Ulm",
            to = "Bonn",
            departure = $"{DateTime.UtcNow.AddDays(2):yyyy-MM-dd}T08:00",
            seats = 2,
        };
        var ride = $"/api/v1/channels/{rides.Slug}/rides/{(await ben.PostAsync($"channels/{rides.Slug}/rides", offer))["id"]}";
        foreach (var who in new[] { ann.Api, rides.Member })
            await JsonAsync(who.PutAsync($"{ride}/seat", null));

        // The daemon gets the closing before the board has freed the seat.
        await stage
            .A.Service<WriteBatcher>()
            .WriteAsync(new(next => [new NewDecision(next(), ann.Id, Erasure.Property, Erasure.Account, ann.Id, "")]));
        await new StoredWords(stage).EraseAsync();
        await stage.A.Service<Remains>().EraseAsync([ann.Id], default);

        // Both boards write notifications about rides in the background. The daemon's next run erases a late one.
        var sql =
            $"SELECT (SELECT COUNT(*) FROM document WHERE author_id = 0x{ann.Id:N}) "
            + $"+ (SELECT COUNT(*) FROM mention WHERE kind = 'seat-freed' AND author_id = 0x{ann.Id:N})";
        await Wait.UntilAsync(
            async () =>
            {
                await new StoredWords(stage).EraseAsync();
                return await stage.SqlAsync(c => c.ExecuteScalar<int>(sql)) == 0;
            },
            "no row names the passenger"
        );
        await stage.StepAsync();
        Assert.Single((await JsonAsync(ben.Api.GetAsync(ride)))["passengers"]!.AsArray());
        Assert.Contains("seat-freed", await ben.Api.GetStringAsync("/api/v1/notifications"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reasons_about_a_closed_account_go_also_if_its_posts_stay_and_those_about_others_stay()
    {
        using var ann = await SignedUp.OnAsync(mariaDb.A);
        using var ben = await SignedUp.OnAsync(mariaDb.A);
        using var admin = mariaDb.Admin(mariaDb.A);
        var (gone, stays) = ($"gone{PageTests.Unique()}", $"stays{PageTests.Unique()}");
        var topic = (await ann.PostAsync("channels/general/topics", new { title = "Kept", body = "Good advice" }))["id"];
        foreach (var (who, reason) in new[] { (ann, gone), (ben, stays) })
            await JsonAsync(admin.DeleteAsync($"/api/v1/posts/{(await ReplyAsync(who))["id"]}?reason={reason}"));
        var (erased, moved) = ((Guid)(await ReplyAsync(ben))["id"]!, (Guid)(await ReplyAsync(ben))["id"]!);
        foreach (var (post, reason) in new[] { (erased, gone), (moved, $"{stays}moved") })
            await JsonAsync(
                admin.PostAsJsonAsync(
                    $"/api/v1/topics/{topic}/move",
                    new
                    {
                        posts = new[] { post },
                        title = "Apart",
                        channel = "general",
                        reason,
                    }
                )
            );
        await JsonAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { locked = true, reason = gone }));
        await JsonAsync(admin.PostAsJsonAsync($"/api/v1/posts/{erased}/erase", new { reason = $"{stays}erased" }));
        await ann.PostAsync($"accounts/{ann.Id}/close", new { name = ann.Name, posts = "anonymous" }, 200);

        var page = (await ben.Browser.GoAsync($"/t/{topic}")).Body!.TextContent;
        Assert.True(page.Contains("Good advice") && page.Contains(stays) && !page.Contains(gone), page);
        var stored = new StoredWords(mariaDb);
        Assert.Empty(await stored.EraseAndFindAsync(gone));
        var log = (await stored.FindAsync(stays))
            .Where(found => found.Column == "decision.reason")
            .Select(found => found.Value[stays.Length..]);
        Assert.Equal(["", "erased", "erased", "moved", "moved"], log.Order());

        Task<JsonNode> ReplyAsync(SignedUp who) => who.PostAsync($"topics/{topic}/posts", new { body = "A reply" });
    }
}
