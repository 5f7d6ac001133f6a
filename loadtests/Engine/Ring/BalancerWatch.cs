using Connect.LoadTests.Load;

namespace Connect.LoadTests.Ring;

/// <summary>Asks HAProxy every 5 ms whether a node gets traffic, and records when it stopped after the kill.</summary>
public sealed class BalancerWatch : IDisposable
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(5);

    private readonly BalancerSocket _socket;
    private readonly string _victim;
    private readonly PacedThread _thread;
    private long _outSince;
    private int _served;
    private long _killed = long.MaxValue;

    public BalancerWatch(BalancerSocket socket, string victim)
    {
        (_socket, _victim) = (socket, victim);
        _thread = new("balancer watch", Interval, Sample);
    }

    /// <summary>When HAProxy was first seen to send no traffic to the victim after the kill; 0 until then.</summary>
    public long OutSince => Volatile.Read(ref _outSince);

    /// <summary>Whether the victim got traffic at the last check before the kill. If not, <see cref="OutSince"/> proves nothing.</summary>
    public bool ServedBefore => Volatile.Read(ref _served) == 1;

    public void Start() => _thread.Start();

    /// <summary>Tells the watch when the kill begins.</summary>
    public void Killed(long at) => Volatile.Write(ref _killed, at);

    public void Dispose() => _thread.Dispose();

    private void Sample()
    {
        var asked = Clock.Now;
        if (OutSince != 0 || _socket.Serving()?.Contains(_victim) is not { } serves)
            return;
        if (Clock.Now < Volatile.Read(ref _killed))
            Volatile.Write(ref _served, serves ? 1 : 0);
        else if (!serves && asked >= Volatile.Read(ref _killed))
            Volatile.Write(ref _outSince, Clock.Now);
    }
}
