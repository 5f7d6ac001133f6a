using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Integrations.Archive.Lists;
using Connect.BoardWeb.Tests.Integrations.Archive.Markup;
using Connect.BoardWeb.Tests.Publishing;
using Connect.BoardWeb.Tests.Stage;
using Connect.Importers.Forums;
using Connect.Importers.Markup;
using Connect.Importers.Moving;
using Connect.Importers.Moving.Newer;
using Connect.Importers.Transfer;
using Connect.Node.Files;
using Connect.Node.Moving;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.Moving.MemoryForum;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Moving;

/// <summary>The files of imported forums and emails, and texts that a later run converts again.</summary>
public sealed class MovedFileTests
{
    /// <summary>The upload with the short name <c>10</c>.</summary>
    private const string Sha1 = SmallForum.PictureSha1;

    private const string Played = "![launch.mp4](/f/ID/launch.mp4)",
        Lacking = @"\[attachment: launch.mp4\]";

    [Theory]
    [InlineData("![|video](upload://10.mp4)")]
    [InlineData("<video src=\"/uploads/short-url/10.mp4\"></video>")]
    [InlineData($"<video controls>\n<source src=\"/uploads/default/original/1X/{Sha1}.mp4\">\n</video>")]
    [InlineData("<video><source src=\"/404\" data-orig-src=\"upload://10.mp4\"><a href=\"upload://10.mp4\"></a></video>")]
    [InlineData("<div class=\"video-placeholder-container\" data-video-src=\"upload://10.mp4\"></div>")]
    public void A_video_of_Discourse_plays_once_or_is_named(string text)
    {
        Assert.Equal([Sha1], DiscourseMarkup.Uploads(text));
        var forum = new MemoryForum();
        var post = Post(1, "Ann", "") with
        {
            Text = links => DiscourseMarkup.Convert(text, isHtml: false, links),
            Files = [forum.File("launch.mp4", Video(100)) with { Key = Sha1 }],
        };
        Fill(forum, post);
        Assert.Equal(Played, BodyOf(forum.Convert().Objects));
        Assert.Equal(Lacking, BodyOf(forum.Convert(new()).Objects));
    }

    [Theory]
    [InlineData("![image](/assets/uploads/files/launch.mp4)", Lacking)]
    [InlineData("[The start](/assets/uploads/files/launch.mp4)", $"The start {Lacking}")]
    [InlineData("[![](/assets/uploads/files/launch.mp4)](/assets/uploads/files/launch.mp4)", Lacking)]
    [InlineData("[launch.mp4](https://old.example/forum/assets/uploads/files/launch.mp4)", Lacking)]
    [InlineData("![](/assets/uploads/files/other.png)", $"\\[attachment: other.png\\]\n\n{Lacking}")]
    public void A_missing_file_of_NodeBB_is_named_and_leaves_no_link(string text, string expected)
    {
        var forum = new MemoryForum { Program = "nodebb" };
        OldFile[] files = [new("files/launch.mp4", "launch.mp4", ["nowhere"])];
        Fill(forum, Post(1, "Ann", "") with { Text = links => NodeBbMarkup.Convert(text, links), Files = files });
        var (objects, tally, _) = forum.Convert();
        Assert.Equal(expected, BodyOf(objects));
        Assert.Equal([("not found", 1L)], tally.LeftOut(OldKind.File));
    }

    [Fact]
    public void Another_type_arrives_if_the_board_allows_its_ending()
    {
        var forum = new MemoryForum();
        Fill(forum, Post(1, "Ann", "") with { Files = [forum.File("Hull.STL", [0, 1, 2])] });
        Assert.Equal(@"\[attachment: Hull.STL\]", BodyOf(forum.Convert().Objects));
        Assert.Equal("stl", Assert.Single(forum.Convert().Tally.OtherEndings));
        var options = forum.Options with { FileTerms = FileTerms.Usual with { Endings = ["stl"] } };
        Assert.Equal("[Hull.stl](/f/ID/Hull.stl)", BodyOf(forum.Convert(options).Objects));
    }

    [Theory]
    [InlineData(FileRules.MaxDatabaseBytes, false, null)]
    [InlineData(FileRules.MaxDatabaseBytes + 1, false, "too large")]
    [InlineData(FileRules.MaxBucketBytes, true, null)]
    public void The_store_limits_the_size_of_a_video(long size, bool isBucket, string? fault)
    {
        var terms = isBucket ? new FileTerms(true, FileRules.MaxBucketBytes, []) : FileTerms.Usual;
        Assert.Equal(fault, terms.Check("launch.mp4", Video(100), size).Fault);
    }

    [Fact]
    public void A_conversion_sorts_after_its_text_and_is_told_from_an_edit()
    {
        var (post, edit) = (new Guid("014bd53c-9e00-7000-8000-0123456789ab"), new Guid("014bd53c-9e00-7001-8000-0123456789ab"));
        var first = ConvertedText.IdAfter(post, "a");
        var second = ConvertedText.IdAfter(first, "b");
        Assert.True(post < first && first < second && second < edit);
        Assert.True(ConvertedText.Is(post, first) && ConvertedText.Is(post, second));
        Assert.False(ConvertedText.Is(post, edit) || ConvertedText.Is(post, ConvertedText.IdAfter(edit, "c")));
    }

    [Fact]
    public void A_new_conversion_takes_no_file_out_of_a_text()
    {
        var edit = new ForumChange(ForumChange.Edit)
        {
            Text = "new",
            Digest = 2,
            Source = 0x200,
        };
        var change = new TextChange(OldPlace.Post, edit, 1, 0x101, 0, LosesFiles: true);
        Assert.Equal(edit with { Text = null, Digest = 1, Source = 0x201 }, change.Decide(showsEdits: false)!.Change);
        Assert.Equal(edit, change.Decide(showsEdits: true)!.Change);
    }

    [Fact]
    public void A_later_run_gives_an_email_the_sound_that_it_only_named()
    {
        using var archive = new ListArchive();
        const string Headers = "Content-Type: audio/ogg; name=song.ogg\nContent-Transfer-Encoding: base64\n";
        var file = archive.Write("list.mbox", ListArchive.Email(1, body: Convert.ToBase64String("OggS\0\0"u8), more: Headers));
        var post = Assert.Single(ListItems.Of(file).Posts);
        var again = ListItems.Of(file, [post]).ByType;
        Assert.Empty(again["revision"].Concat(again["file"]));
        var revision = Assert.Single(ListItems.Of(file, [post with { NamedFiles = 1 }]).ByType["revision"]);
        Assert.StartsWith("![song.ogg](/f/", (string)revision["body"]!, StringComparison.Ordinal);
        Assert.True(ConvertedText.Is(post.Id, (Guid)revision["id"]!));
    }

    [Fact, Trait("Run", "all")]
    public async Task Only_pictures_with_the_same_readers_share_a_decoder_and_become_what_uploads_do()
    {
        var pool = new DecoderPool();
        try
        {
            var photo = Photos.Jpeg(3000, 2000);
            var uploaded = (await Pictures.DrawAsync(photo, FileKind.Jpeg)).Picture!;

            // Together they need more memory than a decoder has, unless each is freed.
            for (var i = 0; i < 40; i++)
            {
                var picture = (await pool.DrawAsync(photo, FileKind.Jpeg, null, "a")).Picture!;
                Assert.True(uploaded.Whole.Bytes.AsSpan().SequenceEqual(picture.Whole.Bytes));
                Assert.DoesNotContain("Spy cam", Encoding.Latin1.GetString(picture.Whole.Bytes), StringComparison.Ordinal);
            }
            Assert.Equal(20, (await pool.DrawAsync(FileTests.Png(40, 30), FileKind.Png, 20, "a")).Picture!.Whole.Width);
            Assert.Equal(1, pool.Started);
            Assert.NotNull((await pool.DrawAsync(photo, FileKind.Jpeg, null, "b")).Picture);
            Assert.Equal(2, pool.Started);

            // A damaged picture ends its series, and is judged in a process of its own.
            Assert.Equal(PictureFault.Unreadable, (await pool.DrawAsync(photo[..^5000], FileKind.Jpeg, null, "a")).Fault);
            Assert.NotNull((await pool.DrawAsync(photo, FileKind.Jpeg, null, "a")).Picture);
            Assert.Equal(4, pool.Started);
        }
        finally
        {
            pool.EndIdle();
        }
    }

    [Theory, Trait("Run", "all")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_later_run_streams_a_large_video_into_the_store_and_converts_no_picture_again(bool isBucket)
    {
        await using var bucket = isBucket ? await TestBucket.StartAsync() : null;
        await using var board = await NewBoard.StartAsync();
        using var admin = board.Node.Client(board.Token);
        using var client = new BoardClient(board.Node.Url, board.Token);
        if (bucket is not null)
            board.Node.Settings.Files = bucket.Settings;
        var (forum, video) = (new MemoryForum(), Video(FileRules.MaxPictureBytes + 70_000));
        Fill(forum, Post(1, "Ann", "See") with { Files = [forum.File("a.png", FileTests.Png(40, 30)), forum.File("launch.mp4", video)] });
        var id = forum.Convert(new()).Ids.Post("1");
        var first = await forum.ImportAsync(board, forum.Options with { FileTerms = new(isBucket, FileRules.MaxBytes, []) });
        Assert.Equal([("too large", 1L)], first.Tally.LeftOut(OldKind.File));

        var second = await forum.ImportAsync(board, forum.Options with { FileTerms = await client.FileStoreAsync(default) });
        Assert.Empty(second.Report.BadOnes);
        Assert.Equal((1L, 0L), (first.Tally.ConvertedPictures, second.Tally.ConvertedPictures));
        var post = (await admin.GetFromJsonAsync<JsonNode>($"/api/v1/posts/{id}"))!;
        Assert.Null(post["editedAt"]);
        var stored = await admin.GetByteArrayAsync($"/f/{FileAddress.In((string)post["body"]!, 2)[1]}/launch.mp4");
        Assert.True(Mp4Locations.Without(video, FileKind.Mp4).AsSpan().SequenceEqual(stored));
        Assert.Equal(isBucket, await board.SqlAsync(c => c.ExecuteScalar<int>("SELECT COUNT(*) FROM file_part")) == 0);
    }

    [Fact, Trait("Run", "all")]
    public async Task Texts_of_an_earlier_release_improve_without_an_edit_and_edits_on_the_board_stay()
    {
        await using var board = await NewBoard.StartAsync();
        using var admin = board.Node.Client(board.Token);
        var forum = new MemoryForum();
        Fill(forum, Post(1, "Ann", "old"), Post(2, "Ann", "old too"));
        var ids = forum.Convert().Ids;
        await forum.ImportAsync(board);

        // Earlier releases wrote odd fingerprints.
        await board.SqlAsync(c => c.Execute("UPDATE old_forum SET fingerprint = fingerprint | 1 WHERE fingerprint <> 0"));
        (await admin.PutAsJsonAsync($"/api/v1/posts/{ids.Post("2")}", new { body = "by hand", reason = "Typo" })).EnsureSuccessStatusCode();
        forum.Topics[0] = forum.Topics[0] with { Posts = [Post(1, "Ann", "better"), Post(2, "Ann", "better too")] };
        Assert.Equal(
            [new ChangeCount("posts converted again", 1, null), new ChangeCount("posts converted again", 1, "changed on this board")],
            (await forum.ImportAsync(board)).Changes!
        );
        Assert.Equal((("better", false), ("by hand", true)), (await ReadAsync("1"), await ReadAsync("2")));
        Assert.DoesNotContain($"/p/{ids.Post("1")}#history", await admin.GetStringAsync($"/t/{ids.Topic("7")}"), StringComparison.Ordinal);
        Assert.Equal(0, (await forum.ImportAsync(board)).Report.Written);

        forum.Topics[0] = forum.Topics[0] with { Posts = [Post(1, "Ann", "edited there"), Post(2, "Ann", "better too")] };
        await forum.ImportAsync(board);
        Assert.Equal(("edited there", true), await ReadAsync("1"));

        async Task<(string, bool)> ReadAsync(string key)
        {
            var post = (await admin.GetFromJsonAsync<JsonNode>($"/api/v1/posts/{ids.Post(key)}"))!;
            return ((string)post["body"]!, post["editedAt"] is not null);
        }
    }

    /// <summary>An MP4 file with a location.</summary>
    private static byte[] Video(int size)
    {
        byte[] start = [0, 0, 0, 12, .. "ftypisom"u8, 0, 0, 0, 13, .. "udta+48.8"u8, 0, 0, 0, 0, .. "mdat"u8];
        var bytes = new byte[size];
        new Random(1).NextBytes(bytes);
        start.CopyTo(bytes, 0);
        return bytes;
    }

    private static void Fill(MemoryForum forum, params OldPost[] posts)
    {
        forum.People.Add(Person("Ann"));
        forum.Channels.Add(new("1", "Open", Everybody));
        forum.Topics.Add(Topic("7", "1", "Tea", posts));
    }

    /// <summary>The text of the only post, with <c>ID</c> for the id of its file.</summary>
    private static string BodyOf(List<MovedObject> objects) =>
        ((string)objects.Single(o => o.Type == "post").Fields["body"]!).Replace(
            $"{objects.Find(o => o.Type == "file")?.Id ?? Guid.Empty}",
            "ID",
            StringComparison.Ordinal
        );
}
