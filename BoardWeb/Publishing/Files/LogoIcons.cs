using System.Security.Claims;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Settings;
using Connect.Node.Files;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Makes icons from the logo when they are first needed, so the logos of earlier releases get them too.</summary>
public sealed class LogoIcons(VisibleFiles visible, FileReader files, PictureConverter pictures)
{
    /// <summary>16 MiB: all icons of a photograph, several times.</summary>
    private const int MaxBytes = 16 << 20;

    private readonly Cache<(Guid File, PictureBox Box), byte[]?> _drawn = new(MaxBytes) { SizeOf = png => png?.Length ?? 1 };

    /// <summary>A PNG. Null if the logo is empty, was deleted, or has not arrived on this node.</summary>
    public async Task<byte[]?> FindAsync(BoardLogo logo, PictureBox box, ClaimsPrincipal user, CancellationToken cancel) =>
        await visible.FindAsync(logo.File, user, cancel) is { IsForEverybody: true, IsHidden: false, IsPicture: true } file
            ? await _drawn.GetAsync((file.Id, box), () => DrawAsync(file, box), cancel)
            : null;

    private async Task<byte[]?> DrawAsync(StoredFile file, PictureBox box)
    {
        var parts = await files.PartsAsync(file.Whole.Id, 0, FileRules.PartsOf(file.Whole.Size), CancellationToken.None);
        byte[] bytes = [.. parts.SelectMany(part => part)];
        return FileKind.Of(bytes) is { IsPicture: true } kind
            ? (await pictures.FitAsync(bytes, kind, box, CancellationToken.None)).Picture?.Whole.Bytes
            : null;
    }
}
