using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Features.Rides;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>Rides and pictures in the board's search.</summary>
public sealed class ItemSearchTests(MariaDbStage ring, MySqlStage mysql)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("muenchen", "a")]
    [InlineData("essen", "c")]
    [InlineData("gießen münchen", "a")]
    [InlineData("dog", "c b")]
    [InlineData("dog -essen", "b")]
    [InlineData("\"dog\"", "c")]
    [InlineData("\"bad homburg\"", "b")]
    [InlineData("\"homburg no\"", "")]
    [InlineData("hom*", "b")]
    [InlineData("東京", "c")]
    [InlineData("after:2026-02 before:2026-03", "b")]
    public void Short_texts_are_found_by_the_rules_for_posts(string typed, string expected)
    {
        var texts = new ShortTexts();
        texts.Set("a", IdIn(1), default, ["München", "Gießen"]);
        texts.Set("b", IdIn(2), default, ["Bad Homburg", "no dogs"]);
        texts.Set("c", IdIn(3), default, ["Essen", "東京駅", "a dog"]);
        var query = SearchQuery.Parse(typed).Query!;
        var scope = SearchScope.Everything with { From = query.Filters.From, Until = query.Filters.Until };
        Assert.Equal(expected, string.Join(' ', texts.Find(query, scope, null).Select(match => match.Key).OrderDescending()));

        static Guid IdIn(int month) => Guid.CreateVersion7(new(2026, month, 2, 0, 0, 0, TimeSpan.Zero));
    }

    [Theory, Trait("Run", "slow")]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Both_nodes_find_a_ride_by_its_current_words_until_it_is_cancelled_or_erased(string engine)
    {
        using var channel = await CreateAsync(StageOn.Of(engine, ring, mysql), "rides");
        var (first, second) = (await OfferAsync(channel, "Köln", "two <b>dogs</b>"), await OfferAsync(channel, "Ulm"));
        await ExpectAsync(channel, "bonn", second, first);
        await ExpectAsync(channel, "koeln dog", first);
        await ExpectAsync(channel, "from:administrator");
        var item = (await SearchAsync(channel.Admin, $"q=dog&channel={channel.Slug}"))[0]!["items"]![0]!;
        Assert.Equal(("From Köln to Bonn", $"/c/{channel.Slug}/rides/{first}"), ((string?)item["title"], (string?)item["url"]));
        Assert.Equal("two &lt;b&gt;<mark>dogs</mark>&lt;/b&gt;", (string?)item["excerpt"]);

        var (store, collection) = (channel.Stage.A.Service<DocumentStore>(), Ride.CollectionOf(channel.Id));
        var offer = (await store.FindAsync(collection, first, Cancel))!;
        await store.WriteAsync(new(collection, first, offer.Author, offer.As<RideOffer>()! with { From = "Mainz" }), Cancel);
        await ExpectAsync(channel, "köln");
        await ExpectAsync(channel, "mainz", first);

        var rides = $"/api/v1/channels/{channel.Slug}/rides";
        await JsonAsync(channel.Member.DeleteAsync($"{rides}/{first}"));
        await ExpectAsync(channel, "bonn", second);
        await JsonAsync(channel.Admin.PostAsJsonAsync($"{rides}/{second}/erase", new { reason = "a law" }));
        await ExpectAsync(channel, "bonn");
    }

    [Fact, Trait("Run", "slow")]
    public async Task Only_readers_of_the_channel_find_its_rides_and_the_page_leads_to_all_of_them()
    {
        using var channel = await CreateAsync(ring, "rides", "members");
        var word = $"w{Guid.NewGuid():N}";
        var ids = new List<string>();
        for (var i = 0; i < 5; i++)
            ids.Insert(0, await OfferAsync(channel, $"<i>{word}"));
        var answer = await JsonAsync(channel.Member.GetAsync($"/api/v1/search?q={word}"));
        Assert.Equal(("[]", null), (answer["items"]!.ToJsonString(), (string?)answer["next"]));
        var preview = await SearchAsync(channel.Member, $"q={word}");
        Assert.Equal(ids[..4], IdsOf(preview));
        Assert.Equal(ids[4..], IdsOf(await SearchAsync(channel.Admin, $"q={word}&kind=rides&after={preview[0]!["next"]}")));
        Assert.Empty(await SearchAsync(channel.Member, $"q={word}&channel=general"));
        Assert.Empty(await SearchAsync(channel.Member, $"q={word}&channel=messages"));
        await JsonAsync(channel.Member.GetAsync($"/api/v1/search?q={word}&kind=boats"), 422);

        using var browser = new PlainBrowser(ring.A.Url);
        Assert.Null((await browser.GoAsync($"/search?q={word}")).QuerySelector(".found"));
        Assert.Null((await browser.GoAsync($"/search?q={word}&kind=rides")).QuerySelector(".found"));
        await browser.SignUpAsync($"Reader {PageTests.Unique()}");
        var page = await browser.GoAsync($"/search?q={word}");
        Assert.Equal((4, null), (page.QuerySelectorAll("#found-rides li").Length, page.QuerySelector(".empty, .found i")));
        Assert.Single((await browser.FollowAsync(".found > p > a")).QuerySelectorAll("#found-rides li"));
        await browser.FollowAsync(".found .title");
        Assert.Equal((HttpStatusCode.OK, $"/c/{channel.Slug}/rides/{ids[4]}"), (browser.Status, browser.Path));

        // If the page ignores a dash for the posts, it does so for the rides and their link too.
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        await mona.CallAsync("POST channels/general/topics", new { title = word, body = "To Bonn" });
        await ring.A.IndexAsync();
        Assert.Equal(4, (await browser.GoAsync($"/search?q={word}+-bonn")).QuerySelectorAll("#found-rides li").Length);
        Assert.Single((await browser.FollowAsync(".found > p > a")).QuerySelectorAll("#found-rides li"));
    }

    [Fact, Trait("Run", "all")]
    public async Task Pictures_leave_the_search_with_their_key_their_file_their_author_or_their_gallery()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        foreach (var key in (string[])["red_cat.png", "old cat", "cat 3"])
            await JsonAsync(gallery.UploadAsync(gallery.Member, key, Photo()));
        await ExpectAsync(gallery, "cats", "cat 3", "old cat", "red_cat.png");
        var thumbnail = (string)(await SearchAsync(gallery.Admin, $"q=red&channel={gallery.Slug}"))[0]!["items"]![0]!["thumbnail"]!;
        using var guest = ring.B.Client();
        Assert.NotEmpty(await guest.GetByteArrayAsync(thumbnail));

        var (store, collection) = (ring.A.Service<DocumentStore>(), $"gallery:{gallery.Id:N}");
        var red = (await store.FindAsync(collection, "red_cat.png", Cancel))!;
        var removal = $"/api/v1/accounts/{red.Author}/removal";
        await JsonAsync(gallery.Admin.PutAsJsonAsync(removal, new { reason = "spam" }));
        Assert.Empty(await SearchAsync(gallery.Admin, $"q=cat&channel={gallery.Slug}"));
        await JsonAsync(gallery.Admin.DeleteAsync(removal));
        await ring.StepAsync();
        await ExpectAsync(gallery, "cat", "cat 3", "old cat", "red_cat.png");

        await JsonAsync(gallery.Admin.DeleteAsync($"/api/v1/files/{red.Body!.Value.GetProperty("file")}?reason=spam"));
        await store.WriteAsync(new(collection, "old cat", red.Author, null), Cancel);
        await ExpectAsync(gallery, "cat", "cat 3");
        await store.ClearAsync(collection, red.Author, null);
        await ExpectAsync(gallery, "cat");
        await JsonAsync(gallery.UploadAsync(gallery.Member, "new cat", Photo()));
        await ExpectAsync(gallery, "cat", "new cat");
        await JsonAsync(gallery.UploadAsync(gallery.Member, "Köln harbour", Photo()));
        await ExpectAsync(gallery, "koeln", "Köln harbour");
    }

    private static async Task<string> OfferAsync(TestChannel channel, string from, string note = "")
    {
        var offer = new
        {
            from,
            to = "Bonn",
            departure = $"{DateTime.UtcNow.AddDays(3):yyyy-MM-dd}T08:00",
            seats = 2,
            note,
        };
        return (string)(await JsonAsync(channel.Member.PostAsJsonAsync($"/api/v1/channels/{channel.Slug}/rides", offer), 201))["id"]!;
    }

    /// <summary>The two clients use different nodes.</summary>
    private static async Task ExpectAsync(TestChannel channel, string typed, params string[] ids)
    {
        foreach (var client in new[] { channel.Admin, channel.Member })
            Assert.Equal(ids, IdsOf(await SearchAsync(client, $"q={Uri.EscapeDataString(typed)}&channel={channel.Slug}")));
    }

    private static async Task<JsonArray> SearchAsync(HttpClient who, string query)
    {
        JsonArray others = [];
        await Wait.UntilAsync(
            async () => (others = (await JsonAsync(who.GetAsync($"/api/v1/search?{query}")))["others"]!.AsArray()).All(IsComplete),
            "the node has read all documents"
        );
        return others;

        static bool IsComplete(JsonNode? kind) => (bool)kind!["complete"]!;
    }

    private static string[] IdsOf(JsonArray others) =>
        [.. others.SelectMany(kind => kind!["items"]!.AsArray(), (_, i) => (string)i!["id"]!)];
}
