using Connect.BoardWeb.Metrics;
using Connect.Node.Ring;
using Prometheus;

namespace Connect.BoardWeb.Web.Overload;

/// <summary>Counts who waits and who is turned away, for the metrics and for <c>status</c>. Thread-safe.</summary>
public sealed class OverloadMeter(BoardMetrics metrics, TimeProvider time)
{
    /// <summary>In the order of <see cref="Rank"/>.</summary>
    private static readonly string[] Labels = ["member", "signing_in", "guest", "crawler"];

    private readonly Counter.Child[] _turnedAway = Array.ConvertAll(Labels, who => metrics.TurnedAway.WithLabels(who));
    private readonly Histogram.Child[] _waits = Array.ConvertAll(Labels, who => metrics.AdmissionWait.WithLabels(who));
    private readonly Second?[] _seconds = new Second?[OverloadReport.Seconds];
    private readonly Lock _gate = new();

    /// <summary>Null if nobody was turned away lately, and no member has waited long.</summary>
    public OverloadReport? Report
    {
        get
        {
            lock (_gate)
            {
                var recent = _seconds.OfType<Second>().Where(s => Now - s.Number < _seconds.Length).DefaultIfEmpty(new(Now)).ToList();
                var report = new OverloadReport
                {
                    Members = recent.Sum(s => s.TurnedAway[(int)Rank.Member] + s.TurnedAway[(int)Rank.SigningIn]),
                    Guests = recent.Sum(s => s.TurnedAway[(int)Rank.Guest]),
                    Crawlers = recent.Sum(s => s.TurnedAway[(int)Rank.Crawler]),
                    AtBalancer = recent.Sum(s => s.AtBalancer),
                    Served = recent.Sum(s => s.Served),
                    MemberWaitSeconds = recent.Max(s => s.MemberWait),
                };
                return report.HurtsMembers || report.Others > 0 ? report : null;
            }
        }
    }

    private long Now => time.GetTimestamp() / time.TimestampFrequency;

    public void TurnedAway(Rank rank)
    {
        _turnedAway[(int)rank].Inc();
        lock (_gate)
            Current().TurnedAway[(int)rank]++;
    }

    public void TurnedAwayAtBalancer(int requests)
    {
        metrics.TurnedAwayAtBalancer.Inc(requests);
        lock (_gate)
            Current().AtBalancer += requests;
    }

    public void Admitted(Rank rank)
    {
        if (rank >= Rank.Guest)
            lock (_gate)
                Current().Served++;
    }

    public void Waited(Rank rank, TimeSpan wait)
    {
        _waits[(int)rank].Observe(wait.TotalSeconds);
        if (rank != Rank.Member)
            return;
        lock (_gate)
        {
            var second = Current();
            second.MemberWait = Math.Max(second.MemberWait, wait.TotalSeconds);
        }
    }

    private Second Current()
    {
        var now = Now;
        ref var second = ref _seconds[now % _seconds.Length];
        if (second?.Number != now)
            second = new(now);
        return second;
    }

    private sealed class Second(long number)
    {
        public long Number => number;

        public long[] TurnedAway { get; } = new long[Labels.Length];

        public long AtBalancer { get; set; }

        public long Served { get; set; }

        public double MemberWait { get; set; }
    }
}
