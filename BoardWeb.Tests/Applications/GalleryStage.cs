using System.Net;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Features.Galleries;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>Steps of the tests of galleries.</summary>
internal static class GalleryStage
{
    /// <summary>A new member on the page of the gallery.</summary>
    public static async Task<PlainBrowser> VisitorAsync(this TestChannel gallery, BoardNode node)
    {
        var browser = new PlainBrowser(node.Url);
        await browser.SignUpAsync($"Visitor {PageTests.Unique()}");
        await browser.GoAsync($"/c/{gallery.Slug}/pictures");
        return browser;
    }

    public static async Task<PlainBrowser> AdministratorAsync(this TestChannel gallery)
    {
        var browser = new PlainBrowser(gallery.Stage.A.Url);
        await browser.SignInAsync("administrator", gallery.Stage.Token);
        return browser;
    }

    /// <summary>Sends the form of the gallery.</summary>
    public static async Task<IHtmlDocument> SendAsync(
        this TestChannel gallery,
        PlainBrowser browser,
        string key,
        params (string Name, byte[] Bytes)[] files
    )
    {
        await browser.GoAsync($"/c/{gallery.Slug}/pictures");
        return await browser.SendFilesAsync("#upload", files, ("Key", key));
    }

    public static async Task<List<string>> KeysAsync(this TestChannel gallery) =>
        [.. (await JsonAsync(gallery.CallAsync(gallery.Admin, "list_keys")))["keys"]!.AsArray().Select(key => (string)key!)];

    public static async Task<Document> DocumentAsync(this TestChannel gallery, string key) =>
        (await gallery.Stage.A.Service<DocumentStore>().FindAsync(PictureEntry.CollectionOf(gallery.Id), key, default))!;

    public static async Task<StoredFile> FileAsync(this TestChannel gallery, string key) =>
        (await gallery.Stage.A.Service<FileReader>().FindAsync([(await gallery.DocumentAsync(key)).As<PictureEntry>()!.File], default))[0];

    /// <summary>Gives a file further keys in one write, as earlier releases did for equal uploads.</summary>
    public static async Task CopyAsync(this TestChannel gallery, StoredFile file, params IEnumerable<string> keys)
    {
        var (collection, body) = (PictureEntry.CollectionOf(gallery.Id), $$"""{"file":"{{file.Id}}"}""");
        await gallery
            .Stage.A.Service<WriteBatcher>()
            .WriteAsync(
                new(next =>
                    [
                        .. keys.SelectMany(key =>
                            new NewRow[]
                            {
                                new NewDocument(next(), collection, key, file.AuthorId, body),
                                new NewFileUse(next(), file.Id, gallery.Id, file.AuthorId),
                            }
                        ),
                    ]
                )
            );
        await gallery.Stage.StepAsync();
    }

    /// <summary>Checks what daemons would erase, and what even an administrator can download.</summary>
    public static async Task AssertErasedAsync(this TestChannel gallery, bool expected, StoredFile file)
    {
        var sql = $"SELECT COUNT(*) FROM decision WHERE property = 'erased' AND value = 'file' AND subject_id = 0x{file.Id:N}";
        Assert.Equal(expected ? 1 : 0, await gallery.Stage.SqlAsync(c => c.ExecuteScalar<int>(sql)));
        await gallery.Stage.StepAsync();
        using var answer = await gallery.Admin.GetAsync(file.Address);
        Assert.Equal(expected ? HttpStatusCode.NotFound : HttpStatusCode.OK, answer.StatusCode);
    }
}
