using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Convergence;

/// <summary>The part of a table that one statement reads.</summary>
/// <param name="Last">Its last key, inclusive. It is at the end of a prefix of <paramref name="Digits"/> digits.</param>
/// <param name="Digits">The number of digits by which its rows are grouped.</param>
public readonly record struct Slice(UInt128 Last, int Digits)
{
    /// <param name="from">The first key of the slice.</param>
    /// <param name="first">The first key that exists.</param>
    /// <param name="end">The first key after the slice, or the last key of the table.</param>
    /// <param name="more">Whether there are rows after the slice.</param>
    public static Slice Of(UInt128 from, UInt128 first, UInt128 end, bool more)
    {
        // Use two digits more than all keys have in common, which gives at most 256 groups. The slice ends between two groups, so that the
        // next one can start there.
        var digits = Math.Min(KeyPrefix.MaxDigits, KeyPrefix.Common(first, end) + 2);
        return new(more ? KeyPrefix.Of(end, digits).First - 1 : UInt128.MaxValue, Math.Max(digits, KeyPrefix.Alignment(from)));
    }
}

/// <summary>Queries on key ranges of this node's own server. Each answer is consistent.</summary>
public interface IRangeReader
{
    /// <summary>The counters of changed rows; null if this server does not provide them.</summary>
    /// <param name="cancel">Ends the query.</param>
    /// <param name="table">Only this table; null for all.</param>
    Task<ModificationCounters?> CountersAsync(CancellationToken cancel, string? table = null);

    /// <summary>Counts the rows from a key to the end of the table, by the first digits of their keys, sorted.</summary>
    Task<List<PrefixCount>> CountAsync(string table, UInt128 from, int digits, CancellationToken cancel);

    /// <summary>Counts the rows before a key.</summary>
    Task<long> CountBeforeAsync(string table, UInt128 key, CancellationToken cancel);

    /// <summary>Counts the rows of a range. Both ends are inclusive.</summary>
    Task<long> CountBetweenAsync(string table, UInt128 first, UInt128 last, CancellationToken cancel);

    /// <summary>Counts the rows of a range and computes their digests, by the first digits of their keys, sorted. Both ends are
    /// inclusive.</summary>
    Task<List<PrefixDigest>> DigestAsync(string table, UInt128 first, UInt128 last, int digits, CancellationToken cancel);

    /// <summary>The digests of whole tables by the first digit of their keys, from one statement. Tables with more than <see
    /// cref="RangeReader.SmallRows"/> rows are left out.</summary>
    Task<Dictionary<string, List<PrefixDigest>>> DigestSmallAsync(IReadOnlyCollection<string> tables, CancellationToken cancel);

    /// <summary>The slice that starts at a key; null if there are no more rows.</summary>
    Task<Slice?> SliceAsync(string table, UInt128 from, CancellationToken cancel);
}
