using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Decisions;
using Connect.Node.Files;

namespace Connect.BoardWeb.Publishing;

/// <summary>The colors and the front page as an administrator has typed them. An empty text is the default.</summary>
/// <param name="Picture">The address of the banner's picture.</param>
/// <param name="View">As <see cref="FrontSettings.View"/>.</param>
public sealed record ThemeDraft(
    string Accent,
    string Header,
    string Ground,
    string Picture,
    string Title,
    string Line,
    string View,
    string[] Boxes,
    string Text
)
{
    /// <summary>In characters. The side of a page is narrow.</summary>
    public const int MaxText = 2000;

    public BoardPalette Palette => new(BoardColor.Of(Accent), BoardColor.Of(Header), BoardColor.Of(Ground));

    public BoardBanner? Banner => BoardBanner.Of(Picture, Title, Line);

    /// <summary>Takes what is saved now wherever this draft is as it began. So it keeps what others have saved in the meantime.</summary>
    public ThemeDraft MergedInto(ThemeDraft saved, ThemeDraft begun)
    {
        return new(
            Merged(draft => draft.Accent),
            Merged(draft => draft.Header),
            Merged(draft => draft.Ground),
            Merged(draft => draft.Picture),
            Merged(draft => draft.Title),
            Merged(draft => draft.Line),
            Merged(draft => draft.View),
            Boxes.SequenceEqual(begun.Boxes) ? saved.Boxes : Boxes,
            Merged(draft => draft.Text)
        );

        string Merged(Func<ThemeDraft, string> part) => part(this) == part(begun) ? part(saved) : part(this);
    }
}

/// <summary>Checks and saves a <see cref="ThemeDraft"/>, and lets members put the banner away.</summary>
public sealed class ThemeEditing(
    AppearanceEditing appearance,
    BoardSettingsReader settings,
    AppearanceTexts texts,
    VisibleFiles files,
    BoardTextFiles textFiles,
    DecisionReader decisions,
    DecisionWriter writer
)
{
    /// <summary>What is saved, with all changes that have arrived on this node.</summary>
    public async Task<ThemeDraft> CurrentAsync(CancellationToken cancel)
    {
        await settings.ReadAsync(cancel);
        var board = settings.Current;
        var (look, front) = (board.Look, board.Look.Front);
        return new(
            board.Accent is null ? $"{look.Accent}" : board.Color,
            $"{look.Header}",
            $"{look.Ground}",
            front.Banner?.Picture ?? "",
            front.Banner?.Title ?? "",
            front.Banner?.Line ?? "",
            front.View ?? "",
            front.Boxes.Items,
            front.Text is { } text ? await texts.FindAsync(text, cancel) ?? "" : ""
        );
    }

    /// <summary>Null if the draft can be saved. The fields of the errors are named like its properties.</summary>
    public async Task<Refusal?> CheckAsync(ClaimsPrincipal by, ThemeDraft draft, CancellationToken cancel) =>
        Refusal.OfFields(
            (nameof(draft.Header), ColorFault(draft.Header)),
            (nameof(draft.Ground), ColorFault(draft.Ground)),
            (nameof(draft.Accent), ColorFault(draft.Accent)),
            (nameof(draft.Picture), await MayShowAsync(by, draft.Picture, cancel) ? null : T["Banner.PictureGone"]),
            (nameof(draft.Title), LineFault(draft.Title, BoardBanner.MaxTitle)),
            (nameof(draft.Line), LineFault(draft.Line, BoardBanner.MaxLine)),
            (nameof(draft.Text), TextFault(draft.Text) ?? await textFiles.FaultAsync(draft.Text, PageReaders.Board, cancel))
        );

    public async Task<Outcome> SaveAsync(ClaimsPrincipal by, ThemeDraft draft, CancellationToken cancel)
    {
        await settings.ReadAsync(cancel);
        if (await CheckAsync(by, draft, cancel) is { } refusal)
            return refusal;
        var (board, palette) = (settings.Current, draft.Palette);
        // A color of the stylesheet has its own variant for the dark scheme.
        var accent = board.Accent is { } number && $"{palette.Accent}" == board.Color ? $"{number}" : $"{palette.Accent}";
        List<Change> wanted =
        [
            Set(AppearanceKinds.Accent, accent),
            Set(ThemeKinds.Header, $"{palette.Header}"),
            Set(ThemeKinds.Ground, $"{palette.Ground}"),
            Set(ThemeKinds.BannerPicture, draft.Picture),
            Set(ThemeKinds.BannerTitle, draft.Title),
            Set(ThemeKinds.BannerLine, draft.Line),
            Set(ThemeKinds.Front, draft.View),
            Set(ThemeKinds.Boxes, string.Join(' ', draft.Boxes)),
        ];
        if (UserText.IsInvisible(draft.Text))
            return await appearance.SaveAsync(by, [.. wanted, Set(ThemeKinds.SideText, "")], cancel);
        var changes = await appearance.NewAmongAsync(wanted, cancel);
        return await appearance.SaveTextAsync(by, draft.Text, board.Look.Front.Text, WithText, cancel);

        List<Change> WithText(Guid id) => [.. changes, Set(ThemeKinds.SideText, DecisionProperty.IdText(id))];
    }

    /// <summary>Puts the current banner away for the user's account, or brings it back.</summary>
    public async Task<Outcome> ShowBannerAsync(ClaimsPrincipal user, bool shown, CancellationToken cancel)
    {
        var (me, banner) = (Identity.AccountOf(user)!.Value, (await appearance.CurrentAsync(cancel)).Front.Banner);
        var closed = (await decisions.OfAsync(me, cancel)).Text(ThemeKinds.BannerClosed) ?? "";
        return await writer.SaveAsync(user, null, DecisionWriter.Text(me, ThemeKinds.BannerClosed, closed, shown ? "" : banner?.Version));
    }

    private static Change Set(string property, string value) => new(BoardSettings.Subject, property, value);

    private static string? ColorFault(string typed) => typed.Length > 0 && BoardColor.Of(typed) is null ? T["Look.NoColor"] : null;

    private static string? LineFault(string text, int max) => text.Length == 0 ? null : AppearanceEditing.LineFault(text, max);

    private static string? TextFault(string text) =>
        text.Length > ThemeDraft.MaxText ? T["BoardWelcomeFault", ThemeDraft.MaxText] : AppearanceTexts.Fault(text);

    /// <summary>The address comes from the form. It must be the current picture, or one that this person has uploaded for it.</summary>
    private async Task<bool> MayShowAsync(ClaimsPrincipal by, string picture, CancellationToken cancel) =>
        picture.Length == 0
        || picture == settings.Current.Look.Front.Banner?.Picture
        || (
            FileAddress.Of(picture) is { } address
            && await files.FindAsync(address.Id, by, cancel) is { IsPicture: true, IsHidden: false } file
            && file.AuthorId == Identity.AccountOf(by)
            && file.ShownAddress == picture
            && file.Name.StartsWith(LogoStorage.BannerName + ".", StringComparison.Ordinal)
        );
}
