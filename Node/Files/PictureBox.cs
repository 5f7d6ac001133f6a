namespace Connect.Node.Files;

/// <summary>How a picture gets into a <see cref="PictureBox"/>. No part that can be seen is cut off.</summary>
public enum PictureFit
{
    /// <summary>It keeps its shape and transparency, and is only scaled down.</summary>
    Whole,

    /// <summary>As <see cref="Whole"/>, without the empty page around a small drawing.</summary>
    Drawing,

    /// <summary>A PNG of the size of the box. The drawing is in its middle, on a ground on which it can be seen.</summary>
    OnGround,

    /// <summary>As <see cref="OnGround"/>, within the circle that phones keep of an icon.</summary>
    InCircle,
}

/// <summary>The room for a logo, in pixels.</summary>
public sealed record PictureBox(int Width, int Height, PictureFit Fit)
{
    /// <summary>The argument of the decoder.</summary>
    public string Argument => $"{Width}x{Height}x{(int)Fit}";

    /// <summary>Reads an <see cref="Argument"/>; null for any other argument.</summary>
    public static PictureBox? Of(string argument) =>
        argument.Split('x') is [var width, var height, var fit]
            ? new(int.Parse(width), int.Parse(height), (PictureFit)int.Parse(fit))
            : null;
}
