using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>Galleries through the calls of gallery clients and through their pages.</summary>
[Trait("Run", "slow")]
public sealed class GalleryTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task The_three_calls_give_exactly_the_answers_that_clients_expect(string engine)
    {
        using var gallery = await CreateAsync(StageOn.Of(engine, ring, mysql), "gallery");
        var (small, large) = (Photo(), Photo(500));
        Assert.Equal("""{"success":"true","keys":[]}""", await TextAsync(gallery.CallAsync(gallery.Member, "list_keys")));
        Assert.Equal("""{"success":"true"}""", await TextAsync(gallery.UploadAsync(gallery.Member, "cat", large)));
        await JsonAsync(gallery.UploadAsync(gallery.Member, "a b?ü%#", small));
        Assert.Equal("""{"success":"true","keys":["a b?ü%#","cat"]}""", await TextAsync(gallery.CallAsync(gallery.Admin, "list_keys")));
        Assert.Equal(
            $$"""{"success":"true","content":"{{Convert.ToBase64String(large)}}"}""",
            await TextAsync(gallery.CallAsync(gallery.Member, "key/cat"))
        );
        Assert.Equal(small, await gallery.ContentAsync(gallery.Member, "a b?ü%#"));
        await JsonAsync(gallery.UploadAsync(gallery.Member, "cat", small));
        Assert.Equal(small, await gallery.ContentAsync(gallery.Member, "cat"));
        Assert.Equal(
            """{"success":"false","error":{"code":404,"message":"There is no picture with this key."}}""",
            await TextAsync(gallery.CallAsync(gallery.Member, "key/dog"))
        );
    }

    [Fact]
    public async Task Every_error_of_these_calls_has_their_format()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        using var guest = ring.A.Client();
        using var stranger = ring.A.Client("connect_nonsense");
        var member = gallery.Member;
        await JsonAsync(gallery.UploadAsync(gallery.Admin, "taken", Photo()));
        await FailsAsync(400, gallery.CallAsync(member, "key/taken?size=1"));
        await FailsAsync(
            400,
            member.PostAsync("/api/upload?key=cat", new MultipartFormDataContent { { new ByteArrayContent(Photo()), "file", "a.png" } })
        );
        await FailsAsync(400, member.PostAsJsonAsync("/api/upload", new { key = "cat" }));
        await FailsAsync(
            400,
            member.PostAsync("/api/upload", new StringContent("x", new System.Net.Http.Headers.MediaTypeHeaderValue("multipart/form-data")))
        );
        await FailsAsync(401, gallery.UploadAsync(guest, "cat", Photo()));
        await FailsAsync(401, gallery.CallAsync(stranger, "list_keys"));
        var token = await JsonAsync(gallery.Admin.PostAsJsonAsync("/api/v1/tokens", new { scopes = (string[])["read"] }), 201);
        using var reader = ring.A.Client((string)token["token"]!);
        await FailsAsync(403, gallery.UploadAsync(reader, "cat", Photo()));
        await FailsAsync(404, member.PostAsync("/api/key/", null));
        await FailsAsync(405, member.GetAsync("/api/list_keys"));
        await FailsAsync(409, gallery.UploadAsync(member, "taken", Photo()));
        await FailsAsync(413, gallery.UploadAsync(member, "cat", [.. Photo(), .. new byte[Node.Files.FileRules.MaxPictureBytes]]));
        await FailsAsync(422, gallery.UploadAsync(member, "cat", "<svg/>"u8.ToArray()));
        await FailsAsync(422, gallery.UploadAsync(member, "cat", Photo()[..100]));
        foreach (var key in (string[])["", " ", "a/b", "..", "a\nb", new('k', 201)])
            await FailsAsync(422, gallery.UploadAsync(member, key, Photo()));
        Assert.Equal("""{"success":"true","keys":["taken"]}""", await TextAsync(gallery.CallAsync(guest, "list_keys")));
    }

    [Fact]
    public async Task A_client_can_send_its_token_as_a_password_and_only_to_these_calls()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        using var client = ring.A.Client();
        client.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"any:{ring.Token}")));
        await JsonAsync(gallery.UploadAsync(client, "cat", Photo()));
        await JsonAsync(client.GetAsync("/api/v1/channels"), 401);
    }

    [Fact]
    public async Task Reading_is_not_limited_like_posting_and_others_get_a_picture_without_its_metadata()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        using var guest = ring.A.Client();
        var photo = Photo();
        await JsonAsync(gallery.UploadAsync(gallery.Member, "cat", photo));
        Assert.Contains(Camera, Encoding.Latin1.GetString(photo), StringComparison.Ordinal);
        for (var i = 0; i < 30; i++)
        {
            var content = await gallery.ContentAsync(guest, "cat");
            Assert.DoesNotContain(Camera, Encoding.Latin1.GetString(content), StringComparison.Ordinal);
            Assert.Equal(32, NetVips.Image.NewFromBuffer(content).Width);
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task The_thumbnail_of_a_portrait_is_not_cut()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        await JsonAsync(gallery.UploadAsync(gallery.Admin, "ann", Publishing.Photos.Jpeg(1000, 500, orientation: 6)));
        using var browser = new PlainBrowser(ring.A.Url);
        var thumbnail = (await browser.GoAsync($"/c/{gallery.Slug}")).QuerySelector(".pictures img")!;
        Assert.Equal(("200", "400"), (thumbnail.GetAttribute("width"), thumbnail.GetAttribute("height")));
    }

    [Fact]
    public async Task The_pictures_of_a_private_gallery_have_no_address_for_others()
    {
        using var gallery = await CreateAsync(ring, "gallery", audience: "moderators");
        await JsonAsync(gallery.UploadAsync(gallery.Admin, "plans", Photo(500)));
        using var browser = new PlainBrowser(ring.A.Url);
        await browser.SignInAsync("administrator", ring.Token);
        var thumbnail = (await browser.GoAsync($"/c/{gallery.Slug}")).QuerySelector(".pictures img")!;
        Assert.Equal("400", thumbnail.GetAttribute("width"));
        var image = (await browser.FollowAsync(".pictures a")).QuerySelector(".picture img")!.GetAttribute("src")!;
        var file = (string)(await JsonAsync(gallery.Admin.GetAsync("/api/v1/files?limit=1")))["items"]![0]!["address"]!;
        using var guest = ring.B.Client();
        foreach (var path in (string[])[$"/c/{gallery.Slug}/pictures", browser.Path, thumbnail.GetAttribute("src")!, image, file])
            Assert.Equal((path, HttpStatusCode.NotFound), (path, (await guest.GetAsync(path)).StatusCode));
        await FailsAsync(404, gallery.CallAsync(gallery.Member, "list_keys"));
        await FailsAsync(404, gallery.CallAsync(gallery.Member, "key/plans"));
        await FailsAsync(404, gallery.UploadAsync(gallery.Member, "mine", Photo()));
        guest.DefaultRequestHeaders.Add("Cookie", $"connect={browser.Cookie("connect")}");
        Assert.Equal("no-cache, private", $"{(await guest.GetAsync(image)).EnsureSuccessStatusCode().Headers.CacheControl}");
    }

    [Fact]
    public async Task An_administrator_deletes_one_picture_and_after_two_questions_all()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        foreach (var key in (string[])["cat", "dog"])
            await JsonAsync(gallery.UploadAsync(gallery.Member, key, Photo()));
        using var browser = new PlainBrowser(ring.A.Url);
        await browser.SignUpAsync($"Visitor {PageTests.Unique()}");
        var page = await browser.GoAsync($"/c/{gallery.Slug}/pictures/cat");
        Assert.Null(page.QuerySelector("#delete"));
        const string Token = "__RequestVerificationToken";
        foreach (var path in (string[])[browser.Path, "/ops/delete-pictures?handler=delete", "/ops/pools?handler=clear"])
        {
            await browser.ForgeAsync(path, (Token, page.QuerySelector($"[name={Token}]")!.GetAttribute("value")!));
            Assert.Equal(HttpStatusCode.Forbidden, browser.Status);
        }

        var (cat, dog) = (await gallery.FileAsync("cat"), await gallery.FileAsync("dog"));
        using var admin = await gallery.AdministratorAsync();
        await admin.GoAsync($"/c/{gallery.Slug}/pictures/cat");
        Assert.Single((await admin.SendAsync("#delete")).QuerySelectorAll(".pictures li"));
        // The name is erased with the picture.
        Assert.Contains("removed “…”", (await admin.GoAsync("/moderation/log")).Body!.TextContent, StringComparison.Ordinal);
        await gallery.AssertErasedAsync(true, cat);
        await admin.GoAsync("/ops/delete-pictures");
        Assert.Equal("Are you sure?", (await admin.SendAsync("#confirm")).QuerySelector(".verdict h2")!.TextContent);
        await gallery.ContentAsync(gallery.Member, "dog");
        Assert.NotNull((await admin.SendAsync("#confirm")).QuerySelector("#done"));
        await FailsAsync(404, gallery.CallAsync(gallery.Member, "key/dog"));
        await gallery.AssertErasedAsync(true, dog);
        await JsonAsync(gallery.UploadAsync(gallery.Admin, "dog", Photo()));
    }

    [Theory, InlineData("#delete"), InlineData("#erase")]
    public async Task An_open_page_does_not_destroy_a_later_picture_with_its_key(string form)
    {
        using var gallery = await CreateAsync(ring, "gallery");
        await JsonAsync(gallery.UploadAsync(gallery.Member, "IMG_0003", Photo()));
        using var stale = await gallery.AdministratorAsync();
        using var other = await gallery.AdministratorAsync();
        await stale.GoAsync($"/c/{gallery.Slug}/pictures/IMG_0003");
        await other.GoAsync(stale.Path);
        await other.SendAsync("#delete");
        await JsonAsync(gallery.UploadAsync(gallery.Member, "IMG_0003", Photo(48)));
        var later = await gallery.FileAsync("IMG_0003");

        var page = await stale.SendAsync(form, ("reason", "a law"));

        Assert.Equal(HttpStatusCode.Conflict, stale.Status);
        Assert.Contains("nothing was removed", page.Body!.TextContent, StringComparison.Ordinal);
        await gallery.ContentAsync(gallery.Member, "IMG_0003");
        await gallery.AssertErasedAsync(false, later);
    }

    [Fact]
    public async Task A_repeated_upload_stores_nothing_again_and_an_administrator_can_erase_it()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        var (key, photo) = (PageTests.Unique(), Photo());
        for (var i = 0; i < 2; i++)
            await JsonAsync(gallery.UploadAsync(gallery.Member, key, photo));
        var bodies = await ring.SqlAsync(c =>
            c.Query<string>("SELECT DISTINCT body FROM document WHERE doc_key = @key", new { key }).AsList()
        );
        var entry = JsonNode.Parse(Assert.Single(bodies))!;
        Assert.NotNull(entry["original"]!["id"]); // the daemons find it under these names

        using var admin = new PlainBrowser(ring.A.Url);
        await admin.SignInAsync("administrator", ring.Token);
        await admin.GoAsync($"/c/{gallery.Slug}/pictures/{key}");
        Assert.Empty((await admin.SendAsync("#erase", ("reason", "a law"))).QuerySelectorAll(".pictures li"));
        var erased = $"SELECT reason FROM decision WHERE property = 'erased' AND subject_id = 0x{(Guid)entry["file"]!:N}";
        Assert.Equal("a law", await ring.SqlAsync(c => c.QuerySingle<string>(erased)));
    }

    private static async Task<string> TextAsync(Task<HttpResponseMessage> request) => await (await request).Content.ReadAsStringAsync();

    private static async Task FailsAsync(int status, Task<HttpResponseMessage> request) =>
        Assert.Matches(
            $$"""^\{"success":"false","error":\{"code":{{status}},"message":".{9,}"\}\}$""",
            (await JsonAsync(request, status)).ToJsonString()
        );
}
