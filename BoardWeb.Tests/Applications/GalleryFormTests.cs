using System.Net;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Features.Galleries;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>The form of a gallery without scripts, and the keys and order of its pictures.</summary>
[Trait("Run", "slow")]
public sealed class GalleryFormTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Files_with_one_name_are_all_kept_once_and_a_bad_one_is_named(string engine)
    {
        using var gallery = await CreateAsync(StageOn.Of(engine, ring, mysql), "gallery");
        using var ann = await gallery.VisitorAsync(gallery.Stage.A);
        var second = Photo();
        var page = await gallery.SendAsync(ann, "", ("image.jpg", Photo()), ("notes.jpg", "text"u8.ToArray()), ("image.jpg", second));
        Assert.Equal("2 pictures were saved.", page.QuerySelector("#upload .saved")!.TextContent);
        Assert.StartsWith("notes.jpg: This is not a picture", Assert.Single(page.QuerySelectorAll(".fault p")).TextContent.Trim());
        Assert.Equal(["image", "image (2)"], Shown(page));
        Assert.Equal("image (2)", (await gallery.SendAsync(ann, "", ("image.jpg", second))).QuerySelector("h1")!.TextContent);
        using var admin = await gallery.AdministratorAsync();
        Assert.Equal("image (3)", (await gallery.SendAsync(admin, "", ("image.jpg", Photo()))).QuerySelector("h1")!.TextContent);
        Assert.Equal(["image", "image (2)", "image (3)"], await gallery.KeysAsync());
    }

    [Fact, Trait("Run", "all")]
    public async Task The_form_asks_before_it_replaces_and_again_if_the_picture_has_changed()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        await JsonAsync(gallery.UploadAsync(gallery.Member, "cat", Photo()));
        var first = await gallery.FileAsync("cat");
        using var ann = await gallery.VisitorAsync(ring.A);
        var page = await gallery.SendAsync(ann, "cat", ("a.png", Photo()));
        Assert.Equal((HttpStatusCode.Conflict, null), (ann.Status, page.QuerySelector("#replace")));

        using var admin = await gallery.AdministratorAsync();
        page = await gallery.SendAsync(admin, "cat", ("a.png", Photo()));
        Assert.Contains($"The picture of {first.Author}", page.QuerySelector("#replace")!.TextContent, StringComparison.Ordinal);
        Assert.Equal(first.Id, (await gallery.FileAsync("cat")).Id);
        Assert.Equal("cat (2)", (await admin.SendAsync("#replace")).QuerySelector("h1")!.TextContent);

        page = await gallery.SendAsync(admin, "cat", ("b.png", Photo()));
        var stored = page.QuerySelector("[name=stored]")!.GetAttribute("value")!;
        await ann.SendFormAsync(FormOf(await ann.GoAsync($"/c/{gallery.Slug}/pictures")), ("Key", "mine"), ("stored", stored));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, ann.Status); // it is not her file
        await JsonAsync(gallery.UploadAsync(gallery.Member, "cat", Photo()));
        var changed = await gallery.FileAsync("cat");
        page = await admin.SendAsync("#replace", ("replaced", $"{first.Id}"));
        Assert.Equal($"{changed.Id}", page.QuerySelector("[name=replaced]")!.GetAttribute("value"));
        await admin.SendAsync("#replace", ("replaced", $"{changed.Id}"));
        Assert.Equal(stored, $"{(await gallery.FileAsync("cat")).Id}");
        await gallery.AssertErasedAsync(true, changed);
        Assert.Equal(["cat", "cat (2)"], await gallery.KeysAsync());

        static IHtmlFormElement FormOf(IHtmlDocument page)
        {
            var form = (IHtmlFormElement)page.QuerySelector("#upload")!;
            form.SetAttribute("action", form.GetAttribute("action") + "?handler=replace");
            return form;
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task Pictures_with_one_name_on_two_nodes_at_once_are_all_kept()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        using var ann = await gallery.VisitorAsync(ring.A);
        using var bob = await gallery.VisitorAsync(ring.B);
        await Task.WhenAll(
            new[] { ann, bob }.Select(who => gallery.SendAsync(who, "", [.. Enumerable.Range(0, 5).Select(_ => ("image.jpg", Photo()))]))
        );
        var files = await Task.WhenAll((await gallery.KeysAsync()).Select(gallery.FileAsync));
        Assert.Equal((10, 10), (files.Length, files.DistinctBy(file => file.Id).Count()));
    }

    [Theory, Trait("Run", "all")]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_picture_whose_key_the_other_side_of_a_partition_took_gets_another_one(string engine)
    {
        using var gallery = await CreateAsync(StageOn.Of(engine, ring, mysql), "gallery");
        using var ann = await gallery.VisitorAsync(gallery.Stage.A);
        await gallery.SendAsync(ann, "", ("image.jpg", Photo()), ("other.jpg", Photo()));
        var (lost, later) = (await gallery.DocumentAsync("image"), await gallery.DocumentAsync("other"));
        var (file, collection) = (await gallery.FileAsync("image"), PictureEntry.CollectionOf(gallery.Id));
        await gallery
            .Stage.A.Service<WriteBatcher>()
            .WriteAsync(new(next => [new NewDocument(next(), collection, "image", Guid.NewGuid(), $"{later.Body}")]));
        await gallery.Stage.StepAsync();
        await Wait.UntilAsync(async () => (await gallery.KeysAsync()).Count == 3, "the picture is back");
        var key = PictureKeys.OfDisplaced("image", file.Id);
        Assert.Equal((lost.Author, file.Id), ((await gallery.DocumentAsync(key)).Author, (await gallery.FileAsync(key)).Id));
        // A node that starts finds such keys too, and does not undo a deletion.
        Assert.Contains((collection, "image"), await gallery.Stage.B.Service<GalleryTable>().SharedKeysAsync(default));
        await gallery.Stage.B.Service<DocumentStore>().WriteAsync(new(collection, key, lost.Author, null), default);
        await gallery.Stage.B.Service<DisplacedPictures>().RestoreAsync(collection, "image", default);
        Assert.Equal(["image", "other"], await gallery.KeysAsync());
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Pages_and_neighbours_follow_the_natural_order_and_skip_deleted_files(string engine)
    {
        using var gallery = await CreateAsync(StageOn.Of(engine, ring, mysql), "gallery");
        foreach (var key in (string[])["apple", "img36 deleted"])
            await JsonAsync(gallery.UploadAsync(gallery.Member, key, Photo()));
        string[] sorted = ["apple", .. Enumerable.Range(1, 80).Select(i => $"img{i}"), "Zebra"];
        var deleted = await gallery.FileAsync("img36 deleted");
        await gallery.CopyAsync(await gallery.FileAsync("apple"), sorted[1..]);
        await gallery.CopyAsync(deleted, Enumerable.Range(1, 120).Select(i => $"img36 deleted {i}"));
        await JsonAsync(gallery.Admin.DeleteAsync($"/api/v1/files/{deleted.Id}"));
        using var guest = new PlainBrowser(gallery.Stage.A.Url);
        var page = await guest.GoAsync($"/c/{gallery.Slug}/pictures");
        var shown = Shown(page);
        while (page.QuerySelector("[rel=next]") is not null)
            shown.AddRange(Shown(page = await guest.FollowAsync("[rel=next]")));
        Assert.Equal(sorted, shown);

        Assert.Null((await guest.GoAsync($"/c/{gallery.Slug}/pictures/apple")).QuerySelector("[rel=prev]"));
        Assert.Null((await guest.GoAsync($"/c/{gallery.Slug}/pictures/Zebra")).QuerySelector("[rel=next]"));
        await guest.GoAsync($"/c/{gallery.Slug}/pictures/img36");
        Assert.Equal("img37", (await guest.FollowAsync("[rel=next]")).QuerySelector("h1")!.TextContent);
        Assert.Equal("img36", (await guest.FollowAsync("[rel=prev]")).QuerySelector("h1")!.TextContent);
        Assert.Equal("img36", Shown(await guest.FollowAsync("#steps a:not([rel])"))[0]);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_gallery_of_more_keys_than_one_query_reads_is_sorted_as_a_whole()
    {
        using var gallery = await CreateAsync(ring, "gallery");
        await JsonAsync(gallery.UploadAsync(gallery.Member, "0", Photo()));
        var file = await gallery.FileAsync("0");
        foreach (var some in Enumerable.Range(1, 10_050).Chunk(500))
            await gallery.CopyAsync(file, some.Select(i => $"{i}"));
        using var guest = new PlainBrowser(ring.A.Url);
        var page = await guest.GoAsync($"/c/{gallery.Slug}/pictures?after=9980");
        Assert.Equal(Enumerable.Range(9981, GalleryOrder.PageSize).Select(i => $"{i}"), Shown(page));
    }

    [Fact, Trait("Run", "all")]
    public async Task The_spellings_of_a_key_are_one_picture_and_those_of_earlier_releases_stay_reachable()
    {
        const string Composed = "K\u00F6ln",
            Decomposed = "Ko\u0308ln";
        using var gallery = await CreateAsync(ring, "gallery");
        var photo = Photo();
        await JsonAsync(gallery.UploadAsync(gallery.Member, Decomposed, Photo()));
        await JsonAsync(gallery.UploadAsync(gallery.Member, Composed, photo));
        Assert.Equal([Composed], await gallery.KeysAsync());
        Assert.Equal(photo, await gallery.ContentAsync(gallery.Member, Decomposed));

        await JsonAsync(gallery.UploadAsync(gallery.Member, "old", Photo()));
        var (current, old) = (await gallery.FileAsync(Composed), await gallery.FileAsync("old"));
        await gallery.CopyAsync(old, Decomposed, "Mu\u0308nchen");
        using var guest = new PlainBrowser(ring.A.Url);
        foreach (var (key, file) in new[] { (Composed, current), (Decomposed, old), ("M\u00FCnchen", old) })
        {
            var page = await guest.GoAsync($"/c/{gallery.Slug}/pictures/{Uri.EscapeDataString(key)}");
            Assert.EndsWith($"{file.Whole.Id}", page.QuerySelector(".picture img")!.GetAttribute("src"));
        }
        await JsonAsync(gallery.UploadAsync(gallery.Member, "M\u00FCnchen", photo));
        Assert.Equal([Decomposed, Composed, "Mu\u0308nchen", "old"], await gallery.KeysAsync());
    }

    private static List<string> Shown(IHtmlDocument page) => [.. page.QuerySelectorAll(".pictures span").Select(key => key.TextContent)];
}
