using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Integrations.Archive;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Publishing.Files.Stores;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Output;
using Connect.Importers.Transfer;
using Connect.Node.Files;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Archive;

/// <summary>The contents of files in exports and imports.</summary>
public sealed class ImportedFileTests(MariaDbStage stage)
{
    [Fact]
    public async Task An_import_neither_changes_a_content_nor_gives_it_to_another_file()
    {
        using var admin = stage.Admin(stage.A);
        var words = Encoding.UTF8.GetBytes($"words {Guid.NewGuid()}");
        using var answer = await admin.PostAsync("/api/v1/files?name=own.txt", new ByteArrayContent(words));
        var id = (Guid)(await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!["id"]!;
        var own = Assert.Single(await stage.A.Service<FileReader>().FindAsync([id], default)).Whole.Id;
        var imported = new FileLines(10);
        Assert.Equal(2, (await ImportAsync([.. imported.Parts, imported.File()])).Written);

        foreach (var (content, bytes) in new[] { (own, words), (imported.Content, imported.Bytes) })
        {
            var other = new FileLines(bytes.Length) { Content = content };
            var result = await ImportAsync([.. other.Parts, other.File()]);
            Assert.Equal((0, 1), (result.Written, result.Known));
            Assert.Contains("belongs to another file", Assert.Single(result.Refused).Why, StringComparison.Ordinal);
            Assert.Equal(bytes, await BytesAsync(stage.A, content, bytes.Length));
        }
        var first = new FileLines(10);
        var twice = await ImportAsync([.. first.Parts, first.File(), new FileLines(10) { Content = first.Content }.File()]);
        Assert.Equal(3, Assert.Single(twice.Refused).Line);
    }

    [Fact]
    public async Task A_file_that_is_too_large_for_the_database_is_named_with_the_way_out()
    {
        var why = Assert.Single((await ImportAsync([new FileLines(1).File(FileRules.MaxDatabaseBytes + 1)])).Refused).Why;
        Assert.StartsWith("random.zip has more than 100 MiB", why, StringComparison.Ordinal);
        Assert.Contains("bucket", why, StringComparison.Ordinal);
    }

    [Fact]
    public void A_video_of_a_forum_or_an_email_loses_its_location_and_plays()
    {
        static byte[] Video(string box) =>
            [0, 0, 0, 12, .. "ftypisom"u8, 0, 0, 0, 13, .. Encoding.ASCII.GetBytes(box), 0, 0, 0, 0, .. "mdat"u8];
        var (id, sent) = (Guid.CreateVersion7(), Video("udta+48.8"));
        Array.Resize(ref sent, FileRules.MaxBytes + 1);
        Assert.Equal(FileKind.Mp4, FileTerms.Usual.Check("Clip.MP4", sent, sent.Length).Kind);

        var file = ImportedFile.Of(id, id, "Clip.MP4", OriginalFile.Of(FileKind.Mp4, sent), null).File!;

        var kept = Video("free\0\0\0\0\0");
        Assert.Equal(kept, file.Contents[0].Pieces(kept.Length, _ => null).First().ToArray());
        Assert.Equal($"![Clip.mp4](/f/{id}/Clip.mp4)", file.Markdown);
    }

    [Fact, Trait("Run", "all")]
    public async Task An_import_fills_the_bucket_once_and_its_export_fills_a_database()
    {
        await using var bucket = await TestBucket.StartAsync();
        await using var board = await NewBoard.StartAsync();
        await using var plain = await NewBoard.StartAsync();
        board.Node.Settings.Files = bucket.Settings;
        FileLines[] files = [new(Bucket.PieceBytes + 70_000), new(5)];
        var path = Path.Combine(board.Server.Folder, "files.jsonl");
        var lines = files.SelectMany(file => file.Parts.Append(file.File())).ToList();
        await File.WriteAllLinesAsync(path, lines);

        await board.ImportAsync(path, "--dry-run");
        Assert.Empty(await bucket.KeysAsync());
        Assert.Equal(lines.Count, (int)(await board.ImportAsync(path))["written"]!);
        var keys = await bucket.KeysAsync();
        Assert.Equal(files.Length, keys.Count);
        Assert.Equal(0, await board.SqlAsync(c => c.ExecuteScalar<int>("SELECT COUNT(*) FROM file_part")));
        var again = await board.ImportAsync(path);
        Assert.Equal((0, lines.Count), ((int)again["written"]!, (int)again["known"]!));
        Assert.Equal(keys, await bucket.KeysAsync());

        var export = Path.Combine(board.Server.Folder, "export.jsonl");
        Assert.Equal(ExitCodes.Done, (await board.RunAsync("export", "--out", export)).Code);
        await plain.ImportAsync(export);
        foreach (var node in new[] { board.Node, plain.Node })
        foreach (var file in files)
        {
            Assert.Single(await node.Service<FileReader>().FindAsync([file.Id], default));
            Assert.Equal(file.Bytes, await BytesAsync(node, file.Content, file.Bytes.Length));
        }

        using var admin = board.Node.Client(board.Token);
        var address = $"/api/v1/import/content?id={Guid.CreateVersion7()}";
        var key = (string)(await (await admin.PostAsync($"{address}&size=9", null)).Content.ReadFromJsonAsync<JsonNode>())!["key"]!;
        using var tooShort = await admin.PostAsync($"{address}&key={key}&offset=0", new ByteArrayContent(new byte[8]));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, tooShort.StatusCode);

        await bucket.Client.DeleteObjectAsync(bucket.Name, keys.Single(k => k.Contains($"{files[1].Content:N}", StringComparison.Ordinal)));
        var (_, _, warning) = await board.RunAsync("export", "--out", export + ".2");
        Assert.Contains($"lacked the contents of at least these files: {files[1].Id}.", warning, StringComparison.Ordinal);
    }

    private static Task<byte[]> BytesAsync(BoardNode node, Guid content, int size) =>
        node.Service<ContentStores>().BytesAsync(content, 0, size, null, default);

    private Task<Imported> ImportAsync(string[] lines) =>
        stage.A.Service<BoardImport>().ImportAsync(Encoding.UTF8.GetBytes(string.Join('\n', lines)), Guid.CreateVersion7(), default);
}
