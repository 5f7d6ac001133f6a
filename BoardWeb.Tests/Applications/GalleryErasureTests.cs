using Connect.BoardWeb.Features.Drawings;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Tests.Applications.Drawings;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>These boards have no real daemons, so the rows keep their content.</summary>
public sealed class GalleryErasureTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory, Trait("Run", "all")]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Deleting_all_pictures_erases_the_files_that_are_used_nowhere_else(string engine)
    {
        using var gallery = await CreateAsync(StageOn.Of(engine, ring, mysql), "gallery");
        var (unused, posted) = (await AddAsync(gallery, "unused"), await AddAsync(gallery, "posted"));
        await gallery.Stage.TopicAsync(body: posted.Markdown);
        using var admin = await gallery.AdministratorAsync();
        Assert.StartsWith("This is final.", (await admin.GoAsync("/ops/delete-pictures")).QuerySelector("#final")!.TextContent);
        await admin.SendAsync("#confirm");
        await admin.SendAsync("#confirm");
        await gallery.AssertErasedAsync(true, unused);
        await gallery.AssertErasedAsync(false, posted);
        Assert.Null((await admin.GoAsync("/moderation/log")).QuerySelector($"a[href='/f/{unused.Id}']"));
        Assert.Empty((await admin.GoAsync($"/c/{gallery.Slug}/pictures")).QuerySelectorAll(".pictures li"));
    }

    [Theory, Trait("Run", "all")]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_file_is_erased_with_its_last_key_in_any_gallery(string engine)
    {
        using var gallery = await CreateAsync(StageOn.Of(engine, ring, mysql), "gallery");
        using var other = await CreateAsync(gallery.Stage, "gallery");
        var file = await AddAsync(gallery, "a");
        await gallery.CopyAsync(file, "b", "c");
        await other.CopyAsync(file, "a");
        using var admin = await gallery.AdministratorAsync();
        await admin.GoAsync($"/c/{gallery.Slug}/pictures/a");
        await admin.SendAsync("#delete");
        await AddAsync(other, "a");
        await AddAsync(gallery, "b");
        await gallery.AssertErasedAsync(false, file);
        await admin.GoAsync($"/c/{gallery.Slug}/pictures/c");
        await admin.SendAsync("#delete");
        await gallery.AssertErasedAsync(true, file);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_whiteboard_keeps_a_file_and_an_upload_for_a_post_does_not_share_one()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        using var board = await TestDrawing.WhiteboardAsync(ring);
        var (drawn, photo) = (await AddAsync(gallery, "drawn"), Photo());
        await JsonAsync(board.EditAsync(board.Admin, TestDrawing.Line() with { Op = EditOp.Picture, Text = drawn.Address }), 201);
        await AddAsync(gallery, "drawn");
        await gallery.AssertErasedAsync(false, drawn);

        var first = await AddAsync(gallery, "cat", photo);
        var unsent = await JsonAsync(gallery.Admin.PostAsync("/api/v1/files?name=photo.png", new ByteArrayContent(photo)), 201);
        await AddAsync(gallery, "cat");
        await gallery.AssertErasedAsync(true, first);
        Assert.NotEmpty(await gallery.Admin.GetByteArrayAsync((string)unsent["address"]!));
        await AddAsync(gallery, "cat", photo);
        Assert.Equal(photo, await gallery.ContentAsync(gallery.Admin, "cat"));
    }

    [Fact, Trait("Run", "all")]
    public async Task Deleting_all_pictures_erases_a_file_that_an_earlier_release_has_left()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        var file = await AddAsync(gallery, "cat");
        await gallery.CopyAsync(await AddAsync(gallery, "dog"), "cat");
        await gallery.AssertErasedAsync(false, file);
        using var admin = await gallery.AdministratorAsync();
        await admin.GoAsync("/ops/delete-pictures");
        await admin.SendAsync("#confirm");
        await admin.SendAsync("#confirm");
        await gallery.AssertErasedAsync(true, file);
    }

    private static async Task<StoredFile> AddAsync(TestChannel gallery, string key, byte[]? photo = null)
    {
        await JsonAsync(gallery.UploadAsync(gallery.Admin, key, photo ?? Photo()));
        return await gallery.FileAsync(key);
    }
}
