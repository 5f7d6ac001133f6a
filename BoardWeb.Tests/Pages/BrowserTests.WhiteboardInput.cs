using Connect.BoardWeb.Features.Drawings;
using Connect.BoardWeb.Tests.Applications.Drawings;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.Playwright;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>Pens, fingers and input methods on whiteboards.</summary>
public sealed partial class BrowserTests
{
    private const string Field = "#drawing textarea";

    [Fact, Trait("Run", "all")]
    public async Task A_whiteboard_keeps_every_line_of_a_text_and_a_stroke_that_a_palm_interrupts()
    {
        using var board = await TestDrawing.WhiteboardAsync(ring);
        var ann = await DrawerAsync(ring.A, "Ann", board);
        var hand = await Hand.OnAsync(ann);
        await hand.PenAsync("mousePressed", 100, 100);
        await hand.PenAsync("mouseMoved", 110, 100);
        await hand.TouchAsync("touchStart", (300, 200));
        await hand.TouchAsync("touchMove", (340, 260));
        await hand.PenAsync("mouseMoved", 200, 100);
        await hand.PenAsync("mouseReleased", 200, 100);
        await hand.TouchAsync("touchMove", (380, 300));
        await hand.TouchAsync("touchEnd");

        await DragAsync(ann, "Write text", (60, 280));
        await ann.Keyboard.TypeAsync("one");
        await ann.Keyboard.PressAsync("Shift+Enter");
        foreach (var key in (string[])["Escape", "Enter"])
        {
            await hand.ComposeAsync("にほん");
            await ann.Locator(Field).DispatchEventAsync("keydown", new { key, isComposing = true });
        }
        await ann.Keyboard.InsertTextAsync("日本");
        await ann.Keyboard.PressAsync("Enter");

        await SameAsync(board, edits: 2, shapes: 2, ann);
        var shapes = await ShapesAsync(board);
        Assert.Equal((200, 0), LengthOf(shapes[0]));
        Assert.Equal("one\n日本", shapes[1].Edit.Text);
        AssertNoFaults();
    }

    [Fact, Trait("Run", "all")]
    public async Task Fingers_draw_zoom_and_edit_on_a_phone_and_a_cancelled_stroke_is_kept()
    {
        using var board = await TestDrawing.WhiteboardAsync(ring);
        var ann = await OpenAsync(
            ring.A,
            new()
            {
                HasTouch = true,
                ViewportSize = new() { Width = 320, Height = 900 },
            }
        );
        await SignUpAsync(ann, "Ann");
        await OpenDrawingAsync(ann, board);
        var hand = await Hand.OnAsync(ann);
        Task TapAsync(string name) => ann.GetByRole(AriaRole.Button, new() { Name = name, Exact = true }).TapAsync();

        // A palm that the browser recognizes leaves nothing. A stroke survives a later touch, and a cancelled pointer.
        await hand.TouchAsync("touchStart", (200, 300));
        await hand.TouchAsync("touchCancel");
        await hand.TouchAsync("touchStart", (20, 20));
        await hand.TouchAsync("touchMove", (70, 20));
        await hand.TouchAsync("touchStart", (70, 20), (200, 300));
        await hand.TouchAsync("touchMove", (120, 20), (220, 330));
        await hand.TouchAsync("touchCancel");
        await SameAsync(board, edits: 1, shapes: 1, ann);
        Assert.Equal((200, 0), LengthOf((await ShapesAsync(board))[0]));

        await TapAsync("Rectangle");
        await hand.SwipeAsync((40, 80), (160, 140));
        await TapAsync(Select);
        await hand.SwipeAsync((100, 110), (100, 110));
        await hand.SwipeAsync((170, 150), (210, 190));
        await TapAsync("Edit the text or label");
        await ann.Keyboard.TypeAsync("two\nlines");
        await ShowAsync(ann, "whiteboard-phone", fullPage: false);
        await TapAsync("Copy the selection");
        await TapAsync("Paste");
        await SameAsync(board, edits: 5, shapes: 3, ann);
        Assert.All((await ShapesAsync(board))[1..], box => Assert.Equal(("two\nlines", (320, 200)), (box.Edit.Label, SizeOf(box))));
        await TapAsync("Write text");
        await hand.SwipeAsync((30, 300), (30, 300));
        await ann.Keyboard.TypeAsync("tapped");
        await hand.SwipeAsync((250, 30), (250, 30));
        await SameAsync(board, edits: 6, shapes: 4, ann);
        await Assertions.Expect(ann.Locator(Field)).ToBeHiddenAsync();

        // Two fingers zoom, and a pen takes over from the palm that landed first.
        await TapAsync("Pen");
        await hand.TouchAsync("touchStart", (100, 250));
        await hand.TouchAsync("touchStart", (100, 250), (150, 250));
        await hand.TouchAsync("touchMove", (100, 250), (200, 250));
        await hand.TouchAsync("touchEnd");
        await hand.TouchAsync("touchStart", (200, 300));
        await hand.PenAsync("mousePressed", 20, 200);
        await hand.PenAsync("mouseMoved", 120, 200);
        await hand.PenAsync("mouseReleased", 120, 200);
        await hand.TouchAsync("touchEnd");
        await SameAsync(board, edits: 7, shapes: 5, ann);
        Assert.Equal((100, 0), LengthOf((await ShapesAsync(board))[^1]));
        Assert.True(await ann.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"));
        AssertNoFaults();
    }

    [Fact, Trait("Run", "all")]
    public async Task A_member_on_another_node_sees_a_stroke_while_it_is_drawn()
    {
        using var board = await TestDrawing.WhiteboardAsync(ring);
        var (ann, bob) = (await DrawerAsync(ring.A, "Ann", board), await DrawerAsync(ring.B, "Bob", board));
        const string HasInk = $"document.querySelector('{Surface}').getContext('2d').getImageData(150, 100, 1, 1).data[3] > 0";
        var hand = await Hand.OnAsync(ann);
        await hand.PenAsync("mousePressed", 100, 100);
        for (var x = 102; x <= 400; x += 2) // more points than a cursor has
            await hand.PenAsync("mouseMoved", x, 100);
        await Wait.UntilAsync(() => bob.EvaluateAsync<bool>(HasInk.Replace("150", "390", StringComparison.Ordinal)), "the whole stroke");
        await board.HashAsync(edits: 0);

        await ann.Keyboard.PressAsync("Escape");
        await Wait.UntilAsync(async () => !await bob.EvaluateAsync<bool>(HasInk), "the stroke is gone");
        await hand.PenAsync("mouseReleased", 400, 100);
        await DragAsync(ann, "Line", (100, 200), (200, 200));
        await SameAsync(board, edits: 1, shapes: 1, ann, bob);
        AssertNoFaults();
    }

    /// <summary>From the first to the last point of a stroke.</summary>
    private static (int X, int Y) LengthOf(Shape stroke) =>
        (stroke.Edit.Points![^3] - stroke.Edit.Points[0], stroke.Edit.Points[^2] - stroke.Edit.Points[1]);

    /// <summary>Input that Playwright has no calls for. Points are in pixels of the drawing's view.</summary>
    private sealed record Hand(ICDPSession Session, IPage Page)
    {
        public static async Task<Hand> OnAsync(IPage page) => new(await page.Context.NewCDPSessionAsync(page), page);

        public async Task PenAsync(string type, int x, int y)
        {
            var box = (await Page.Locator(Surface).BoundingBoxAsync())!;
            await Session.SendAsync(
                "Input.dispatchMouseEvent",
                new()
                {
                    ["type"] = type,
                    ["x"] = box.X + x,
                    ["y"] = box.Y + y,
                    ["pointerType"] = "pen",
                    ["button"] = "left",
                    ["buttons"] = type == "mouseReleased" ? 0 : 1,
                    ["force"] = 0.5,
                }
            );
        }

        /// <param name="fingers">All that touch the screen afterwards.</param>
        public async Task TouchAsync(string type, params (int X, int Y)[] fingers)
        {
            var box = (await Page.Locator(Surface).BoundingBoxAsync())!;
            var points = fingers
                .Select(
                    (finger, id) =>
                        new
                        {
                            id,
                            x = box.X + finger.X,
                            y = box.Y + finger.Y,
                        }
                )
                .ToArray();
            await Session.SendAsync("Input.dispatchTouchEvent", new() { ["type"] = type, ["touchPoints"] = points });
        }

        public async Task SwipeAsync((int X, int Y) from, (int X, int Y) to)
        {
            await TouchAsync("touchStart", from);
            if (from != to)
                await TouchAsync("touchMove", to);
            await TouchAsync("touchEnd");
        }

        public async Task ComposeAsync(string text) =>
            await Session.SendAsync(
                "Input.imeSetComposition",
                new()
                {
                    ["text"] = text,
                    ["selectionStart"] = text.Length,
                    ["selectionEnd"] = text.Length,
                }
            );
    }
}
