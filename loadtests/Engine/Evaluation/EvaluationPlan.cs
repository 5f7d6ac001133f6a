using Connect.LoadTests.Scenarios;

namespace Connect.LoadTests.Evaluation;

/// <summary>What an <see cref="EvaluationRun"/> measures, and for how long.</summary>
/// <param name="Figures">At least one.</param>
/// <param name="During">The length of all measured loads with HTTP together.</param>
/// <param name="WarmUp">The length of the warm-up for each node.</param>
public sealed record EvaluationPlan(IReadOnlyList<Figure> Figures, TimeSpan During, TimeSpan WarmUp, bool SendsSql)
{
    /// <summary>.NET needs about this much full load to optimize the code of one board.</summary>
    public static readonly TimeSpan UsualWarmUp = TimeSpan.FromSeconds(45);

    /// <summary>Gives each point of figure 14 twelve seconds, in which each of 500 users gets two pages from one throttled node.</summary>
    private static readonly TimeSpan UnitOfLength = TimeSpan.FromSeconds(8);

    /// <summary>The plan without options.</summary>
    public static EvaluationPlan Of(IReadOnlyList<Figure> figures) =>
        new(figures, UnitOfLength * Figure.LengthOf(figures), UsualWarmUp, SendsSql: true);

    /// <summary>The length of one load of a figure, on a ring of one size.</summary>
    public TimeSpan LengthOf(Figure figure) => During * figure.Length / Figure.LengthOf(Figures) / figure.Rings.Count;

    /// <summary>The loads of the warm-up. The boards share the machine, so it grows with their number.</summary>
    public IEnumerable<(BoardScenario People, TimeSpan Length)> WarmUpsOf(int nodes) =>
        WarmUp == TimeSpan.Zero ? [] : [(Figure.Guests, WarmUp * nodes / 3), (Figure.Members, WarmUp * nodes * 2 / 3)];
}
