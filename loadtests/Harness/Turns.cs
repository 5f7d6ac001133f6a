using Connect.LoadTests.Load;

namespace Connect.LoadTests.Harness;

/// <summary>Things that are compared are measured in turns, so that a drift of the machine's speed affects them alike.</summary>
public static class Turns
{
    /// <summary>Each side once in each round. Every other round is backwards, because a turn meets what the one before it has left to
    /// do.</summary>
    /// <param name="atLeast">Further rounds follow until this time has passed.</param>
    /// <returns>Rounds and indexes count from 0.</returns>
    public static IEnumerable<(int Round, int Index, T Side)> InTurns<T>(
        this IReadOnlyList<T> sides,
        int rounds,
        TimeSpan atLeast = default
    )
    {
        var end = Clock.After(Clock.Now, atLeast);
        for (var round = 0; round < rounds || Clock.Now < end; round++)
            foreach (var (index, side) in round % 2 == 0 ? sides.Index() : sides.Index().Reverse())
                yield return (round, index, side);
    }

    /// <summary>Warms up each side, and then measures them <see cref="InTurns"/>.</summary>
    /// <returns>The turns of each side.</returns>
    public static async Task<List<TTurn>[]> TakeTurnsAsync<T, TTurn>(
        this IReadOnlyList<T> sides,
        int rounds,
        Func<T, Task<TTurn>> turn,
        Func<T, Task>? warmUp = null
    )
    {
        foreach (var side in sides)
            await (warmUp?.Invoke(side) ?? Task.CompletedTask);
        var turns = sides.Select(_ => new List<TTurn>()).ToArray();
        foreach (var (_, index, side) in sides.InTurns(rounds))
            turns[index].Add(await turn(side));
        return turns;
    }

    /// <summary>By nearest rank, as in <see cref="Percentiles"/>; NaN if there are no turns.</summary>
    public static double Median<T>(this IEnumerable<T> turns, Func<T, double> value) => new Percentiles(turns.Select(value))[50];
}
