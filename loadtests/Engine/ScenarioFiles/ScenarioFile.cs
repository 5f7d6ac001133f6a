using Connect.LoadTests.Load;
using Connect.LoadTests.ScenarioFiles.Steps;
using Connect.LoadTests.ScenarioFiles.Syntax;

namespace Connect.LoadTests.ScenarioFiles;

/// <summary>A scenario that a user has written (docs/operate/load-scenarios.md). It has been checked, and its data is in memory.</summary>
public sealed class ScenarioFile
{
    private static readonly string[] Keys =
    [
        "name",
        "description",
        "variables",
        "data",
        "headers",
        "people",
        "setup",
        "each-person",
        "steps",
        "warm-up",
        "load",
        "thresholds",
    ];

    private readonly Names _names = new();
    private readonly ThresholdReader _thresholds = new();

    private ScenarioFile(FileNode root)
    {
        if (root.Pairs is null)
            throw root.Mistake("A scenario begins with keys, like 'steps:'.");
        var file = new Section(root, Keys);
        Name = file["name"]?.Label() ?? TextFile.OneLine(Path.GetFileNameWithoutExtension(root.File));
        Description = file["description"]?.Label() ?? TextFile.OneLine($"The scenario in {Path.GetFileName(root.File)}.");
        foreach (var pair in file["data"]?.Map() ?? [])
            _names.Data.Add(Names.Of(pair), new(pair));
        foreach (var pair in file["variables"]?.Map() ?? [])
            _names.Variables.Add(Names.Of(pair), new(pair, _names));
        People = file["people"]?.WholeNumber(1, LoadReader.MaxCopies);
        Setup = file["setup"] is { } setup ? new StepReader(_names, file["headers"], null).Read(setup) : null;
        EachPerson = file["each-person"] is { } each ? new StepReader(_names, file["headers"], null).Read(each) : null;
        var steps = new StepReader(_names, file["headers"], _thresholds);
        Steps = steps.Read(file.Required("steps"));
        Requests =
            steps.Requests.Count > 0 ? [.. steps.Requests.Distinct()] : throw file.Required("steps").Mistake("No step is a request.");
        WarmUp = file["warm-up"]?.Duration() ?? TimeSpan.Zero;
        Load = file["load"] is { } load ? LoadReader.Read(load) : [LoadSimulation.KeepConstant(1, TimeSpan.FromMinutes(1))];
        if (file["thresholds"] is { } thresholds)
            _thresholds.Read(thresholds);
        foreach (var feed in _names.Data.Values)
            feed.Load();
    }

    public string Name { get; }

    public string Description { get; }

    /// <summary>The names of the measured requests, in the order of the file.</summary>
    public IReadOnlyList<string> Requests { get; }

    public TimeSpan WarmUp { get; }

    /// <summary>Without the warm-up.</summary>
    public IReadOnlyList<LoadSimulation> Load { get; }

    public TimeSpan Length => Load.Aggregate(TimeSpan.Zero, (sum, part) => sum + part.During);

    /// <summary>Null if the file does not say how many people there are.</summary>
    internal int? People { get; }

    internal GroupStep? Setup { get; }

    internal GroupStep? EachPerson { get; }

    internal GroupStep Steps { get; }

    /// <exception cref="ScenarioFileException">The first mistake in the file or in its data.</exception>
    public static ScenarioFile Read(string path) => new(YamlTree.Read(path));

    /// <summary>The load of the file with another length. All parts keep their shares of it.</summary>
    public IReadOnlyList<LoadSimulation> LoadOf(TimeSpan length) =>
        [.. Load.Select(part => part with { During = part.During * (length / Length) })];

    /// <summary>A load with its warm-up, which is the beginning of its first part with requests.</summary>
    public static IReadOnlyList<LoadSimulation> WithWarmUp(IReadOnlyList<LoadSimulation> load, TimeSpan warmUp) =>
        warmUp > TimeSpan.Zero ? [load.FirstOrDefault(LoadReader.Sends, load[0]).Beginning(warmUp), .. load] : load;

    /// <inheritdoc cref="ThresholdReader.All"/>
    public IEnumerable<Threshold> Thresholds(params Outcome[] limitedElsewhere) => _thresholds.All(limitedElsewhere);

    /// <exception cref="ScenarioFileException">The file uses the token, and there is none.</exception>
    public void RequireToken(string? token)
    {
        if (token is null && _names.TokenUse is { } use)
            throw use.Mistake("${token} has no value. Name a file with the token: --token-file FILE.");
    }
}
