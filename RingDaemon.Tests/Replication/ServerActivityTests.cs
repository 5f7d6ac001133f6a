using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Logs;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Replication;

public sealed class ServerActivityTests
{
    private static readonly LogPlace From = new("binlog.000001", 100);
    private static readonly LogPart Heartbeats = new(new HashSet<LogChange>(), From with { Bytes = 200 }, true, true, true);

    private readonly FakeTimeProvider _time = new();
    private readonly ServerActivity _activity;

    public ServerActivityTests() => _activity = new(_time);

    [Fact]
    public void Anything_but_heartbeats_ends_the_quiet_and_wakes_the_checks_once()
    {
        Action[] events =
        [
            _activity.Note,
            () => _activity.Counted("other"),
            () => _activity.LogRead(From, Heartbeats with { Changes = new HashSet<LogChange> { new(1, "post", LogEffect.Inserted) } }),
            () => _activity.LogRead(From, Heartbeats with { Continues = false }),
            () => _activity.LogRead(From, Heartbeats with { HasAllFiles = false }),
            () => _activity.LogRead(From, Heartbeats with { Next = new("binlog.000002", 4) }),
        ];
        var woken = 0;
        _activity.Began += () => woken++;
        foreach (var happen in events)
        {
            Assert.True(IsQuietAfterFiveSeconds("same", Heartbeats));
            happen();
            happen();
            Assert.False(_activity.IsQuiet);
        }
        Assert.Equal(events.Length, woken);
    }

    [Fact]
    public void A_server_is_quiet_only_while_both_checks_prove_it()
    {
        Assert.False(_activity.IsQuiet);
        Assert.True(IsQuietAfterFiveSeconds("same", Heartbeats));
        Assert.False(IsQuietAfterFiveSeconds(null, Heartbeats));
        Assert.False(IsQuietAfterFiveSeconds("same", Heartbeats with { Next = From }));
    }

    private bool IsQuietAfterFiveSeconds(string? counters, LogPart part)
    {
        for (var i = 0; i < 10; i++)
        {
            _time.Advance(TimeSpan.FromSeconds(0.5));
            if (counters is not null)
                _activity.Counted(counters);
            _activity.LogRead(From, part);
        }
        return _activity.IsQuiet;
    }
}
