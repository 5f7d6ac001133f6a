using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Connect.Node.Database;

/// <summary>Creates ids without coordination: 48 bits of Unix milliseconds, a 12-bit counter and 62 random bits (RFC 9562, version 7,
/// method 1). The time part is a hybrid logical clock: it stays ahead of the ids that it has created or <see cref="Observe">seen</see>, by
/// up to <see cref="MaxDrift"/>. So ids increase, unless the wall clock is set back further. Then they follow it.</summary>
public sealed class Uuid7(TimeProvider time)
{
    /// <summary>Random bytes for 64 ids. A call of the generator costs much more than its bytes.</summary>
    private const int RandomBytes = 512;

    [ThreadStatic]
    private static Memory<byte> _unusedRandom;

    private readonly Lock _gate = new();
    private long _lastMilliseconds;
    private int _counter;

    /// <summary>The maximum time by which a seen id can move this clock ahead. Ids further ahead come from a wrong clock. One
    /// minute.</summary>
    public static readonly TimeSpan MaxDrift = TimeSpan.FromMinutes(1);

    /// <summary>The latest time that <see cref="TimeOf"/> returns. Stored ids can contain any 16 bytes, and callers may add time to the
    /// result.</summary>
    public static readonly DateTimeOffset LatestTime = new(9000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The clock was set back if ids are further ahead of it. The counter can add a little to <see cref="MaxDrift"/>.</summary>
    private static readonly long MaxLeadMilliseconds = (long)MaxDrift.TotalMilliseconds + 5000;

    public Guid Next()
    {
        lock (_gate)
        {
            var now = time.GetUtcNow().ToUnixTimeMilliseconds();
            if (now > _lastMilliseconds || _lastMilliseconds - now > MaxLeadMilliseconds)
            {
                _lastMilliseconds = now;
                _counter = 0;
            }
            else if (++_counter > 0xFFF)
            {
                _lastMilliseconds++;
                _counter = 0;
            }
            return Make(_lastMilliseconds, _counter);
        }
    }

    /// <summary>Later ids of this generator sort after this one, unless it is more than <see cref="MaxDrift"/> ahead.</summary>
    public void Observe(Guid id)
    {
        var seen = TimeOf(id).ToUnixTimeMilliseconds();
        lock (_gate)
        {
            // With this counter, the next id uses the next millisecond and sorts after every id of this one.
            if (seen >= _lastMilliseconds && seen < time.GetUtcNow().ToUnixTimeMilliseconds() + (long)MaxDrift.TotalMilliseconds)
                (_lastMilliseconds, _counter) = (seen, 0xFFF);
        }
    }

    /// <summary>A source of increasing ids that begin in the millisecond after this one, whatever the time is. Not thread-safe.</summary>
    public static Func<Guid> Following(Guid id)
    {
        var (milliseconds, count) = (TimeOf(id).ToUnixTimeMilliseconds() + 1, -1);
        return () =>
        {
            count++;
            return Make(milliseconds + (count >> 12), count & 0xFFF);
        };
    }

    /// <summary>The highest id that is not <i>ahead</i> at this time. Higher ones come from a wrong clock, or follow such an id.</summary>
    public static Guid Horizon(DateTimeOffset now) => LowestAt(now + (2 * MaxDrift));

    /// <summary>The time at which the id was created, in whole milliseconds and at most <see cref="LatestTime"/>. Never throws.</summary>
    public static DateTimeOffset TimeOf(Guid id)
    {
        Span<byte> bytes = stackalloc byte[16];
        id.TryWriteBytes(bytes, bigEndian: true, out _);
        return DateTimeOffset.FromUnixTimeMilliseconds(
            Math.Min(BinaryPrimitives.ReadInt64BigEndian(bytes) >>> 16, LatestTime.ToUnixTimeMilliseconds())
        );
    }

    /// <summary>The lowest id of this time. Earlier ids are lower.</summary>
    public static Guid LowestAt(DateTimeOffset time)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteInt64BigEndian(bytes, Math.Max(0, time.ToUnixTimeMilliseconds()) << 16);
        return new(bytes, bigEndian: true);
    }

    /// <summary>Another id with the same time and counter. Use it for a copy of a row that must sort to the same place.</summary>
    /// <param name="prefix">The first random bytes, so that several copies sort equally among those of somebody else. Up to 8.</param>
    public static Guid WithTimeOf(Guid id, ReadOnlySpan<byte> prefix = default)
    {
        var bytes = ToBytes(id);
        RandomNumberGenerator.Fill(bytes.AsSpan(8));
        prefix.CopyTo(bytes.AsSpan(8));
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return FromBytes(bytes);
    }

    /// <summary>The id that all nodes compute for a time and a name.</summary>
    public static Guid Named(DateTimeOffset time, string name) =>
        WithTimeOf(Make(Math.Max(0, time.ToUnixTimeMilliseconds()), 0), SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan(0, 8));

    /// <summary>The id as 16 bytes, in the order in which ids are stored and sorted.</summary>
    public static byte[] ToBytes(Guid id) => id.ToByteArray(bigEndian: true);

    public static Guid FromBytes(byte[] bytes) => new(bytes, bigEndian: true);

    private static Guid Make(long milliseconds, int counter)
    {
        Span<byte> bytes = stackalloc byte[16];
        if (_unusedRandom.IsEmpty)
            _unusedRandom = RandomNumberGenerator.GetBytes(RandomBytes);
        _unusedRandom.Span[..8].CopyTo(bytes[8..]);
        _unusedRandom = _unusedRandom[8..];
        BinaryPrimitives.WriteInt64BigEndian(bytes, (milliseconds << 16) | 0x7000L | (long)counter);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return new(bytes, bigEndian: true);
    }
}
