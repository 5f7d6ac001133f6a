using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Tests.Applications.Drawings;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>Whiteboards and canvases.</summary>
public sealed partial class BrowserTests
{
    private const string Surface = "#drawing [role=application]";

    [Fact, Trait("Run", "all")]
    public async Task Two_people_on_two_nodes_draw_on_one_whiteboard()
    {
        using var board = await TestDrawing.WhiteboardAsync(ring);
        var (ann, bob) = (await DrawerAsync(ring.A, "Ann", board), await DrawerAsync(ring.B, "Bob", board));
        await DragAsync(ann, "Pen", (60, 60), (120, 100), (180, 60), (240, 110));
        await DragAsync(ann, "Rectangle", (300, 60), (420, 140));
        await Assertions.Expect(bob.Locator("#drawing")).ToHaveAttributeAsync("data-cursors", new Regex("^Ann"));
        await bob.GetByLabel("Color #d7263d").CheckAsync();
        await DragAsync(bob, "Arrow", (100, 250), (290, 150));
        await DragAsync(bob, "Write text", (60, 280));
        await bob.Keyboard.TypeAsync("10 jars, + more\n");
        await SameAsync(board, edits: 4, shapes: 4, ann, bob);

        await DragAsync(bob, "Select and move", (300, 100), (340, 130));
        await Assertions.Expect(bob.Locator("#drawing .about")).ToContainTextAsync("by Ann");
        await DragAsync(ann, "Eraser", (90, 40), (90, 120));
        await SameAsync(board, edits: 6, shapes: 3, ann, bob);
        await ann.Keyboard.PressAsync("Control+z");
        await SameAsync(board, edits: 7, shapes: 4, ann, bob);

        // What is drawn without a connection is saved later.
        await bob.RouteAsync("**/edits", route => route.AbortAsync());
        await DragAsync(bob, "Ellipse", (480, 200), (600, 280));
        await Assertions.Expect(bob.Locator("#drawing .fault")).ToContainTextAsync("Not saved yet");
        await bob.UnrouteAsync("**/edits");
        foreach (var key in (string[])["3", "Enter", "Shift+ArrowDown", "Shift+ArrowRight", "Enter"])
            await ann.Keyboard.PressAsync(key);
        await ann.Locator("#drawing [type=file]")
            .SetInputFilesAsync(
                new FilePayload
                {
                    Name = "sea.png",
                    MimeType = "image/png",
                    Buffer = Publishing.FileTests.Png(60, 40),
                }
            );
        await SameAsync(board, edits: 10, shapes: 7, ann, bob);
        Assert.Contains("data:image/", await board.Admin.GetStringAsync(board.Api + "/picture"), StringComparison.Ordinal);
        await ShowAsync(bob, "whiteboard", fullPage: false);

        await bob.GetByLabel("History").FillAsync("200");
        await Wait.UntilAsync(async () => (await StateAsync(bob)).Count(b => b == '\n') == 2, "the first two shapes");
        Assert.Empty(await BarriersAsync(ann, Wcag));
        AssertNoFaults(except: "ERR_FAILED");
    }

    [Fact, Trait("Run", "all")]
    public async Task A_canvas_from_the_form_shows_pixels_on_another_node_with_their_author()
    {
        var ann = await OpenAsync(ring.A);
        await SignUpAsync(ann, "Ann");
        await ann.GotoAsync("/c/general/new");
        await ann.GetByLabel("Title").FillAsync("Our mural");
        await EditorIn(ann).FillAsync("One pixel an hour.");
        await ann.Locator("#extras summary").ClickAsync();
        await ann.Locator("#new-drawing summary").ClickAsync();
        await ann.GetByLabel("Kind of topic").SelectOptionAsync("canvas");
        await ann.GetByLabel("Seconds between pixels").FillAsync("soon");
        await ann.GetByRole(AriaRole.Button, new() { Name = "Create topic" }).ClickAsync();
        await Assertions.Expect(ann.Locator("[data-valmsg-for=Drawing]")).ToContainTextAsync("waiting time");
        await ann.GetByLabel("Seconds between pixels").FillAsync("3600");
        await ann.GetByRole(AriaRole.Button, new() { Name = "Create topic" }).ClickAsync();
        await ArriveAsync(ann, "/t/");
        using var canvas = new TestDrawing(
            ring,
            Guid.Parse(new Uri(ann.Url).Segments[2].TrimEnd('/')),
            ring.Admin(ring.A),
            ring.B.Client()
        );
        var guest = await OpenAsync(ring.B);
        await OpenDrawingAsync(guest, canvas);
        await Assertions.Expect(ann.Locator("#drawing[data-connected=yes]")).ToBeVisibleAsync();

        await ann.Locator(Surface).PressAsync("ArrowRight");
        await ann.Keyboard.PressAsync("Enter");
        await Assertions.Expect(ann.GetByRole(AriaRole.Button, new() { Name = "Next in 3" })).ToBeDisabledAsync();
        await SameAsync(canvas, edits: 1, shapes: null, ann, guest);
        await guest.Locator(Surface).PressAsync("ArrowRight");
        await Assertions.Expect(guest.Locator("#drawing .about")).ToContainTextAsync("by Ann");

        var author = Guid.Parse((await ann.Locator("#drawing").GetAttributeAsync("data-me"))!);
        await canvas.InsertAsync(DateTimeOffset.UtcNow.AddMinutes(-5), author, """{"op":"pixel","points":[0,0,3]}""");
        await Assertions.Expect(ann.Locator("#drawing .fault")).ToContainTextAsync("One of your pixels was removed");
        await SameAsync(canvas, edits: 2, shapes: null, ann, guest);
        Assert.Empty(await BarriersAsync(ann, Wcag));
        AssertNoFaults(except: "status of 422");

        var plain = await OpenAsync(ring.B, new() { JavaScriptEnabled = false });
        await VisitAsync(plain, $"/t/{canvas.Topic}");
        await Assertions.Expect(plain.Locator("#drawing img")).ToBeVisibleAsync();
    }

    private async Task<IPage> DrawerAsync(BoardNode node, string name, TestDrawing drawing)
    {
        var page = await OpenAsync(node);
        await SignUpAsync(page, name);
        await OpenDrawingAsync(page, drawing);
        return page;
    }

    private static async Task OpenDrawingAsync(IPage page, TestDrawing drawing)
    {
        await VisitAsync(page, $"/t/{drawing.Topic}");
        await Assertions.Expect(page.Locator("#drawing[data-connected=yes]")).ToBeVisibleAsync();
    }

    /// <summary>Chooses a tool, and drags the mouse through points of the drawing.</summary>
    private static async Task DragAsync(IPage page, string tool, params (int X, int Y)[] points)
    {
        await page.GetByRole(AriaRole.Button, new() { Name = tool, Exact = true }).ClickAsync();
        var box = (await page.Locator(Surface).BoundingBoxAsync())!;
        await page.Mouse.MoveAsync(box.X + points[0].X, box.Y + points[0].Y);
        await page.Mouse.DownAsync();
        foreach (var (x, y) in points.Skip(1))
            await page.Mouse.MoveAsync(box.X + x, box.Y + y, new() { Steps = 4 });
        await page.Mouse.UpAsync();
    }

    private static async Task<byte[]> StateAsync(IPage page) =>
        Convert.FromBase64String(
            await page.EvaluateAsync<string>(
                "btoa(Array.from(document.getElementById('drawing').state(), b => String.fromCharCode(b)).join(''))"
            )
        );

    /// <summary>Waits until the pages show what both boards have.</summary>
    /// <param name="shapes">Their number on a whiteboard.</param>
    private static async Task SameAsync(TestDrawing drawing, int edits, int? shapes, params IPage[] pages)
    {
        var hash = await drawing.HashAsync(edits);
        foreach (var page in pages)
            await Wait.UntilAsync(
                async () => Convert.ToHexStringLower(SHA256.HashData(await StateAsync(page))) == hash,
                $"the page shows the result of {edits} edits"
            );
        if (shapes is not null)
            Assert.Equal(shapes, (await StateAsync(pages[0])).Count(b => b == '\n'));
    }
}
