using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.Cli.Output;

/// <summary>Formats problems and warnings: what is wrong, the reason, and the command that fixes it.</summary>
internal static class ProblemText
{
    public static void Write(TextWriter output, Terminal terminal, IEnumerable<RingProblem> problems, IEnumerable<RingProblem> warnings)
    {
        foreach (var problem in problems)
            Write(output, terminal.Bad("Problem"), problem);
        foreach (var warning in warnings)
            Write(output, terminal.Warn("Warning"), warning);
    }

    private static void Write(TextWriter output, string kind, RingProblem problem)
    {
        WrappedText.Write(output, $"{kind}: {(problem.Node.Length > 0 ? problem.Node + ": " : "")}{problem.Problem}");
        if (problem.Reason.Length > 0)
            WrappedText.Write(output, $"  Reason: {problem.Reason}");
        // In one line, so that it can be copied.
        if (problem.Fix.Length > 0)
            output.WriteLine($"  Fix: {problem.Fix}");
        if (problem.Runbook is { } page)
            output.WriteLine($"  Help: {Installation.PathOf(page)}");
    }
}
