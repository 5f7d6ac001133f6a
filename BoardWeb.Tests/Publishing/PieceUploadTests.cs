using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Files;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>Large files: in pieces, in one request and in forms.</summary>
public sealed class PieceUploadTests(MariaDbStage stage)
{
    private const int PieceBytes = 2 << 20;

    private const string Location = "+59.3293+018.0686/";

    [Fact, Trait("Run", "slow")]
    public async Task An_upload_continues_on_another_node_and_its_repetitions_give_one_file_without_a_location()
    {
        var token = await MemberAsync();
        using HttpClient a = stage.A.Client(token),
            b = stage.B.Client(token);
        var video = Video(PieceBytes - 5); // the location lies in two pieces
        var first = (await BeginAsync(a, "Start.MP4", video.Length)).Body;
        await SendAsync(a, first, video); // its answer is lost
        var second = (await SendAsync(b, first, video)).Body;
        Assert.Equal(PieceBytes, (long)second["offset"]!);
        Assert.Empty(await FilesAsync(a));

        var (status, file) = await SendAsync(a, second, video);
        Assert.Equal((HttpStatusCode.Created, "video/mp4"), (status, (string?)file["type"]));
        Assert.Equal($"![Start.mp4]({file["address"]})", (string?)file["markdown"]);
        Assert.Equal($"{file["id"]}", $"{(await SendAsync(b, second, video)).Body["id"]}");
        Assert.Single(await FilesAsync(b));
        AssertKeptWithoutLocation(video, await b.GetByteArrayAsync((string)file["address"]!));
    }

    [Fact]
    public async Task What_cannot_be_uploaded_is_refused_before_it_is_sent()
    {
        using var ann = stage.A.Client(await MemberAsync());
        (string Name, long Size, HttpStatusCode Status, string Words)[] cases =
        [
            ("a.mp4", FileRules.MaxDatabaseBytes + 1, HttpStatusCode.RequestEntityTooLarge, "100 MB"),
            ("a.jpg", FileRules.MaxPictureBytes + 1, HttpStatusCode.RequestEntityTooLarge, "50 MB"),
            ("setup.exe", 9_000_000, HttpStatusCode.UnsupportedMediaType, "MP4"),
            ("a.jpg", 9_000_000, HttpStatusCode.Conflict, "one request"),
            ("a.pdf", 0, HttpStatusCode.UnprocessableEntity, "empty"),
            ("a.pdf", -1, HttpStatusCode.UnprocessableEntity, "size"),
        ];
        foreach (var (name, size, status, words) in cases)
        {
            var answer = await BeginAsync(ann, name, size);
            Assert.Equal((name, status), (name, answer.Status));
            Assert.Contains(words, (string)answer.Body["detail"]!, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_piece_needs_its_length_an_allowed_content_and_a_ticket_of_its_sender()
    {
        using HttpClient ann = stage.A.Client(await MemberAsync()),
            ben = stage.A.Client(await MemberAsync());
        var text = "Tide tables"u8.ToArray();
        var piece = (await BeginAsync(ann, "tides.txt", text.Length)).Body;
        var ticket = (string)piece["ticket"]!;
        Assert.Equal(HttpStatusCode.Gone, (await SendAsync(ben, piece, text)).Status);
        Assert.Equal(HttpStatusCode.Gone, (await PostAsync(ann, "/piece", "no ticket", text)).Status);
        // More than the limit for requests that write.
        for (var i = 0; i < 2 * RateLimits.PostBurst; i++)
            Assert.Equal(HttpStatusCode.UnprocessableEntity, (await PostAsync(ann, "/piece", ticket, text[1..])).Status);
        Assert.Equal(HttpStatusCode.NoContent, (await PostAsync(ann, "/cancel", ticket, [])).Status);
        Assert.Equal(HttpStatusCode.Gone, (await SendAsync(ann, piece, text)).Status);

        (byte[] Bytes, HttpStatusCode Status)[] contents =
        [
            ([0, 1, 2], HttpStatusCode.UnsupportedMediaType),
            (FileTests.Png(8, 8), HttpStatusCode.Conflict),
        ];
        foreach (var (bytes, status) in contents)
            Assert.Equal(status, (await SendAsync(ann, (await BeginAsync(ann, "a.pdf", bytes.Length)).Body, bytes)).Status);
        Assert.Empty(await FilesAsync(ann));
    }

    [Fact, Trait("Run", "all")]
    public async Task A_lost_piece_is_named_and_a_file_that_is_uploaded_again_is_stored_once()
    {
        using var ann = stage.A.Client(await MemberAsync());
        var video = Video(PieceBytes + 100);
        var mark = Guid.NewGuid().ToByteArray();
        mark.CopyTo(video, 100);
        var first = (await BeginAsync(ann, "a.mp4", video.Length)).Body;
        var last = (await SendAsync(ann, first, video)).Body;
        const string Lose = "DELETE FROM file_part WHERE number = 0 AND SUBSTRING(bytes, 101, 16) = @mark";
        Assert.Equal(1, await stage.SqlAsync(c => c.Execute(Lose, new { mark })));
        var (status, problem) = await SendAsync(ann, last, video);
        Assert.Equal((HttpStatusCode.Conflict, 0L), (status, (long)problem["missing"]!));
        await SendAsync(ann, first, video);
        var file = (await SendAsync(ann, last, video)).Body;
        AssertKeptWithoutLocation(video, await ann.GetByteArrayAsync((string)file["address"]!));

        var again = (await SendAsync(ann, (await BeginAsync(ann, "a.mp4", video.Length)).Body, video)).Body;
        for (var i = 0; i < 2; i++)
            Assert.Equal($"{file["id"]}", $"{(await SendAsync(ann, again, video)).Body["id"]}");
    }

    [Fact, Trait("Run", "all")]
    public async Task One_request_and_a_form_without_scripts_take_large_files()
    {
        using var ann = stage.A.Client(await MemberAsync());
        foreach (var video in new[] { Video(1000), Video(FileRules.MaxBytes + 1000) })
        {
            using var content = new ByteArrayContent(video);
            using var answer = await ann.PostAsync("/api/v1/files?name=a.mp4", content);
            var file = JsonNode.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!;
            AssertKeptWithoutLocation(video, await ann.GetByteArrayAsync((string)file["address"]!));
        }

        using var browser = new PlainBrowser(stage.A.Url);
        await browser.SignUpAsync($"Ben {PageTests.Unique()}");
        await browser.GoAsync("/c/general/new");
        byte[] pdf = [.. "%PDF-"u8, .. new byte[5_000_000]];
        var page = await browser.SendFilesAsync("main form", [("results.pdf", pdf)], ("Title", "Results"), ("Body", ""));
        Assert.NotNull(page.QuerySelector("article.post .prose a[href$='/results.pdf']"));
    }

    [Fact, Trait("Run", "all")]
    public async Task The_files_of_two_nodes_that_finished_one_upload_stay_and_are_erased_together()
    {
        using var admin = stage.Admin(stage.A);
        var (reader, writes, video) = (stage.A.Service<FileReader>(), stage.A.Service<WriteBatcher>(), Video(1000));
        var sent = (await SendAsync(admin, (await BeginAsync(admin, "a.mp4", video.Length)).Body, video)).Body;
        var file = Assert.Single(await reader.FindAsync([(Guid)sent["id"]!], default));
        await writes.WriteAsync(new(next => [new NewFile(next(), file.AuthorId, file.Name, file.Type, new byte[32], file.Whole, null)]));
        var twin = Assert.Single(await reader.TwinsAsync([file.Id], default));

        await stage.TopicAsync(body: twin.Markdown);
        using var topic = await admin.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "A video", body = file.Markdown });
        var post = (await topic.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!["postId"];
        (await admin.PostAsJsonAsync($"/api/v1/posts/{post}/erase", new { reason = "private" })).EnsureSuccessStatusCode();
        AssertKeptWithoutLocation(video, await admin.GetByteArrayAsync(twin.Address));

        // As on a node that has not seen the twin.
        await writes.WriteAsync(new(next => PostErasure.OfFile(next, file.Id, file.AuthorId, "private")));
        Assert.Equal(HttpStatusCode.NotFound, (await admin.GetAsync(twin.Address)).StatusCode);
        Assert.True(Assert.Single(await reader.FindAsync([twin.Id], default)).IsErased);
    }

    [Fact, Trait("Run", "all")]
    public async Task Pieces_go_into_the_bucket_and_neither_they_nor_a_typed_text_are_lost_while_it_is_down()
    {
        await using var bucket = await TestBucket.StartAsync();
        await using var own = new OwnStage(Node.Settings.Engine.MariaDB);
        await own.InitializeAsync();
        (own.A.Settings.Files, own.B.Settings.Files) = (bucket.Settings, bucket.Settings);
        using HttpClient a = own.A.Client(own.Token, retries: false),
            b = own.B.Client(own.Token, retries: false);
        var video = Video(Bucket.PieceBytes - 5);
        var first = (await BeginAsync(a, "a.mp4", video.Length)).Body;
        await SendAsync(a, first, video); // its answer is lost
        var last = (await SendAsync(b, first, video)).Body;
        Assert.Equal(Bucket.PieceBytes, (long)last["offset"]!);

        await bucket.StopAsync();
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await SendAsync(a, last, video)).Status);
        Assert.Empty(await FilesAsync(a));
        using var browser = new PlainBrowser(own.A.Url);
        await browser.SignUpAsync("Ben");
        await browser.GoAsync("/c/general/new");
        var page = await browser.SendFilesAsync("main form", [("b.mp4", Video(1000))], ("Title", "The start"), ("Body", "What I typed"));
        Assert.Contains("b.mp4: The store for files is not available", page.Body!.TextContent, StringComparison.Ordinal);
        Assert.Equal("What I typed", page.QuerySelector("textarea[name=Body]")!.TextContent.Trim());
        page = await browser.SendFilesAsync("main form", []);
        Assert.Equal("What I typed", page.QuerySelector("article.post .prose")!.TextContent.Trim());

        await bucket.StartAgainAsync();
        var (status, file) = await SendAsync(a, last, video);
        Assert.Equal(HttpStatusCode.Created, status);
        Assert.Equal($"{file["id"]}", $"{(await SendAsync(b, last, video)).Body["id"]}");
        AssertKeptWithoutLocation(video, await b.GetByteArrayAsync((string)file["address"]!));
        Assert.Single(await bucket.KeysAsync());
        Assert.Equal(0, await own.SqlAsync(c => c.ExecuteScalar<int>("SELECT COUNT(*) FROM file_part")));
    }

    /// <summary>An MP4 file whose location begins at this offset.</summary>
    internal static byte[] Video(int locationAt)
    {
        var type = Box("ftyp", "isom\0\0\0\0isommp42"u8.ToArray());
        var place = Box("\u00A9xyz", [0, (byte)Location.Length, 0x15, 0xC7, .. Encoding.ASCII.GetBytes(Location)]);
        var movie = Box("moov", Box("udta", place));
        var frames = new byte[locationAt - type.Length - 8 - (movie.Length - Location.Length)];
        Random.Shared.NextBytes(frames);
        return [.. type, .. Box("mdat", frames), .. movie];

        static byte[] Box(string name, byte[] content)
        {
            byte[] box = [0, 0, 0, 0, .. Encoding.Latin1.GetBytes(name), .. content];
            BinaryPrimitives.WriteInt32BigEndian(box, box.Length);
            return box;
        }
    }

    internal static Task<(HttpStatusCode Status, JsonNode Body)> BeginAsync(HttpClient http, string name, long size) =>
        PostAsync(http, $"?name={name}&size={size}", null, []);

    /// <summary>Sends the piece of a file that an answer asks for.</summary>
    internal static Task<(HttpStatusCode Status, JsonNode Body)> SendAsync(HttpClient http, JsonNode piece, byte[] file) =>
        PostAsync(http, "/piece", (string)piece["ticket"]!, file.AsSpan((int)piece["offset"]!, (int)piece["length"]!).ToArray());

    internal static async Task<(HttpStatusCode Status, JsonNode Body)> PostAsync(HttpClient http, string path, string? ticket, byte[] bytes)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/api/v1/uploads{path}") { Content = new ByteArrayContent(bytes) };
        if (ticket is not null)
            request.Headers.Add("Upload-Ticket", ticket);
        using var answer = await http.SendAsync(request);
        var text = await answer.Content.ReadAsStringAsync();
        return (answer.StatusCode, JsonNode.Parse(text.Length == 0 ? "{}" : text)!);
    }

    private static void AssertKeptWithoutLocation(byte[] sent, byte[] kept)
    {
        var movie = sent.AsSpan().LastIndexOf("moov"u8);
        Assert.Equal(sent.Length, kept.Length);
        Assert.True(sent.AsSpan(0, movie).SequenceEqual(kept.AsSpan(0, movie)));
        Assert.DoesNotMatch(@"59\.|018\.", Encoding.Latin1.GetString(kept.AsSpan(movie)));
    }

    private static async Task<JsonArray> FilesAsync(HttpClient http) =>
        JsonNode.Parse(await http.GetStringAsync("/api/v1/files"))!["items"]!.AsArray();

    private Task<string> MemberAsync() => stage.MemberAsync($"Ann {PageTests.Unique()}");
}
