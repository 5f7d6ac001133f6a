using System.CommandLine;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

/// <summary>A measuring command. <see cref="Runner"/> does what all of them have in common.</summary>
/// <param name="Name">The verb.</param>
/// <param name="Options">Without those of the site, and without <c>--results</c>.</param>
/// <param name="MeasureAsync">Returns null if there is nothing more to store.</param>
internal sealed record Measurement(
    string Name,
    string Description,
    Site Site,
    Option[] Options,
    Func<Run, CancellationToken, Task<Findings?>> MeasureAsync
)
{
    /// <summary>Says why the options do not fit together, or returns null. It is asked before anything starts.</summary>
    public Func<Run, string?>? WrongUsage { get; init; }

    /// <summary>The option for the folder of the results.</summary>
    public Option<string> Folder { get; init; } = Cli.Options.ResultFolder();

    public static implicit operator Command(Measurement measurement) => Runner.CommandOf(measurement);
}

/// <summary>What a measurement has found.</summary>
/// <param name="Numbers">Stored as JSON.</param>
/// <param name="Body">The report below the verdicts.</param>
/// <param name="Void">Why the result is not valid. The reasons of <see cref="Run.Series"/> are added.</param>
internal sealed record Findings(
    string Title,
    object Numbers,
    string Body,
    IEnumerable<Verdict>? Verdicts = null,
    IEnumerable<string>? Void = null
)
{
    /// <summary>The name of the files; by default <see cref="Run.Name"/>.</summary>
    public string? Name { get; init; }

    /// <summary>A further file, like <c>(".svg", chart)</c>. Without a text, the file of an earlier run is deleted.</summary>
    public (string Extension, string? Text)? Attachment { get; init; }
}
