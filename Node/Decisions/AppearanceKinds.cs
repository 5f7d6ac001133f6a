namespace Connect.Node.Decisions;

/// <summary>Decisions on the look, the pages and the texts of the board.</summary>
public static class AppearanceKinds
{
    public const string Name = "board-name",
        Welcome = "board-welcome",
        Language = "board-language",
        Accent = "board-accent",
        Logo = "board-logo",
        DarkLogo = "board-dark-logo",
        Icon = "board-icon",
        Svg = "board-svg",
        DarkSvg = "board-dark-svg",
        LogoAlone = "board-logo-alone",
        Css = "board-css",
        OfLinks = "board-link-",
        OfPages = "board-page-",
        Rules = "board-rules",
        TextChanged = "board-text",
        TextRestored = "board-text-reset",
        TextsUploaded = "board-texts",
        TextsRemoved = "board-texts-reset",
        TextsReturned = "board-texts-earlier";

    internal static IEnumerable<DecisionKind> All =>
        [
            new(Name, Right.ChangeSettings, Values.Text) { Log = SettingKinds.Changed, Undo = Undo.Plain },
            new(Welcome, Right.ChangeSettings, Values.Text) { Log = SettingKinds.Changed, Undo = Undo.Plain },
            new(Language, Right.ChangeSettings, Values.Text) { Log = SettingKinds.Changed, Undo = Undo.Plain },
            new(Accent, Right.ChangeAppearance, Values.Text) { Log = _ => Line.About("Log.Colored"), Undo = Undo.Plain },
            new(Logo, Right.ChangeAppearance, Values.Text)
            {
                Log = d => d.IsEmpty ? Line.About("Log.LogoRemoved") : Line.About("Log.LogoChanged"),
                Undo = Undo.Plain,
            },
            new(DarkLogo, Right.ChangeAppearance, Values.Text)
            {
                Log = d => d.IsEmpty ? Line.About("Log.LogoRemoved") : Line.About("Log.LogoChanged"),
                Undo = Undo.Plain,
            },
            new(Icon, Right.ChangeAppearance, Values.Text) { Log = _ => Line.About("Log.LogoChanged"), Undo = Undo.Plain },
            new(Svg, Right.ChangeAppearance, Values.Text) { Log = _ => Line.About("Log.LogoChanged"), Undo = Undo.Plain },
            new(DarkSvg, Right.ChangeAppearance, Values.Text) { Log = _ => Line.About("Log.LogoChanged"), Undo = Undo.Plain },
            new(LogoAlone, Right.ChangeAppearance, Values.Text)
            {
                Log = d => d.IsEmpty ? Line.Of("Log.NameShown") : Line.Of("Log.NameHidden"),
                Undo = Undo.Plain,
            },
            new(Css, Right.ChangeAppearance, Values.Text)
            {
                Log = d => d.IsEmpty ? Line.About("Log.CssOff") : Line.About("Log.CssChanged"),
                Undo = Undo.Plain,
            },
            new(OfLinks, Right.ChangeAppearance, Values.Text)
            {
                Log = d =>
                    d.Value.Split(' ', 4) is [_, _, var address, var text]
                        ? Line.Of("Log.LinkSaved", text, address)
                        : Line.Of("Log.LinkRemoved"),
                Undo = Undo.Plain,
            },
            new(
                OfPages,
                Right.ChangeAppearance,
                Values.Ranked(value => Array.IndexOf(["Members", "Board", "Everybody"], PageIn(value)?.Readers), "")
            )
            {
                Log = d => PageIn(d.Value) is { } page ? Line.Of("Log.PageSaved", page.Title) : Line.Of("Log.PageRemoved"),
                Undo = Undo.Plain,
                Question = value => Line.Of("MoreReadersOf", PageIn(value)?.Title ?? ""),
            },
            new(Rules, Right.ChangeSettings, Values.Text) { Log = SettingKinds.Changed, Undo = Undo.Rules },
            new(TextChanged, Right.ChangeAppearance, Values.Text) { Log = d => Line.Of("Log.TextChanged", d.Value), Undo = Undo.Texts },
            new(TextRestored, Right.ChangeAppearance, Values.Text) { Log = d => Line.Of("Log.TextRestored", d.Value), Undo = Undo.Texts },
            new(TextsUploaded, Right.ChangeAppearance, Values.Text) { Log = d => Line.Of("Log.TextsUploaded", d.Value), Undo = Undo.Texts },
            new(TextsRemoved, Right.ChangeAppearance, Values.Text) { Log = d => Line.Of("Log.TextsRemoved", d.Value), Undo = Undo.Texts },
            new(TextsReturned, Right.ChangeAppearance, Values.Text) { Log = d => Line.Of("Log.TextsReturned", d.Value), Undo = Undo.Texts },
        ];

    private static (string Readers, string Title)? PageIn(string value) =>
        value.Split(' ', 5) is [_, var readers, _, _, var title] ? (readers, title) : null;
}
