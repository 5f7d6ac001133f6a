using Connect.LoadTests.Load;

namespace Connect.LoadTests.Harness;

/// <summary>Things that are compared are measured in interleaved trials, so that a drift of the machine's speed affects
/// them alike.</summary>
public static class Trials
{
    /// <summary>Each side once in each round. Every other round is backwards, because a trial meets what the one before it has left to
    /// do.</summary>
    /// <returns>Rounds and indexes count from 0.</returns>
    public static IEnumerable<(int Round, int Index, T Side)> Interleave<T>(this IReadOnlyList<T> sides, int rounds)
    {
        for (var round = 0; round < rounds; round++)
            foreach (var (index, side) in round % 2 == 0 ? sides.Index() : sides.Index().Reverse())
                yield return (round, index, side);
    }

    /// <summary>Warms up each side, and then measures them in the order of <see cref="Interleave"/>.</summary>
    /// <returns>The trials of each side.</returns>
    public static async Task<List<TTrial>[]> RunTrialsAsync<T, TTrial>(
        this IReadOnlyList<T> sides,
        int rounds,
        Func<T, Task<TTrial>> trial,
        Func<T, Task>? warmUp = null
    )
    {
        foreach (var side in sides)
            await (warmUp?.Invoke(side) ?? Task.CompletedTask);
        var trials = sides.Select(_ => new List<TTrial>()).ToArray();
        foreach (var (_, index, side) in sides.Interleave(rounds))
            trials[index].Add(await trial(side));
        return trials;
    }

    /// <summary>By nearest rank, as in <see cref="Percentiles"/>; NaN if there are no trials.</summary>
    public static double Median<T>(this IEnumerable<T> trials, Func<T, double> value) => new Percentiles(trials.Select(value))[50];
}
