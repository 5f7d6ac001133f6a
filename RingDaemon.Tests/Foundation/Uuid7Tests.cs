using Connect.Node.Database;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Foundation;

public sealed class Uuid7Tests
{
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));

    [Fact]
    public void Ids_increase_within_a_millisecond_and_when_the_clock_steps_back()
    {
        var ids = new Uuid7(_clock);
        var last = ids.Next();
        for (var i = 0; i < 30_000; i++)
        {
            if (i % 1000 == 0)
                _clock.AdjustTime(_clock.GetUtcNow().AddMilliseconds(i % 7000 == 0 ? -5000 : 1));
            var next = ids.Next();
            Assert.True(Uuid7.ToBytes(next).AsSpan().SequenceCompareTo(Uuid7.ToBytes(last)) > 0);
            last = next;
        }
    }

    [Fact]
    public void Each_id_has_random_bits_of_its_own()
    {
        var ids = new Uuid7(_clock);
        Assert.Distinct(Enumerable.Range(0, 1000).Select(_ => BitConverter.ToUInt64(Uuid7.ToBytes(ids.Next()), 8)));
    }

    [Fact]
    public void Ids_follow_a_clock_that_is_corrected()
    {
        var (ids, right) = (new Uuid7(_clock), _clock.GetUtcNow());
        _clock.AdjustTime(right.AddHours(1));
        Assert.Equal(right.AddHours(1), Uuid7.TimeOf(ids.Next()));
        _clock.AdjustTime(right);
        Assert.Equal(right, Uuid7.TimeOf(ids.Next()));
    }

    [Fact]
    public void Ids_that_follow_another_one_increase_from_its_next_millisecond()
    {
        var stored = Guid.CreateVersion7(_clock.GetUtcNow().AddYears(50));
        var next = Uuid7.Following(stored);
        List<Guid> ids = [.. Enumerable.Range(0, 10_000).Select(_ => next())];
        Assert.Equal(Uuid7.TimeOf(stored).AddMilliseconds(1), Uuid7.TimeOf(ids[0]));
        Assert.Equal(ids.Order(), ids);
    }

    [Fact]
    public void Copies_with_one_prefix_are_all_earlier_or_all_later_than_those_with_another()
    {
        var ids = new Uuid7(_clock);
        byte[] first = [0x81, 1],
            second = [0x81, 2];
        for (var i = 0; i < 100; i++)
        {
            var id = ids.Next();
            Assert.True(Uuid7.WithTimeOf(id, first).CompareTo(Uuid7.WithTimeOf(id, second)) < 0);
            Assert.Equal(Uuid7.TimeOf(id), Uuid7.TimeOf(Uuid7.WithTimeOf(id, first)));
        }
    }

    [Fact]
    public void Ids_increase_across_threads()
    {
        var ids = new Uuid7(TimeProvider.System);
        var made = new Guid[4][];
        Parallel.For(0, 4, t => made[t] = [.. Enumerable.Range(0, 5000).Select(_ => ids.Next())]);
        Assert.Equal(20_000, made.SelectMany(m => m).Distinct().Count());
        Assert.All(made, m => Assert.Equal(m.OrderBy(Convert), m));

        static string Convert(Guid id) => System.Convert.ToHexString(Uuid7.ToBytes(id));
    }

    [Fact]
    public void An_id_contains_its_version_and_time_and_survives_storage()
    {
        var id = new Uuid7(_clock).Next();
        Assert.Equal(7, id.Version);
        Assert.InRange(id.Variant, 8, 11);
        Assert.Equal(_clock.GetUtcNow(), Uuid7.TimeOf(id));
        Assert.Equal(id, Uuid7.FromBytes(Uuid7.ToBytes(id)));
    }

    [Fact]
    public void An_id_made_after_seeing_another_sorts_after_it_unless_that_ones_clock_is_far_ahead()
    {
        var ahead = new FakeTimeProvider(_clock.GetUtcNow() + TimeSpan.FromSeconds(30));
        var broken = new FakeTimeProvider(_clock.GetUtcNow() + TimeSpan.FromHours(1));
        var ids = new Uuid7(_clock);
        var seen = new Uuid7(ahead).Next();
        ids.Observe(seen);
        Assert.True(Uuid7.ToBytes(ids.Next()).AsSpan().SequenceCompareTo(Uuid7.ToBytes(seen)) > 0);
        ids.Observe(new Uuid7(broken).Next());
        Assert.True(Uuid7.TimeOf(ids.Next()) < ahead.GetUtcNow() + TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void An_id_made_after_seeing_one_of_the_same_millisecond_sorts_after_it()
    {
        var (mine, other) = (new Uuid7(_clock), new Uuid7(_clock));
        mine.Next();
        other.Next();
        var seen = Enumerable.Range(0, 10).Select(_ => other.Next()).Last();
        mine.Observe(seen);
        Assert.True(Uuid7.ToBytes(mine.Next()).AsSpan().SequenceCompareTo(Uuid7.ToBytes(seen)) > 0);
    }

    [Fact]
    public void Any_sixteen_bytes_have_a_valid_time_and_do_not_move_the_clock()
    {
        var ids = new Uuid7(_clock);
        foreach (
            var id in new[]
            {
                Guid.AllBitsSet,
                Guid.Empty,
                Uuid7.LowestAt(DateTimeOffset.MaxValue),
                new("deadbeefdeadbeefdeadbeefdeadbeef"),
            }
        )
        {
            Assert.InRange(Uuid7.TimeOf(id), DateTimeOffset.UnixEpoch, Uuid7.LatestTime);
            ids.Observe(id);
        }
        Assert.Equal(_clock.GetUtcNow(), Uuid7.TimeOf(ids.Next()));
    }
}
