using System.Security.Claims;
using System.Xml;
using Connect.BoardWeb.Data.Settings;
using Connect.Node.Files;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>The values of the two properties of a <see cref="BoardLogo"/>, or why the file was refused.</summary>
public sealed record StoredLogo(string Picture, string Svg, string? Fault = null)
{
    public static readonly StoredLogo None = new("", "");
}

/// <summary>Stores the files of a logo or banner, whole and with its transparency.</summary>
public sealed class LogoStorage(FileStorage files, PictureConverter pictures)
{
    /// <summary>The name of the stored picture of a banner, without its extension.</summary>
    public const string BannerName = "banner";

    /// <summary>Enough for the largest icon and for the picture of shared links.</summary>
    private static readonly PictureBox Box = new(1024, 512, PictureFit.Whole);

    /// <summary>As wide as most screens.</summary>
    private static readonly PictureBox BannerBox = new(1920, 1920, PictureFit.Whole);

    private static readonly FilePurpose Purpose = new("logo", _ => Task.FromResult(true));

    public Task<StoredLogo> StoreAsync(ClaimsPrincipal user, IFormFile? file, CancellationToken cancel) =>
        StoreAsync(user, file, Box, cancel);

    /// <summary>The result has no SVG file.</summary>
    public Task<StoredLogo> StoreBannerAsync(ClaimsPrincipal user, IFormFile file, CancellationToken cancel) =>
        StoreAsync(user, file, BannerBox, cancel);

    private async Task<StoredLogo> StoreAsync(ClaimsPrincipal user, IFormFile? file, PictureBox room, CancellationToken cancel)
    {
        if (file is null || file.Length == 0)
            return Refused(T["FileEmpty"]);
        if (file.Length > FileRules.MaxPictureBytes)
            return Refused(FileStorage.TooLarge(null));
        var bytes = new byte[file.Length];
        await using (var stream = file.OpenReadStream())
            await stream.ReadExactlyAsync(bytes, cancel);
        if (FileKind.Of(bytes) is { IsPicture: true } kind)
            return await StorePictureAsync(user, bytes, kind, null, room, cancel);
        if (bytes.Length > FileRules.MaxBytes)
            return Refused(FileStorage.TooLarge(FileKind.Text));
        try
        {
            return CleanSvg.Of(bytes) is { } svg
                ? await StorePictureAsync(user, svg.Shapes, FileKind.Svg, svg, room, cancel)
                : Refused(T["Look.NoLogo"]);
        }
        catch (XmlException e)
        {
            var isSvg = bytes.AsSpan().IndexOf("<svg"u8) >= 0;
            return Refused(isSvg ? T["Look.BrokenSvg", e.LineNumber] : T["Look.NoLogo"]);
        }
    }

    private static StoredLogo Refused(string? fault) => StoredLogo.None with { Fault = fault ?? T["Look.NoLogo"] };

    private async Task<StoredLogo> StorePictureAsync(
        ClaimsPrincipal user,
        byte[] bytes,
        FileKind kind,
        CleanSvg? drawing,
        PictureBox room,
        CancellationToken cancel
    )
    {
        var (isBanner, withText) = (room == BannerBox, drawing?.WithText);
        if (isBanner && withText is not null)
            return Refused(T["Look.IconWithText"]);
        var box = kind == FileKind.Svg && withText is null ? room with { Fit = PictureFit.Drawing } : room;
        var (picture, fault) = await pictures.FitAsync(bytes, kind, box, cancel);
        if (picture is null)
            return Refused(fault);
        var judged = drawing?.Sketch is { } sketch ? (await pictures.FitAsync(sketch, kind, box, cancel)).Picture : null;
        var name = (judged ?? picture).IsLight ? BoardLogo.LightName : BoardLogo.Name;
        var stored = await files.StoreAsync(isBanner ? BannerName : name, picture.Whole.Bytes, Purpose, user, cancel);
        if (stored.File is not { } logo)
            return Refused(stored.Fault);
        if (withText is null)
            return new(logo.ShownAddress, "");
        var svg = await files.StoreAsync($"{BoardLogo.Name}.svg", withText, Purpose, user, cancel);
        return svg.File is { } kept ? new(logo.ShownAddress, BoardLogo.SvgValue(kept.Address, logo.Id)) : Refused(svg.Fault);
    }
}
