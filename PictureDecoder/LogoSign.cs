using NetVips;

namespace Connect.PictureDecoder;

/// <summary>Finds the part of a wide logo that can stand for it in a square: its sign, or its first letters.</summary>
internal static class LogoSign
{
    /// <summary>Widths in heights. A logo up to the first stays whole, and a sign lies between the others.</summary>
    private const double MaxWhole = 2,
        MinSign = 0.4,
        MaxSign = 1.8;

    /// <summary>Of 255: the difference from the ground from which a pixel belongs to the drawing. The noise of a JPEG is below.</summary>
    private const double MinDifference = 32;

    public static Image Of(Image logo)
    {
        if (logo.Width <= MaxWhole * logo.Height)
            return logo;
        var isClear = logo.HasAlpha() && logo[3].Min() <= MinDifference;
        var drawn = isClear ? logo[3] > MinDifference : ((logo - logo.Getpoint(0, 0)).Abs() > MinDifference).BandOr();
        if (drawn.Max() == 0)
            return logo.Crop(0, 0, logo.Height, logo.Height);
        var (left, top, width, height) = AreaOf(drawn);
        if (width <= MaxWhole * height)
            return logo.Crop(left, top, width, height);
        var end = EndOfSign(drawn.Crop(left, top, (int)(MaxWhole * height), height));
        var sign = AreaOf(drawn.Crop(left, top, end, height));
        return logo.Crop(left + sign.Left, top + sign.Top, sign.Width, sign.Height);
    }

    private static (int Left, int Top, int Width, int Height) AreaOf(Image drawn)
    {
        var area = Array.ConvertAll(drawn.FindTrim(background: [0], lineArt: true), Convert.ToInt32);
        return (area[0], area[1], area[2], area[3]);
    }

    /// <summary>Where the widest gap begins that can follow a sign. Without one, the sign is a square.</summary>
    private static int EndOfSign(Image drawn)
    {
        var columns = ((Image)drawn.Project()[0] > 0).WriteToMemory<byte>();
        var (end, widest, gap) = (drawn.Height, 0, 0);
        for (var x = 0; x < columns.Length; x++)
        {
            gap = columns[x] == 0 ? gap + 1 : 0;
            var start = x + 1 - gap;
            if (gap > widest && start >= MinSign * drawn.Height && start <= MaxSign * drawn.Height)
                (end, widest) = (start, gap);
        }
        return end;
    }
}
