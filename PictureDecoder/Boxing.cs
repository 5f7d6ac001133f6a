using Connect.Node.Files;
using NetVips;
using static NetVips.Enums;

namespace Connect.PictureDecoder;

/// <summary>Puts a logo into a <see cref="PictureBox"/>. All images are in sRGB and in memory.</summary>
internal static class Boxing
{
    /// <summary>Of 255: the opacity from which a pixel can be seen, and the brightness up to which it can be seen on white.</summary>
    private const double MinOpacity = 8,
        MaxBrightness = 200;

    /// <summary>In pixels. The outline is about three wide, so that a fringe of another color does not decide.</summary>
    private const double OutlineSigma = 2;

    /// <summary>The part of an icon's side that the logo takes, and the circle that phones keep (w3.org/TR/appmanifest).</summary>
    private const double IconShare = 0.86,
        SafeCircle = 0.8;

    /// <summary>The grounds of the header in both color schemes.</summary>
    private static readonly double[] LightGround = [255, 255, 255],
        DarkGround = [28, 33, 36];

    /// <returns>Null if a drawing is empty. IsLight is as in <see cref="CleanPicture"/>.</returns>
    public static (Image Image, bool IsLight)? Fit(Image image, PictureBox box)
    {
        var isLight = false;
        if (image.HasAlpha())
        {
            var seen = image[3] > MinOpacity;
            if (seen.Max() > 0)
            {
                var area = Array.ConvertAll(seen.FindTrim(background: [0], lineArt: true), Convert.ToInt32);
                var filled = (double)area[2] * area[3] / image.Width / image.Height;
                isLight = IsLight(image, seen, filled);
                if (box.Fit != PictureFit.Whole && filled is > 0 and < 0.5)
                    image = image.Crop(area[0], area[1], area[2], area[3]);
            }
            else if (box.Fit != PictureFit.Whole)
            {
                return null;
            }
        }
        if (box.Width == box.Height && box.Fit is PictureFit.OnGround or PictureFit.InCircle)
            image = LogoSign.Of(image);
        var inside = Math.Min((double)box.Width / image.Width, (double)box.Height / image.Height);
        var scale = box.Fit switch
        {
            PictureFit.OnGround => inside * IconShare,
            PictureFit.InCircle => box.Width * SafeCircle / double.Hypot(image.Width, image.Height),
            _ => Math.Min(1, inside),
        };
        image = Conversion.Scale(image, (Scaled(image.Width, scale), Scaled(image.Height, scale)));
        if (box.Fit is PictureFit.Whole or PictureFit.Drawing)
            return (image, isLight);
        var ground = isLight ? DarkGround : LightGround;
        var flat = image.HasAlpha() ? image.Flatten(background: ground) : image;
        return (flat.Gravity(CompassDirection.Centre, box.Width, box.Height, extend: Extend.Background, background: ground), isLight);
    }

    private static int Scaled(int side, double scale) => Math.Max(1, (int)Math.Round(side * scale));

    /// <summary>What cannot be seen on white is a light outline. Letters have a long one, so they count more than a sign beside them. A
    /// light area with dark letters has its own ground.</summary>
    /// <param name="filled">The part of the image that the rectangle around the drawing takes.</param>
    private static bool IsLight(Image image, Image seen, double filled)
    {
        var isDark = image.Colourspace(Interpretation.Bw)[0] < MaxBrightness;
        var isClear = image[3] <= image[3].Max() / 2;
        var outline = (isClear.Gaussblur(OutlineSigma) > 0) & isClear.Equal(0);
        var (all, edge, darkEdge) = (seen.Avg(), outline.Avg(), (outline & isDark).Avg());
        var isLightArea = all >= 0.6 * filled * byte.MaxValue && darkEdge < 0.02 * edge;
        return isLightArea ? (seen & isDark).Avg() < 0.02 * all : darkEdge < 0.5 * edge;
    }
}
