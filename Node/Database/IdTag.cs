namespace Connect.Node.Database;

/// <summary>The end of a marked id, and the marks that a restore must tell apart as the board does (ARCHITECTURE.md). Stored ids have these
/// numbers.</summary>
public static class IdTag
{
    public const byte Contributes = 0x40,
        TakesOut = 0x41,
        Derived = 0xFF;

    /// <summary>They precede the mark, which is the last byte.</summary>
    public static ReadOnlySpan<byte> Bytes => [0xC0, 0x77, 0xEC];

    /// <summary>Null if the id has no mark.</summary>
    public static byte? MarkOf(ReadOnlySpan<byte> id) => id[..^1].EndsWith(Bytes) ? id[^1] : null;
}
