using System.Buffers.Binary;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>What one read mark covers: the rows up to an id that its node had (docs/adr/0018). The rows of an origin arrive in the order
/// of their ids, so one id for each origin says which these are.</summary>
/// <param name="Bytes">The stored form, big-endian: <see cref="UpTo"/>, <see cref="WithHeld"/>, the time of the mark, and the limit for all
/// origins that are not listed. Then each origin with its limit. Times and limits are the first 8 bytes of ids.</param>
public readonly record struct Coverage(byte[] Bytes)
{
    public const int MaxOrigins = 64;

    private const int HeldAt = 16,
        TimeAt = 17,
        FloorAt = 25,
        OriginsAt = 33,
        OriginBytes = 12;

    public Guid UpTo => new(Bytes.AsSpan(0, HeldAt), bigEndian: true);

    /// <summary>The reader could see posts that were held for review, so their approval is no news.</summary>
    public bool WithHeld => Bytes[HeldAt] != 0;

    /// <summary>It covers all rows up to here, whatever their origin is.</summary>
    public Guid Settled => new[] { UpTo, IdOf(Read(FloorAt)) }.Min();

    /// <summary>Covers nothing until <see cref="To"/> gives it an end.</summary>
    /// <param name="floor">The limit for other origins.</param>
    /// <param name="origins">The last row from each; at most <see cref="MaxOrigins"/>.</param>
    public static Coverage Of(Guid now, Guid floor, IReadOnlyList<KeyValuePair<long, Guid>> origins, bool withHeld)
    {
        var bytes = new byte[OriginsAt + (OriginBytes * origins.Count)];
        bytes[HeldAt] = withHeld ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(TimeAt), StartOf(now));
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(FloorAt), StartOf(floor));
        for (var i = 0; i < origins.Count; i++)
        {
            var entry = bytes.AsSpan(OriginsAt + (OriginBytes * i));
            BinaryPrimitives.WriteUInt32BigEndian(entry, (uint)origins[i].Key);
            BinaryPrimitives.WriteUInt64BigEndian(entry[sizeof(uint)..], StartOf(origins[i].Value));
        }
        return new(bytes);
    }

    /// <summary>Null if the value was erased, or is not valid.</summary>
    public static Coverage? Parse(byte[] bytes) =>
        bytes.Length >= OriginsAt && (bytes.Length - OriginsAt) % OriginBytes == 0 ? new(bytes) : null;

    public Coverage To(Guid upTo)
    {
        byte[] bytes = [.. Bytes];
        _ = upTo.TryWriteBytes(bytes, bigEndian: true, out _);
        return new(bytes);
    }

    /// <summary>True if the node had this row. Moved rows and rows from a wrong clock arrive out of order, so their dates decide.</summary>
    public bool Had(long origin, Guid id, RowDates dates)
    {
        var date = dates.Earliest(id);
        return StartOf(date) <= (origin == ImportedRow.Origin || date != id ? Read(TimeAt) : LimitOf(origin));
    }

    /// <summary>True if the node could show the post. An imported or moved post is never late.</summary>
    public bool Showed(PostEntry post, RowDates dates) =>
        (post.Origin == ImportedRow.Origin || Had(post.Origin, post.Id, dates))
        && (WithHeld || post.Approval is not { } approval || Had(approval.Origin, approval.Id, dates));

    /// <summary>True if the other one covers nothing more.</summary>
    public bool Includes(Coverage other)
    {
        if (UpTo < other.UpTo || (other.WithHeld && !WithHeld) || Read(TimeAt) < other.Read(TimeAt) || Read(FloorAt) < other.Read(FloorAt))
            return false;
        for (var at = OriginsAt; at < other.Bytes.Length; at += OriginBytes)
            if (LimitOf(other.OriginAt(at)) < other.Read(at + sizeof(uint)))
                return false;
        return true;
    }

    /// <summary>An SQL condition: the row is not after <see cref="UpTo"/>, and the node <see cref="Had"/> it. It needs
    /// <c>@horizon</c>.</summary>
    /// <param name="row">The alias of its table: a constant, never input.</param>
    internal string Sql(string row, RowDates dates)
    {
        var (date, limit) = (dates.Sql($"{row}.id"), $"0x{IdOf(Read(FloorAt)):N}");
        for (var at = OriginsAt; at < Bytes.Length; at += OriginBytes)
            limit = $"IF({row}.node = {OriginAt(at)}, 0x{IdOf(Read(at + sizeof(uint))):N}, {limit})";
        var isOutOfOrder = $"{row}.node = {ImportedRow.Origin} OR {row}.id > @horizon";
        return $"{date} <= 0x{UpTo:N} AND {date} <= IF({isOutOfOrder}, 0x{IdOf(Read(TimeAt)):N}, {limit})";
    }

    /// <summary>The time and the counter, which order the ids of one origin.</summary>
    private static ulong StartOf(Guid id)
    {
        Span<byte> bytes = stackalloc byte[16];
        _ = id.TryWriteBytes(bytes, bigEndian: true, out _);
        return BinaryPrimitives.ReadUInt64BigEndian(bytes);
    }

    /// <summary>The highest id with this start.</summary>
    private static Guid IdOf(ulong start)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, new(start, ulong.MaxValue));
        return new(bytes, bigEndian: true);
    }

    private ulong LimitOf(long origin)
    {
        for (var at = OriginsAt; at < Bytes.Length; at += OriginBytes)
            if (OriginAt(at) == origin)
                return Read(at + sizeof(uint));
        return Read(FloorAt);
    }

    private uint OriginAt(int at) => BinaryPrimitives.ReadUInt32BigEndian(Bytes.AsSpan(at));

    private ulong Read(int at) => BinaryPrimitives.ReadUInt64BigEndian(Bytes.AsSpan(at));
}
