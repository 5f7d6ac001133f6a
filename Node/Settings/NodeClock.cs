namespace Connect.Node.Settings;

/// <summary>The time that the programs of a node use (docs/operate/clocks.md). It is the machine's clock until that jumps. Then the earlier
/// time goes on by the monotonic clock, until the daemon calls <see cref="Move"/>, or the board <see cref="Follow"/>.
/// Thread-safe.</summary>
public sealed class NodeClock : TimeProvider
{
    /// <summary>Smaller jumps are followed at once: time synchronization makes them, and they do no harm.</summary>
    public static readonly TimeSpan SmallestStep = TimeSpan.FromSeconds(1);

    /// <summary>The time in which an operator can notice that all clocks were set ahead by mistake.</summary>
    private static readonly TimeSpan Doubt = TimeSpan.FromDays(1);

    /// <summary>If reading both clocks takes longer, the thread was paused between them, and that would look like a jump.</summary>
    private static readonly TimeSpan LongestReading = TimeSpan.FromMilliseconds(50);

    private readonly TimeProvider _machine;
    private readonly TimeSpan _offset;
    private readonly long _began;
    private readonly Lock _gate = new();
    private volatile State _state;
    private volatile DateTimeOffset[] _others = [];

    /// <param name="machine">The machine's clocks and timers.</param>
    /// <param name="offset">Added to the machine's clock, for tests.</param>
    public NodeClock(TimeProvider machine, TimeSpan offset = default)
    {
        (_machine, _offset, _began) = (machine, offset, machine.GetTimestamp());
        var (elapsed, shown) = ReadBoth();
        _state = new(shown - elapsed, TimeSpan.Zero, TimeSpan.Zero);
    }

    /// <summary>What the machine's clock shows.</summary>
    public DateTimeOffset Machine => _machine.GetUtcNow() + _offset;

    /// <summary>How far the machine's clock is ahead of the node's time; zero while the node uses it.</summary>
    public TimeSpan Error => Read().Error;

    /// <summary>The node's time, without what it was moved ahead in the last day. Use it to delete by age: that cannot be undone.</summary>
    public DateTimeOffset Earliest => GetUtcNow() - GainOf(_state);

    /// <summary>Its timers are those of the operating system.</summary>
    public bool HasSystemTimers => _machine == System;

    public override long TimestampFrequency => _machine.TimestampFrequency;

    private TimeSpan Elapsed => _machine.GetElapsedTime(_began);

    /// <summary><see cref="Earliest"/>, or the time of another kind of clock.</summary>
    public static DateTimeOffset EarliestOf(TimeProvider time) => time is NodeClock clock ? clock.Earliest : time.GetUtcNow();

    public override DateTimeOffset GetUtcNow() => Read().Now;

    public override long GetTimestamp() => _machine.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _machine.CreateTimer(callback, state, dueTime, period);

    /// <summary>Moves the node's time. Call it also with zero, so that small jumps do not add up to a step.</summary>
    public void Move(TimeSpan by)
    {
        lock (_gate)
        {
            var before = _state;
            var (elapsed, machine) = ReadBoth();
            var jumps = machine - (before.Origin + elapsed);
            var origin = before.Origin + by + (jumps.Duration() < SmallestStep ? jumps : TimeSpan.Zero);
            var gain = GainOf(before);
            var since = gain < SmallestStep ? elapsed : before.GainedAt;
            _state = new(origin, gain + by > TimeSpan.Zero ? gain + by : TimeSpan.Zero, since);
        }
    }

    /// <summary>Takes the time of this node's daemon.</summary>
    /// <param name="reported">Null if it is not known. The machine's clock is used then.</param>
    /// <param name="asked">A timestamp of this clock from before the question.</param>
    /// <returns>How far the time was moved.</returns>
    public TimeSpan Follow(DateTimeOffset? reported, long asked)
    {
        var (now, error) = Read();
        var maxAge = GetElapsedTime(asked);
        // After a slow answer, the machine's clock can fit too, although it is wrong.
        var by = reported switch
        {
            { } time when Fits(now - time) => TimeSpan.Zero,
            { } time when !Fits(now + error - time) => time - now,
            _ => error,
        };
        Move(by);
        return by;

        bool Fits(TimeSpan age) => age > -SmallestStep / 2 && age < maxAge + (SmallestStep / 2);
    }

    /// <summary>Replaces the other times that members use, or may use soon.</summary>
    /// <param name="ahead">How far each is ahead of the node's time.</param>
    public void Expect(IEnumerable<TimeSpan> ahead)
    {
        var origin = _state.Origin;
        _others = [.. ahead.Select(by => origin + by)];
    }

    /// <summary>Whether a member can have this time: it is near the machine's clock, or near one of <see cref="Expect"/>.</summary>
    public bool IsExpected(long unixMilliseconds, TimeSpan tolerance)
    {
        var elapsed = Elapsed;
        return _others
            .Select(origin => origin + elapsed)
            .Append(Machine)
            .Any(time => Math.Abs((double)time.ToUnixTimeMilliseconds() - unixMilliseconds) <= tolerance.TotalMilliseconds);
    }

    private (DateTimeOffset Now, TimeSpan Error) Read()
    {
        var (elapsed, machine) = ReadBoth();
        var kept = _state.Origin + elapsed;
        return (machine - kept).Duration() < SmallestStep ? (machine, TimeSpan.Zero) : (kept, machine - kept);
    }

    private (TimeSpan Elapsed, DateTimeOffset Machine) ReadBoth()
    {
        while (true)
        {
            var (elapsed, machine) = (Elapsed, Machine);
            if (Elapsed - elapsed < LongestReading)
                return (elapsed, machine);
        }
    }

    private TimeSpan GainOf(State state) => Elapsed - state.GainedAt < Doubt ? state.Gain : TimeSpan.Zero;

    /// <param name="Origin">The node's time minus the monotonic clock.</param>
    /// <param name="Gain">How far the time was moved ahead since <paramref name="GainedAt"/> on the monotonic clock.</param>
    private sealed record State(DateTimeOffset Origin, TimeSpan Gain, TimeSpan GainedAt);
}
