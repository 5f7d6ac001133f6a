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

    /// <summary>On a slow node, the budget grows so that it still holds this many usual pages. That is twice what a very fast reader
    /// opens.</summary>
    private const int PagesPerSecond = 3;

    /// <summary>It grows by at most this factor, to half of the time, because attackers can make the pages of everybody slow.</summary>
    private const int MaxSlowness = 4;

    /// <summary>An ordinary request, like a search, takes up to this many times as long as a usual one.</summary>
    private const int OrdinarySpread = 4;

    /// <summary>The longest pause after a request. 3 s, less than the next request waits for its turn.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan DefaultBurst = TimeSpan.FromSeconds(2);

    /// <summary>The maximum number of addresses with a pause.</summary>
    private const int MaxPauses = 10_000;

    private readonly LeakyBuckets<string> _seconds = new((burst ?? DefaultBurst).TotalSeconds, (burst ?? DefaultBurst) * OneSecondIn, time);
    private readonly Cache<string, (TimeSpan Length, long Since)> _pauses = new(MaxPauses);
    private readonly RecentReaders _readers = new(time);

    /// <summary>How long a request of another address shows that others use the node. 10 s.</summary>
    public TimeSpan OthersCountFor { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Notes a request. True if it must run alone among those of its address, and after <see cref="PauseOf"/>.</summary>
    public bool MustRunAlone(string address)
    {
        if (!IsExceeded(address))
            _readers.Arrive(address, OthersCountFor);
        return _readers.HasOthers(address, OthersCountFor);
    }

    /// <summary>The rest of the pause after the last request of an address that exceeds its budget; zero if it is over.</summary>
    public TimeSpan PauseOf(string address) =>
        _pauses.TryGet(address, out var pause) && pause.Length - time.GetElapsedTime(pause.Since) is { Ticks: > 0 } rest
            ? rest
            : TimeSpan.Zero;

    /// <summary>Counts the time until the result is disposed.</summary>
    /// <param name="isMemberInCrowd">Most of the time is then the work of the crowd.</param>
    public IDisposable Measure(string address, bool isMemberInCrowd = false)
    {
        _readers.Begin(address);
        return new Work(this, address, time.GetTimestamp(), isMemberInCrowd);
    }

    /// <summary>Counts work that is done for an address.</summary>
    public void Add(string address, TimeSpan work)
    {
        _seconds.Add(address, work.TotalSeconds);
        if (IsExceeded(address))
            _pauses.Put(address, (new[] { MaxPause, PauseOf(address) + (work * (OneSecondIn - 1)) }.Min(), time.GetTimestamp()));
    }

    /// <summary>True while an address has used more than its budget.</summary>
    public bool IsExceeded(string address) => _seconds.WaitFor(address, 0) is not null;

    /// <summary>The part of a request's duration that counts. The time that everybody needs for slow or busy processors is not the work of
    /// this address. What the request took beyond an ordinary one is.</summary>
    /// <param name="usual">How long the requests of other addresses take now.</param>
    private static TimeSpan WorkOf(TimeSpan duration, TimeSpan usual)
    {
        var slowness = Math.Clamp(usual.TotalSeconds * PagesPerSecond * OneSecondIn, 1, MaxSlowness);
        var ordinary = TimeSpan.FromTicks(Math.Min(duration.Ticks, usual.Ticks * OrdinarySpread));
        return duration - ordinary + (ordinary / slowness);
    }

    private void End(string address, long began, bool isMemberInCrowd)
    {
        var duration = time.GetElapsedTime(began);
        _readers.End(address, duration);
        Add(address, isMemberInCrowd ? duration / MaxSlowness : WorkOf(duration, _readers.UsualDuration(address, OthersCountFor)));
    }

    private sealed class Work(WorkBudget budget, string address, long began, bool isMemberInCrowd) : IDisposable
    {
        public void Dispose() => budget.End(address, began, isMemberInCrowd);
    }
}
