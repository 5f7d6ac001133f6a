namespace Connect.BoardWeb.Features.Drawings;

/// <summary>A button with an icon above or below a drawing.</summary>
/// <param name="Action">What the script does with it.</param>
/// <param name="Path">The icon: an SVG path in a square of 24.</param>
public sealed record DrawingButton(string Action, string Label, string Path)
{
    /// <summary>The tools of a whiteboard, in the order of the keys 1 to 9.</summary>
    public static DrawingButton[] Tools =>
        [
            new("select", T["Drawing.Select"], "M6 4l12 7.5-5.5 1.5-2.5 5.5z"),
            new("pen", T["Drawing.Pen"], "M4 20l1-4.5L16.5 4 20 7.5 8.5 19zM14 6.5l3.5 3.5"),
            new("line", T["Drawing.Line"], "M5 19L19 5"),
            new("arrow", T["Drawing.Arrow"], "M5 19L19 5M10 5h9v9"),
            new("rectangle", T["Drawing.Rectangle"], "M4 6h16v12H4z"),
            new("ellipse", T["Drawing.Ellipse"], "M3.5 12a8.5 7 0 0 0 17 0 8.5 7 0 0 0-17 0"),
            new("text", T["Drawing.Text"], "M5 7.5V5h14v2.5M12 5v14M9 19h6"),
            new("eraser", T["Drawing.Eraser"], "M9 19l-5-5L14 4l6.5 6.5L12 19zM8.5 9.5L15 16M9 19h11"),
            new(
                "hand",
                T["Drawing.Hand"],
                "M12 3v18M3 12h18M9.5 5.5L12 3l2.5 2.5M9.5 18.5L12 21l2.5-2.5M5.5 9.5L3 12l2.5 2.5M18.5 9.5L21 12l-2.5 2.5"
            ),
        ];

    public static DrawingButton[] Edits =>
        [
            new("picture", T["Drawing.Picture"], "M4 5h16v14H4zM4 16l5-5 4 4 2.5-2.5L20 17M15.5 9h.01"),
            new("undo", T["Drawing.Undo"], "M8 5L4 9l4 4M4 9h10.5a5 5 0 0 1 0 10H10"),
            new("redo", T["Drawing.Redo"], "M16 5l4 4-4 4M20 9H9.5a5 5 0 0 0 0 10H14"),
            new("delete", T["Drawing.Delete"], "M4.5 7h15M9.5 7V4.5h5V7M6.5 7l1 12.5h9l1-12.5"),
        ];

    public static DrawingButton[] Selection =>
        [
            new("edit", T["Drawing.EditText"], "M3.5 17L8 6l4.5 11M5 13.5h6M18 5v14M15.5 5h5M15.5 19h5"),
            new("copy", T["Drawing.Copy"], "M9 9h11v11H9zM15 9V4H4v11h5"),
            new("paste", T["Drawing.Paste"], "M9 5.5H5.5V20.5h13V5.5H15M9 3.5h6v4H9z"),
        ];

    public static DrawingButton[] View =>
        [
            new("out", T["Drawing.ZoomOut"], "M6 12h12"),
            new("in", T["Drawing.ZoomIn"], "M6 12h12M12 6v12"),
            new("fit", T["Drawing.Fit"], "M4 9V4h5M15 4h5v5M20 15v5h-5M9 20H4v-5M9.5 9.5h5v5h-5z"),
            new("full", T["Drawing.FullScreen"], "M14 4h6v6M20 4l-6.5 6.5M10 20H4v-6M4 20l6.5-6.5"),
        ];

    public static DrawingButton[] Play => [new("play", T["Drawing.Play"], "M8 5l11 7-11 7z")];
}
