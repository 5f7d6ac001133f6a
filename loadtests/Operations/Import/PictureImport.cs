using System.Globalization;
using System.Text.RegularExpressions;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.Node.Settings;

namespace Connect.LoadTests.Operations.Import;

/// <summary>The import of one forum with pictures by an earlier release and by this checkout. Times are in seconds.</summary>
/// <param name="ConvertedAgain">The number of pictures that the repeated run of this checkout gave to a decoder.</param>
public sealed record PictureImportNumbers(int Pictures, double ReleaseSeconds, double Seconds, double RepeatedSeconds, int ConvertedAgain)
{
    public double Ratio => ReleaseSeconds / Seconds;

    public IReadOnlyList<Verdict> Verdicts() =>
        [
            new($"times faster than {PictureImport.Release}", 2, Ratio) { AtLeast = true },
            new("pictures that a repeated run converts", 0, ConvertedAgain),
        ];

    public string Body() =>
        $"""
            | {Pictures:N0} pictures | |
            | --- | --- |
            | import by {PictureImport.Release}, s | {ReleaseSeconds:0.0} |
            | import by this checkout, s | {Seconds:0.0} |
            | times faster | {Ratio:0.00} |
            | repeated run, s | {RepeatedSeconds:0.0} |
            | pictures that it converts | {ConvertedAgain:N0} |

            Each release imports into a new ring of its own, with one node and MariaDB. The forum is an invented phpBB with one JPEG in
            each post, {GeneratedPhotos.Count} different ones of 0.5 to 12 megapixels. The time is that of the command.

            """;
}

/// <summary>Imports the same forum with pictures by an earlier release and by this checkout, one after the other.</summary>
public static partial class PictureImport
{
    /// <summary>The last release that started a process for each picture.</summary>
    public const string Release = "f47e6262";

    private static readonly TimeSpan Timeout = TimeSpan.FromHours(3);

    /// <exception cref="MeasurementException">An import failed, or left pictures out.</exception>
    public static async Task<PictureImportNumbers> RunAsync(int pictures, int port, CancellationToken cancel)
    {
        var programs = Provenance.Line(Path.Combine(Provenance.Repository, "scripts/get-release"), Release);
        if (programs.Length == 0)
            throw new MeasurementException($"The release could not be built. 'scripts/get-release {Release}' says why.");
        var forum = Directory.CreateTempSubdirectory("connect-measure-").FullName;
        try
        {
            GeneratedPhotos.Write(Path.Combine(forum, "files"));
            new GeneratedForum(pictures) { HasPictures = true }.Write(Path.Combine(forum, "forum.sql.gz"));
            // The launcher sets the second variable for this checkout.
            var old = new Dictionary<string, string> { ["CONNECT_PROGRAM"] = Path.Combine(programs, "Cli"), ["DOTNET_TieredPGO"] = "0" };
            var before = await ImportAsync(old, times: 1);
            var now = await ImportAsync([], times: 2);
            if (ConvertedIn(now[0].Output) != pictures)
                throw new MeasurementException($"The first run does not count {pictures:N0} conversions:\n{now[0].Output}");
            return new(pictures, before[0].Seconds, now[0].Seconds, now[1].Seconds, ConvertedIn(now[1].Output));
        }
        finally
        {
            Directory.Delete(forum, recursive: true);
        }

        async Task<List<(double Seconds, string Output)>> ImportAsync(Dictionary<string, string> environment, int times)
        {
            await using var temporary = new TemporaryRing { Environment = environment };
            var (ring, runs) = (await temporary.StartAsync(Engine.MariaDB, 1, port, cancel), new List<(double Seconds, string Output)>());
            string[] import = ["import", Path.Combine(forum, "forum.sql.gz"), "--files", forum, "--json", "--data", ring.Folder];
            while (runs.Count < times)
            {
                var (took, output) = await ConnectCommand.ReadAsync(Timeout, import, environment, cancel: cancel);
                runs.Add((took / 1000, output));
            }
            var files = await ring.Nodes[0].CountAsync("file WHERE node = 0", cancel);
            return files == pictures ? runs : throw new MeasurementException($"The board has {files:N0} files:\n{runs[0].Output}");
        }
    }

    private static int ConvertedIn(string output) =>
        Converted().Match(output) is { Success: true } found
            ? int.Parse(found.Groups[1].ValueSpan, CultureInfo.InvariantCulture)
            : throw new MeasurementException($"The report does not count conversions:\n{output}");

    [GeneratedRegex("\"convertedPictures\": *([0-9]+)")]
    private static partial Regex Converted();
}
