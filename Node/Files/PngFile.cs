using NetVips;

namespace Connect.Node.Files;

/// <summary>Encodes pixels that this program has computed. Uploaded files go through <see cref="Pictures"/>.</summary>
public static class PngFile
{
    static PngFile() => Cache.Max = 0; // libvips would keep the last 100 pictures

    /// <param name="rgb">Three bytes for each pixel, row by row.</param>
    public static byte[] Of(byte[] rgb, int width, int height)
    {
        using var pixels = Image.NewFromMemoryCopy<byte>(rgb, width, height, 3, Enums.BandFormat.Uchar);
        using var image = pixels.Copy(interpretation: Enums.Interpretation.Srgb);
        return image.PngsaveBuffer(keep: Enums.ForeignKeep.None);
    }
}
