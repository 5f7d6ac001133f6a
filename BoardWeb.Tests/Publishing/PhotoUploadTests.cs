using System.Net;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web;
using Connect.Node.Files;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>Photos of phones pass the limits of requests and the quotas.</summary>
[Trait("Run", "slow")]
public sealed class PhotoUploadTests(MariaDbStage stage)
{
    [Fact]
    public async Task The_largest_uploads_do_not_use_up_the_bytes_that_a_member_can_write()
    {
        using var member = await MemberAsync(stage);
        var photo = Photos.Padded(Photos.Jpeg(60, 40), FileRules.MaxPictureBytes);
        for (var i = 0; i < (WriteQuota.BytesPerDay / photo.Length) + 2; i++)
            await JsonAsync(member.PostAsync($"/api/v1/files?name={i}.jpg", new ByteArrayContent(photo)), 201);
    }

    [Fact]
    public async Task Forms_without_scripts_take_photos_for_posts_and_avatars()
    {
        var photo = Photos.Padded(Photos.Jpeg(5712, 4284), 20 << 20);
        using var browser = new PlainBrowser(stage.A.Url);
        await browser.SignUpAsync($"Phone {PageTests.Unique()}");
        await browser.GoAsync("/c/general/new");
        var page = await browser.SendFilesAsync(
            "main form",
            [("IMG_1.JPG", photo), ("IMG_2.HEIC", Photos.Heic)],
            ("Title", "Photos"),
            ("Body", "")
        );
        Assert.Equal(
            ["IMG_1-960x1280.jpg", "IMG_2-128x64.jpg"],
            page.QuerySelectorAll("article.post .prose img").Select(i => Path.GetFileName(i.GetAttribute("src")))
        );
        await browser.GoAsync("/account");
        Assert.NotNull((await browser.SendFilesAsync("#picture", [("IMG_1.JPG", photo)])).QuerySelector("#picture img.avatar"));
    }

    [Fact]
    public async Task A_gallery_takes_large_photos_and_HEIC()
    {
        using var gallery = await CreateAsync(stage, "gallery");
        foreach (var (key, photo) in new[] { ("large", Photos.Padded(Photos.Jpeg(900, 600), 9 << 20)), ("heic", Photos.Heic) })
        {
            await JsonAsync(gallery.UploadAsync(gallery.Member, key, photo));
            Assert.Equal(photo.Length, (await gallery.ContentAsync(gallery.Member, key)).Length);
            Assert.Equal(FileKind.Jpeg, FileKind.Of(await gallery.ContentAsync(gallery.Admin, key)));
        }
    }

    [Fact]
    public async Task The_room_for_photos_is_not_for_fields()
    {
        using var admin = stage.Admin(stage.A);
        using var form = new MultipartFormDataContent { { new ByteArrayContent(new byte[Uploads.MaxFieldBytes + 1]), "text" } };
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, (await admin.PostAsync("/api/v1/files", form)).StatusCode);
    }
}
