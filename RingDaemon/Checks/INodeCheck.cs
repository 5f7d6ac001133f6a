using Connect.Node.Ring;

namespace Connect.RingDaemon.Checks;

/// <summary>A regular check of this node, for example of its certificates.</summary>
public interface INodeCheck
{
    /// <summary>The time between two runs.</summary>
    TimeSpan Every { get; }

    /// <summary>Findings that the check keeps itself, and that count instead of the result of its last run; null for most checks.</summary>
    CheckResult? Findings => null;

    /// <summary>Runs the check. <see cref="NodeChecks"/> logs every exception, and the check has no findings until its next run.</summary>
    /// <param name="cancel">Ends the run after <see cref="NodeChecks.Deadline"/>.</param>
    Task<CheckResult> RunAsync(CancellationToken cancel);
}

/// <summary>The findings of a check.</summary>
/// <param name="Problems">They make the ring unhealthy.</param>
/// <param name="Warnings">An operator should know them. They do not change the exit code of <c>status</c>.</param>
public sealed record CheckResult(IReadOnlyList<RingProblem> Problems, IReadOnlyList<RingProblem> Warnings)
{
    /// <summary>Nothing was found.</summary>
    public static CheckResult Passed { get; } = new([], []);

    /// <summary>One problem.</summary>
    public static CheckResult Problem(RingProblem problem) => new([problem], []);

    /// <summary>One warning.</summary>
    public static CheckResult Warning(RingProblem warning) => new([], [warning]);
}
