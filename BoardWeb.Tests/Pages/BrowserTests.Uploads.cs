using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Connect.Node.Files;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

public sealed partial class BrowserTests
{
    /// <summary>Drops a PDF file with this name and size.</summary>
    private const string DropPdf = """
        (text, [name, size]) => {
          const dataTransfer = new DataTransfer();
          dataTransfer.items.add(new File(['%PDF-', new Uint8Array(size - 5)], name));
          text.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
        }
        """;

    /// <summary>Seeks to a second, and names the color there.</summary>
    private const string ColorAt = """
        async (video, second) => {
          video.pause();
          const sought = new Promise(done => video.addEventListener('seeked', done, { once: true }));
          video.currentTime = second;
          await sought;
          const canvas = new OffscreenCanvas(1, 1).getContext('2d');
          canvas.drawImage(video, 0, 0, 1, 1);
          const [red, , blue] = canvas.getImageData(0, 0, 1, 1).data;
          return `${red > 200 ? 'red' : blue > 200 ? 'blue' : 'nothing'} at ${video.currentTime}`;
        }
        """;

    [Fact, Trait("Run", "all")]
    public async Task An_uploaded_video_plays_and_seeks()
    {
        var page = await WriterAsync("/c/general/new");
        await using var browser = page.Context;
        await page.GetByLabel("Title").FillAsync("Five seconds of each color");
        await page.Locator("main form input[type=file]")
            .SetInputFilesAsync(Path.Combine(Programs.Repository, "BoardWeb.Tests", "Pages", "red-then-blue.webm"));
        await page.GetByRole(AriaRole.Button, new() { Name = "Create topic" }).ClickAsync();
        await ArriveAsync(page, "/t/");

        var video = page.Locator("article.post video");
        var playing = "video => { video.muted = true; video.ontimeupdate = () => { video.dataset.moves = video.currentTime > 0; }; }";
        await video.EvaluateAsync(playing);
        await video.EvaluateAsync("video => video.play()");
        await Assertions.Expect(video).ToHaveAttributeAsync("data-moves", "true");
        Assert.Equal("blue at 8", await video.EvaluateAsync<string>(ColorAt, 8));
        Assert.Equal("red at 2", await video.EvaluateAsync<string>(ColorAt, 2));
    }

    [Theory, InlineData("film.webm"), InlineData("silence.mp3"), Trait("Run", "all")]
    public async Task A_private_video_or_sound_plays_at_its_own_address(string name)
    {
        byte[] silentFrame = [0xFF, 0xFB, 0x90, .. new byte[414]];
        var bytes = FileKind.IsVideoName(name)
            ? await File.ReadAllBytesAsync(Path.Combine(Programs.Repository, "BoardWeb.Tests", "Pages", "red-then-blue.webm"))
            : [.. Enumerable.Repeat(silentFrame, 200).SelectMany(frame => frame)];
        var page = await WriterAsync("/c/general/new");
        await using var browser = page.Context;
        await page.Locator("main form input[type=file]")
            .SetInputFilesAsync(
                new FilePayload
                {
                    Name = name,
                    MimeType = "application/octet-stream",
                    Buffer = bytes,
                }
            );
        var text = page.Locator(".compose textarea");
        await Wait.UntilAsync(async () => FileAddress.In(await text.InputValueAsync(), 1).Count == 1, "the file is uploaded");

        await page.GotoAsync(FileAddress.To(FileAddress.In(await text.InputValueAsync(), 1)[0], name));
        const string State = """
            () => {
              const player = document.querySelector('video');
              if (player.error || player.networkState === player.NETWORK_NO_SOURCE) return 'fails';
              player.muted = true;
              player.play();
              return player.currentTime > 0 ? 'plays' : '';
            }
            """;
        var state = "";
        await Wait.UntilAsync(async () => (state = await page.EvaluateAsync<string>(State)) != "", "the player has the file");
        Assert.Equal("plays", state);
        await ShowAsync(page, name, fullPage: false);
    }

    [Fact, Trait("Run", "all")]
    public async Task Attached_files_get_paragraphs_unless_the_caret_is_inside_a_line()
    {
        var page = await WriterAsync("/c/general/new", inMarkdown: true);
        await using var browser = page.Context;
        var text = page.Locator(".compose textarea");
        await page.RouteAsync("**/write/file*", route => route.FulfillAsync(new() { Body = $"[{route.Request.Url.Split('=')[1]}](/f)" }));
        await text.FillAsync("The results.");
        await ChooseAsync("a.png", "b.pdf", "c.mp4");
        await Assertions.Expect(text).ToHaveValueAsync("The results.\n\n[a.png](/f)\n[c.mp4](/f)\n\n[b.pdf](/f)\n\n");

        await text.FillAsync("| a | |");
        await text.PressAsync("ArrowLeft");
        await ChooseAsync("b.pdf");
        await Assertions.Expect(text).ToHaveValueAsync("| a | [b.pdf](/f)|");

        Task ChooseAsync(params string[] names) =>
            page.Locator("main form input[type=file]")
                .SetInputFilesAsync(
                    names.Select(name => new FilePayload
                    {
                        Name = name,
                        MimeType = "application/octet-stream",
                        Buffer = [1],
                    })
                );
    }

    [Fact, Trait("Run", "all")]
    public async Task An_upload_that_waits_for_the_store_says_one_thing()
    {
        var page = await WriterAsync("/c/general/new");
        await using var browser = page.Context;
        await page.RouteAsync("**/write/file*", route => route.FulfillAsync(new() { Status = 503, Json = new { detail = "Try later." } }));
        await EditorIn(page).EvaluateAsync(DropPdf, new object[] { "a.pdf", 100 });
        await Assertions.Expect(page.Locator(".upload .hint")).ToHaveTextAsync("Files cannot be stored at the moment. Trying again…");
        await Assertions.Expect(page.Locator(".upload progress:not([value])")).ToHaveCountAsync(1);
        await page.GetByRole(AriaRole.Button, new() { Name = "Cancel: a.pdf" }).ClickAsync();
        await Assertions.Expect(page.Locator(".compose textarea")).ToHaveValueAsync("");
    }

    [Fact, Trait("Run", "all")]
    public async Task An_upload_shows_its_progress_survives_a_failed_node_and_the_post_waits_for_it()
    {
        var page = await WriterAsync("/c/general/new");
        var (text, row) = (EditorIn(page), page.Locator(".upload"));
        var line = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var pieces = 0;
        await page.RouteAsync("**/write/uploads/piece", async route =>
        {
            if (Interlocked.Increment(ref pieces) != 2)
            {
                await route.ContinueAsync();
                return;
            }
            await line.Task;
            await route.FulfillAsync(new() { Status = 502 });
        });

        await DropAsync("huge.pdf", (int)FileRules.MaxDatabaseBytes + 1);
        await Assertions.Expect(page.Locator(".editor .fault")).ToContainTextAsync("at most 100 MB");
        Assert.Equal(0, pieces);

        await DropAsync("results.pdf", 5_000_000);
        await DropAsync("wrong.pdf", 5_000_000);
        await page.GetByRole(AriaRole.Button, new() { Name = "Cancel: wrong.pdf" }).ClickAsync();
        await Assertions.Expect(row).ToHaveCountAsync(1);
        await Assertions.Expect(row).ToContainTextAsync("of 5 MB");
        await page.GetByLabel("Title").FillAsync("The results");
        await ShowAsync(page, "upload");
        await page.SetViewportSizeAsync(320, 800);
        Assert.Empty(await BarriersAsync(page, Wcag));

        await page.GetByRole(AriaRole.Button, new() { Name = "Create topic" }).ClickAsync();
        line.SetResult();
        await ArriveAsync(page, "/t/");
        await Assertions.Expect(page.Locator("article.post .prose a[href$='.pdf']")).ToContainTextAsync("results.pdf");
        Assert.Equal(4, pieces);

        Task DropAsync(string name, int size) => text.EvaluateAsync(DropPdf, new object[] { name, size });
    }
}
