using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;

namespace Connect.BoardWeb.Web;

/// <summary>
/// Counts how long the requests of each address run. While others use the node, these requests run one at a time, and with pauses if the
/// address needs more than its budget (docs/adr/0049). Thread-safe.
/// </summary>
/// <param name="burst">The time that an address can use at once. 2 s if null: several hundred usual pages.</param>
public sealed class WorkBudget(TimeProvider time, TimeSpan? burst = null)
{
    /// <summary>In the long run, the requests of an address can run for one second in this many seconds.</summary>
    public const int OneSecondIn = 8;

    /// <summary>The longest pause after a request. 3 s, less than the next request waits for its turn.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan DefaultBurst = TimeSpan.FromSeconds(2);

    /// <summary>The maximum number of addresses with a pause.</summary>
    private const int MaxPauses = 10_000;

    private readonly LeakyBuckets<string> _seconds = new((burst ?? DefaultBurst).TotalSeconds, (burst ?? DefaultBurst) * OneSecondIn, time);
    private readonly Cache<string, (TimeSpan Length, long Since)> _pauses = new(MaxPauses);

    /// <summary>The latest requests of two different addresses that were within their budgets.</summary>
    private volatile Request? _latest,
        _latestOfAnother;

    /// <summary>How long a request of another address shows that others use the node. 10 s.</summary>
    public TimeSpan OthersCountFor { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Notes a request. True if it must run alone among those of its address, and after <see cref="PauseOf"/>.</summary>
    public bool MustRunAlone(string address)
    {
        var latest = _latest;
        var other = latest?.Address == address ? _latestOfAnother : latest;
        if (!IsExceeded(address))
            (_latestOfAnother, _latest) = (other, new(address, time.GetTimestamp()));
        return other is not null && other.Address != address && time.GetElapsedTime(other.At) < OthersCountFor;
    }

    /// <summary>The rest of the pause after the last request of an address that exceeds its budget; zero if it is over.</summary>
    public TimeSpan PauseOf(string address) =>
        _pauses.TryGet(address, out var pause) && pause.Length - time.GetElapsedTime(pause.Since) is { Ticks: > 0 } rest
            ? rest
            : TimeSpan.Zero;

    /// <summary>Counts the time until the result is disposed.</summary>
    public IDisposable Measure(string address) => new Work(this, new(address, time.GetTimestamp()));

    /// <summary>Counts work that is done for an address.</summary>
    public void Add(string address, TimeSpan work)
    {
        _seconds.Add(address, work.TotalSeconds);
        if (IsExceeded(address))
            _pauses.Put(address, (new[] { MaxPause, PauseOf(address) + (work * (OneSecondIn - 1)) }.Min(), time.GetTimestamp()));
    }

    /// <summary>True while an address has used more than its budget.</summary>
    public bool IsExceeded(string address) => _seconds.WaitFor(address, 0) is not null;

    private void End(Request request) => Add(request.Address, time.GetElapsedTime(request.At));

    /// <param name="At">Its start, as a timestamp.</param>
    private sealed record Request(string Address, long At);

    private sealed class Work(WorkBudget budget, Request request) : IDisposable
    {
        public void Dispose() => budget.End(request);
    }
}
