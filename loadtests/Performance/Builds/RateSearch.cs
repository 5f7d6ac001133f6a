namespace Connect.LoadTests.Performance.Builds;

/// <summary>Finds the highest rate that holds.</summary>
public static class RateSearch
{
    /// <summary>Visits per second. Below it, a turn would take too long.</summary>
    public const int MinRate = 5;

    /// <summary>Up after a turn that holds, and down after one that does not. The step gets smaller at each change of direction, and
    /// larger again after three equal turns. So it can leave a rate that has held or failed by chance.</summary>
    public static double NextRate(double first, IReadOnlyList<bool> held)
    {
        var (rate, step) = (first, 2.0);
        foreach (var (i, holds) in held.Index())
        {
            if (i > 0 && holds != held[i - 1])
                step = Math.Sqrt(step);
            else if (i > 1 && holds == held[i - 2])
                step = Math.Min(2, step * step);
            rate *= holds ? step : 1 / step;
        }
        return rate;
    }

    /// <summary>True if the board was overloaded at its highest rate that has held, or at up to a fifth more.</summary>
    public static bool HasLimit(List<LoadTrial> turns) =>
        Best(turns) is { } best && turns.Exists(turn => turn.IsOverloaded && turn.Rate / best.Rate is > 0.99 and <= 1.2);

    public static LoadTrial? Best(List<LoadTrial> turns) => turns.Where(turn => turn.Holds).MaxBy(turn => turn.Rate);

    public static string NoLimit(string build) => $"{build} has held no rate, or was not overloaded just above its highest one";
}
