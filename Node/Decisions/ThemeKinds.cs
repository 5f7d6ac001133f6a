namespace Connect.Node.Decisions;

/// <summary>Decisions on the colors of the board's header and background, and on its front page.</summary>
public static class ThemeKinds
{
    public const string Header = "board-header",
        Ground = "board-ground",
        BannerPicture = "board-banner",
        BannerTitle = "board-banner-title",
        BannerLine = "board-banner-line",
        Front = "board-front",
        Boxes = "board-boxes",
        SideText = "board-side-text";

    /// <summary>On an account: the version of the banner that it has put away.</summary>
    public const string BannerClosed = "banner-closed";

    internal static IEnumerable<DecisionKind> All =>
        [
            OfBoard(Header, Line.Of("Log.HeaderColored")),
            OfBoard(Ground, Line.Of("Log.GroundColored")),
            OfBoard(BannerPicture, Line.Of("Log.BannerPicture")),
            OfBoard(BannerTitle, Line.Of("Log.BannerTitle")),
            OfBoard(BannerLine, Line.Of("Log.BannerLine")),
            OfBoard(Front, Line.Of("Log.Front")),
            OfBoard(Boxes, Line.Of("Log.Boxes")),
            OfBoard(SideText, Line.Of("Log.SideText")),
            new(BannerClosed, Right.KeepAccount, Values.Text) { Log = _ => Line.Of("Log.BannerClosed"), Undo = Undo.Needless },
        ];

    private static DecisionKind OfBoard(string name, Line logged) =>
        new(name, Right.ChangeAppearance, Values.Text) { Log = _ => logged, Undo = Undo.Plain };
}
