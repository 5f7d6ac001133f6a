using NetVips;

namespace Connect.LoadTests.Operations.Import;

/// <summary>Writes JPEG files that take as long to decode as photos: areas of color, finer structure, and the grain of a sensor.</summary>
public static class GeneratedPhotos
{
    /// <summary>The number of different photos. An import converts the file of each post, also if another post has the same.</summary>
    public const int Count = 100;

    private const int Quality = 90,
        GrainSide = 256;

    /// <summary>Most forums have scaled photos down. One in ten is as a phone took it. About 0.8 MB on average.</summary>
    private static readonly int[] Widths = [800, 1280, 1600, 800, 1024, 2048, 4032, 1280, 1600, 1024];

    /// <summary>The name of the file that a post has.</summary>
    public static string NameOf(int post) => $"photo_{post % Count}";

    public static void Write(string folder)
    {
        Directory.CreateDirectory(folder);
        for (var number = 0; number < Count; number++)
        {
            var width = Widths[number % Widths.Length];
            var (height, seed) = (width * 3 / 4, 10 * number);
            using var red = Layer(width, height, 96, 50, 128, seed);
            using var green = Layer(width, height, 96, 50, 128, seed + 1);
            using var blue = Layer(width, height, 96, 50, 128, seed + 2);
            using var structure = Layer(width, height, 8, 12, 0, seed + 3);
            using var grain = Image.Gaussnoise(GrainSide, GrainSide, sigma: 4, mean: 0, seed: seed + 4).CopyMemory();
            var light = structure + grain.Embed(0, 0, width, height, extend: Enums.Extend.Repeat);
            using var photo = (red.Bandjoin(green, blue) + light).Cast(Enums.BandFormat.Uchar);
            photo.Copy(interpretation: Enums.Interpretation.Srgb).Jpegsave(Path.Combine(folder, NameOf(number)), q: Quality);
        }
    }

    /// <param name="cell">The size of its details in pixels.</param>
    private static Image Layer(int width, int height, int cell, double sigma, double mean, int seed) =>
        Image
            .Gaussnoise((width / cell) + 2, (height / cell) + 2, sigma: sigma, mean: mean, seed: seed)
            .CopyMemory()
            .Resize(cell, kernel: Enums.Kernel.Linear)
            .Crop(0, 0, width, height);
}
