using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Performance.Builds;

/// <summary>The programs of this checkout, or those of a commit.</summary>
/// <param name="Name">For reports.</param>
/// <param name="Folder">Has the board.</param>
/// <param name="Environment">With it, <see cref="ConnectCommand"/> runs these programs.</param>
internal sealed record Build(string Name, string Folder, Dictionary<string, string> Environment)
{
    public static Build Checkout { get; } = new("this checkout", Path.Combine(Provenance.Repository, "artifacts/bin/BoardWeb/release"), []);

    /// <summary>Builds with the same key can open each other's data.</summary>
    public string Key =>
        Folder == Checkout.Folder
            ? $"step{Directory.GetFiles(Path.Combine(Provenance.Repository, "Node/Database/Schema")).Length}"
            : Path.GetFileName(Folder);

    /// <summary>A page of an earlier release counts as read when the board sends it.</summary>
    public bool PagesReportReading => Folder == Checkout.Folder || File.Exists(Path.Combine(Folder, "wwwroot/js/scrolling.js"));

    /// <summary>It is built at the first call.</summary>
    /// <exception cref="MeasurementException">It cannot be built.</exception>
    public static Build Of(string commit) =>
        Provenance.Line(Path.Combine(Provenance.Repository, "scripts/get-release"), commit) is { Length: > 0 } folder
            ? In(folder)
            : throw new MeasurementException($"The release could not be built. 'scripts/get-release {commit}' says why.");

    /// <summary>This checkout, with a board that uses so many percent more processor time.</summary>
    public static Build Planted(int percent) =>
        Checkout with
        {
            Name = $"this checkout with {percent} % planted",
            Environment = StartupHook.Planting(percent),
        };

    /// <summary>The launcher sets the second variable for this checkout.</summary>
    private static Build In(string folder) =>
        new(Path.GetFileName(folder), folder, new() { ["CONNECT_PROGRAM"] = Path.Combine(folder, "Cli"), ["DOTNET_TieredPGO"] = "0" });
}
