using System.Globalization;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>What people draw on in a topic (docs/use/drawings.md). A whiteboard uses only <paramref name="Kind"/>.</summary>
/// <param name="Kind"><c>whiteboard</c> or <c>canvas</c>.</param>
/// <param name="Width">In pixels: 8 to 1,024.</param>
/// <param name="Height">In pixels: 8 to 1,024.</param>
/// <param name="WaitSeconds">The time between two pixels of one person: 0 to 86,400.</param>
/// <param name="Palette">2 to 16 colors like <c>#ff4500</c>. The first one is the background. Null for the default.</param>
public sealed partial record DrawingFormat(
    string? Kind,
    int Width = 1000,
    int Height = 1000,
    int WaitSeconds = 10,
    IReadOnlyList<string>? Palette = null
)
{
    /// <summary>The decision with the format. It is written with the topic, and never changes.</summary>
    public const string Property = TopicKinds.Drawing;

    public const string Whiteboard = "whiteboard",
        Canvas = "canvas";

    /// <summary>The number of a pixel and its color then fit into three bytes.</summary>
    public const int MinSide = 8,
        MaxSide = 1024,
        MaxColors = 16;

    /// <summary>One day.</summary>
    public const int MaxWaitSeconds = 86_400;

    private static readonly string[] DefaultPalette = (
        "#ffffff #c9ced1 #7d878a #1e2427 #f59ab5 #d7263d #f4791f #8a5a2b #fbd437 #9bd65a #22a06b #3fd0d4 #2f8fe0 #1f3fa6 #b77ee8 #7a2b8f"
    ).Split(' ');

    /// <summary><see cref="Palette"/>, or the default.</summary>
    internal IReadOnlyList<string> Colors => Palette ?? DefaultPalette;

    internal bool IsCanvas => Kind == Canvas;

    internal string Badge => IsCanvas ? T["Drawing.BadgeCanvas"] : T["Drawing.BadgeWhiteboard"];

    /// <summary>Null if the topic has no drawing, or if it was erased.</summary>
    public static DrawingFormat? Of(TopicView topic) => IsErased(topic) ? null : Parse(topic.State.Text(Property));

    public static bool IsErased(TopicView topic) => topic.State[Erasure.Property] is not null;

    /// <summary>Reads <see cref="ToString"/>; null if the text is not valid.</summary>
    public static DrawingFormat? Parse(string? text) =>
        text?.Split(' ') switch
        {
            [Whiteboard] => new(Whiteboard),
            [Canvas, var width, var height, var wait, .. var colors]
                when new DrawingFormat(Canvas, Number(width), Number(height), Number(wait), colors) is var format
                    && format.Fault() is null => format,
            _ => null,
        };

    public string? Fault() =>
        this switch
        {
            { Kind: Whiteboard } => null,
            { Kind: not Canvas } => T["Drawing.WrongKind"],
            { Width: < MinSide or > MaxSide } or { Height: < MinSide or > MaxSide } => T["Drawing.WrongSize", MinSide, MaxSide],
            { WaitSeconds: < 0 or > MaxWaitSeconds } => T["Drawing.WrongWait", MaxWaitSeconds],
            _ when Colors.Count is < 2 or > MaxColors || !Colors.All(IsColor) => T["Drawing.WrongPalette", MaxColors],
            _ => null,
        };

    /// <summary>The value of the decision. It contains the colors, so that a later default does not change the canvas.</summary>
    public override string ToString() =>
        IsCanvas
            ? string.Create(CultureInfo.InvariantCulture, $"{Canvas} {Width} {Height} {WaitSeconds} {string.Join(' ', Colors)}")
            : Whiteboard;

    /// <summary>True for a color like <c>#ff4500</c>.</summary>
    internal static bool IsColor(string? text) => text is not null && Color().IsMatch(text);

    /// <summary>A number that is not valid if the text is none.</summary>
    internal static int Number(string? text) => int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : -1;

    [GeneratedRegex(@"\A#[0-9a-fA-F]{6}\z")]
    private static partial Regex Color();
}
