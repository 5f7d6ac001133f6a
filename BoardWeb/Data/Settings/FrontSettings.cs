using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;
using Connect.Node.Files;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>What administrators chose for the front page.</summary>
/// <param name="View">The name of the list that it shows; null for the latest topics.</param>
/// <param name="Boxes">The names of the boxes at its side.</param>
/// <param name="Text">The id of the text at its side in <see cref="AppearanceTexts"/>.</param>
public sealed record FrontSettings(string? View, SequenceKey<string> Boxes, Guid? Text, BoardBanner? Banner)
{
    public static readonly FrontSettings Default = new(null, new([]), null, null);

    public static FrontSettings Of(SubjectState state) =>
        new(
            state.Text(ThemeKinds.Front),
            new(state.Text(ThemeKinds.Boxes)?.Split(' ') ?? []),
            Guid.TryParse(state.Text(ThemeKinds.SideText), out var text) ? text : null,
            BoardBanner.Of(state.Text(ThemeKinds.BannerPicture), state.Text(ThemeKinds.BannerTitle), state.Text(ThemeKinds.BannerLine))
        );
}

/// <summary>The banner of the front page. A missing part is empty.</summary>
/// <param name="Picture">The address of the picture's version for posts.</param>
public sealed record BoardBanner(string Picture, string Title, string Line)
{
    public const int MaxTitle = 60,
        MaxLine = 200;

    /// <summary>It changes with the content, so a new banner is shown also to those who have put the last one away.</summary>
    public string Version { get; } = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Picture}\n{Title}\n{Line}")), 0, 8);

    /// <summary>The address of the picture in its full size; null if there is none.</summary>
    public string? WholePicture => FileAddress.Of(Picture) is { } file ? FileAddress.To(file.Id, file.Name) : null;

    /// <summary>Null if all parts are missing.</summary>
    public static BoardBanner? Of(string? picture, string? title, string? line)
    {
        var address = FileAddress.Of(picture) is null ? "" : picture!;
        return $"{address}{title}{line}".Length == 0 ? null : new(address, title ?? "", line ?? "");
    }

    public bool IsClosedBy(SubjectState account) => account.Text(ThemeKinds.BannerClosed) == Version;
}
