using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;

namespace Connect.RingDaemon.Convergence;

/// <summary>All primary keys (16 bytes) that start with the same hexadecimal digits: a node of the digest tree. A prefix is the same range
/// on every member, so their digests can be compared.</summary>
public readonly record struct KeyPrefix
{
    /// <summary>The number of digits of a whole key.</summary>
    public const int MaxDigits = 32;

    private KeyPrefix(UInt128 first, int digits) => (First, Digits) = (first, digits);

    /// <summary>The prefix of all keys.</summary>
    public static KeyPrefix All => default;

    /// <summary>The smallest key with this prefix.</summary>
    public UInt128 First { get; }

    /// <summary>From 0 (all keys) to <see cref="MaxDigits"/> (one key).</summary>
    public int Digits { get; }

    /// <summary>The largest key with this prefix.</summary>
    public UInt128 Last => First | Tail(Digits);

    /// <summary>The prefix one digit shorter.</summary>
    /// <exception cref="InvalidOperationException">The prefix is <see cref="All"/>.</exception>
    public KeyPrefix Parent =>
        Digits > 0 ? Of(First, Digits - 1) : throw new InvalidOperationException("The prefix of every key has no parent.");

    /// <summary>The prefix with the first <paramref name="digits"/> digits of a key.</summary>
    public static KeyPrefix Of(UInt128 key, int digits)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(digits);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(digits, MaxDigits);
        return new(key & ~Tail(digits), digits);
    }

    /// <exception cref="FormatException">The text is not 0 to 32 hexadecimal digits.</exception>
    public static KeyPrefix Parse(string hex)
    {
        ArgumentNullException.ThrowIfNull(hex);
        if (
            hex.Length > MaxDigits
            || !UInt128.TryParse(hex.PadRight(MaxDigits, '0'), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var first)
        )
            throw new FormatException($"'{hex}' is not a prefix of a key: 0 to {MaxDigits} hexadecimal digits.");
        return new(first, hex.Length);
    }

    public bool Contains(UInt128 key) => Of(key, Digits).First == First;

    public bool Contains(KeyPrefix other) => other.Digits >= Digits && Contains(other.First);

    /// <summary>The number of leading digits that two keys have in common.</summary>
    public static int Common(UInt128 a, UInt128 b) => a == b ? MaxDigits : LeadingZeros(a ^ b) / 4;

    /// <summary>The number of digits of the shortest prefix that starts exactly at this key.</summary>
    public static int Alignment(UInt128 key)
    {
        var digits = MaxDigits;
        while (digits > 0 && Of(key, digits - 1).First == key)
            digits--;
        return digits;
    }

    /// <summary>The lowest key of a row created at this time. A UUIDv7 starts with 48 bits of milliseconds.</summary>
    public static UInt128 KeyOf(DateTimeOffset made) => (UInt128)(ulong)Math.Max(0, made.ToUnixTimeMilliseconds()) << 80;

    public static byte[] Bytes(UInt128 key)
    {
        var bytes = new byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, key);
        return bytes;
    }

    public static UInt128 Key(byte[] bytes) => BinaryPrimitives.ReadUInt128BigEndian(bytes);

    public override string ToString() => First.ToString("x32", CultureInfo.InvariantCulture)[..Digits];

    private static int LeadingZeros(UInt128 value)
    {
        var high = (ulong)(value >> 64);
        return high != 0 ? BitOperations.LeadingZeroCount(high) : 64 + BitOperations.LeadingZeroCount((ulong)value);
    }

    /// <summary>A mask for the digits after the prefix. The special case is needed because a shift by 128 bits does nothing.</summary>
    private static UInt128 Tail(int digits) => digits == MaxDigits ? UInt128.Zero : UInt128.MaxValue >> (4 * digits);
}
