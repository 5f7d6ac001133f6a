using Connect.LoadTests.Ring;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>An answered write. Times are in seconds after the first write began.</summary>
/// <param name="Id">Of the row or post; null if it was not accepted.</param>
public readonly record struct ClientWrite(double Began, double Ended, Guid? Id);

/// <summary>What rows.lua and posts.lua print.</summary>
/// <param name="Unanswered">Writes whose connection failed.</param>
/// <param name="ProcessorSeconds">Of all clients.</param>
public sealed record ClientLog(IReadOnlyList<ClientWrite> Writes, int Unanswered, double ProcessorSeconds)
{
    private const int ShownLines = 5;

    public IEnumerable<Guid> Accepted => Writes.Select(w => w.Id).OfType<Guid>();

    public int NotAccepted => Unanswered + Writes.Count(w => w.Id is null);

    /// <summary>Until the last answer.</summary>
    public double Seconds => Writes.Max(w => w.Ended);

    /// <summary>Reads the lines <c>write BEGAN ENDED ID</c> (in µs; <c>-</c> for no id) and <c>done SECONDS UNANSWERED</c>.</summary>
    /// <exception cref="MeasurementException">The program did not finish, or no write was accepted.</exception>
    public static ClientLog Parse(string program, string output)
    {
        var lines = output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')).ToList();
        var (writes, others) = (lines.FindAll(w => w is ["write", _, _, _]), lines.FindAll(w => w is not ["write", ..]));
        if (others.Find(w => w is ["done", _, _]) is not { } done || writes.TrueForAll(w => w[3] == "-"))
            throw new MeasurementException(
                $"{program} did not finish, or none of its writes was accepted:\n"
                    + string.Join('\n', others.TakeLast(ShownLines).Select(w => string.Join(' ', w)))
            );
        var first = writes.Min(w => long.Parse(w[1]));
        double At(string microseconds) => (long.Parse(microseconds) - first) / 1e6;
        return new(
            [.. writes.Select(w => new ClientWrite(At(w[1]), At(w[2]), w[3] == "-" ? null : Guid.Parse(w[3])))],
            int.Parse(done[2]),
            double.Parse(done[1])
        );
    }
}
