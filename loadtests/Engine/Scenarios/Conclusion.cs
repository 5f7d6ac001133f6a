using Connect.LoadTests.Results;

namespace Connect.LoadTests.Scenarios;

/// <summary>What a result says as a whole. One that is not valid meets no target.</summary>
/// <param name="Verdicts">The targets.</param>
/// <param name="Void">Reasons why the result is not valid; empty if it is.</param>
public sealed record Conclusion(IReadOnlyList<Verdict> Verdicts, IReadOnlyList<string> Void)
{
    public bool Passed => Void.Count == 0 && Verdicts.All(v => v.Passed);

    /// <summary>At least one sentence.</summary>
    public IReadOnlyList<string> Lines =>
        Passed
            ? ["All targets were met."]
            :
            [
                .. Void.Select(reason => $"The result is not valid: {reason}."),
                .. Verdicts.All(v => v.Passed) ? Array.Empty<string>() : ["A target was missed."],
            ];
}
