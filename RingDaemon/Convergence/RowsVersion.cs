using Connect.Node.Ring;

namespace Connect.RingDaemon.Convergence;

/// <summary>Keeps <see cref="NodeReport.RowsVersion"/>, which makes the board drop what it remembers. Thread-safe.</summary>
/// <param name="saved">What <paramref name="save"/> got last.</param>
/// <param name="save">Stores the version for the next daemon.</param>
public sealed class RowsVersion(string saved, Action<string> save)
{
    private readonly Lock _gate = new();
    private int _changing;

    public string Current { get; private set; } = saved;

    /// <summary>Must be called after rows have changed.</summary>
    public void Raise() => Next(0);

    /// <summary>Runs a change of rows. The version is new afterwards, also if the daemon is killed in between.</summary>
    public void During(Action change)
    {
        Next(+1);
        try
        {
            change();
        }
        finally
        {
            Next(-1);
        }
    }

    private void Next(int changes)
    {
        lock (_gate)
        {
            _changing += changes;
            if (changes <= 0)
                Current = $"{Guid.NewGuid():N}";
            save(_changing > 0 ? $"{Guid.NewGuid():N}" : Current);
        }
    }
}
