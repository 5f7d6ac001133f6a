using NetVips;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>Pictures as phones save them. The photos are red on the left and blue on the right.</summary>
internal static class Photos
{
    /// <summary>128 x 64 pixels from heif-enc. Its metadata was then given several references, as in photos of iOS 18.</summary>
    public static byte[] Heic =>
        Convert.FromBase64String(
            """
            AAAAGGZ0eXBoZWljAAAAAG1pZjFoZWljAAABhG1ldGEAAAAAAAAAIWhkbHIAAAAAAAAAAHBpY3QAAAAAAAAAAAAAAAAAAAAADnBpdG0AAAAAAAEAAAA0aWxv
            YwAAAABEQAACAAEAAAAAAaQAAQAAAAAAAAA1AAIAAAAAAdkAAQAAAAAAAAAsAAAAOGlpbmYAAAAAAAIAAAAVaW5mZQIAAAAAAQAAaHZjMQAAAAAVaW5mZQIA
            AAEAAgAARXhpZgAAAAC/aXBycAAAAKFpcGNvAAAAdWh2Y0MBA3AAAAAAAAAAAAAe8AD8/fj4AAAPAyAAAQAYQAEMAf//A3AAAAMAkAAAAwAAAwAeugJAIQAB
            AChCAQEDcAAAAwCQAAADAAADAB6gECBBZbqSSmubAgAAAwACAAADAAIQIgABAAdEAcFysCJAAAAAFGlzcGUAAAAAAAAAgAAAAEAAAAAQcGl4aQAAAAADCAgI
            AAAAFmlwbWEAAAAAAAAAAQABA4ECgwAAAB5pcmVmAAAAAAAAABJjZHNjAAIAAwABAAEAAQAAAGltZGF0AAAAMSgBr1j5DpJf//Od3/+VHpD7EXTGxQn7+OFs
            LD/eWmsTCh1Jbtf0Csk3bjPlKbIFaJwAAAAATU0AKgAAAAgAAQEQAAIAAAANAAAAGgAAAABTcHkgY2FtIDMwMDAAAA==
            """
        );

    public static Image Plain(int width, int height, params int[] color) =>
        Image.Black(width, height).NewFromImage(color).Copy(interpretation: Enums.Interpretation.Srgb);

    /// <summary>With its orientation, camera and place in the metadata.</summary>
    public static byte[] Jpeg(int width, int height, int orientation = 6) =>
        Plain(width / 2, height, 255, 0, 0)
            .Embed(0, 0, width, height, background: [0, 0, 255])
            .Mutate(photo =>
            {
                photo.Set(GValue.GIntType, "orientation", orientation);
                photo.Set(GValue.GStrType, "exif-ifd0-Model", "Spy cam 3000");
                photo.Set(GValue.GStrType, "exif-ifd3-GPSLatitude", "63/1 23/1 58/1");
            })
            .JpegsaveBuffer();

    /// <summary>Adds data after the picture, where motion photos have their video.</summary>
    public static byte[] Padded(byte[] picture, int bytes)
    {
        Array.Resize(ref picture, bytes);
        return picture;
    }
}
