namespace Connect.RingDaemon.Convergence;

/// <summary>The digests of one table on one node. The leaves are <see cref="KeyPrefix"/> ranges with a limited number of rows. They are
/// sorted and never overlap, and ranges without a leaf have no rows. A parent is the XOR of its leaves and is computed when needed. A leaf
/// takes 64 bytes and covers a few hundred to <see cref="MaxRows"/> rows, so a million rows need a few hundred kilobytes at most.
/// <para>Not thread-safe.</para></summary>
public sealed class DigestTree
{
    /// <summary>A leaf with more rows is read again with one more digit.</summary>
    public const int MaxRows = 4096;

    /// <summary>Siblings with at most this many rows together are merged into one leaf. It is half of <see cref="MaxRows"/>, so that a
    /// merged leaf is not split again soon.</summary>
    public const int MergeRows = 2048;

    private List<Leaf> _leaves = [];

    /// <param name="ReadAt">When its rows were last read, in seconds on the caller's clock.</param>
    public readonly record struct Leaf(KeyPrefix Prefix, RangeDigest Sum, long ReadAt);

    public IReadOnlyList<Leaf> Leaves => _leaves;

    public RangeDigest Total => Fold(0, _leaves.Count);

    /// <summary>When the least recently read leaf was read; null if there are no rows.</summary>
    public long? OldestRead => _leaves.Count == 0 ? null : _leaves.Min(l => l.ReadAt);

    /// <summary>The sum of the leaves in a range of keys. The range must contain only whole leaves.</summary>
    public RangeDigest Of(UInt128 first, UInt128 last) => Fold(IndexOf(first), EndOf(last));

    /// <summary>The end of the range that starts at a key and has at most so many rows, but at least one leaf. After the last leaf, it is
    /// the last of all keys.</summary>
    public UInt128 LastOfRows(UInt128 first, int rows)
    {
        var from = IndexOf(first);
        var (end, sum) = (from, 0L);
        while (end < _leaves.Count && (end == from || sum + _leaves[end].Sum.Rows <= rows))
            sum += _leaves[end++].Sum.Rows;
        return end == _leaves.Count ? UInt128.MaxValue : _leaves[end - 1].Prefix.Last;
    }

    /// <summary>The leaf that contains all keys of a prefix; null if there is none.</summary>
    public Leaf? Covering(KeyPrefix prefix)
    {
        var i = EndOf(prefix.First) - 1;
        return i >= 0 && _leaves[i].Prefix.Contains(prefix) ? _leaves[i] : null;
    }

    /// <summary>The children of a prefix, each one digit longer. Null if the tree has no smaller ranges there, because a leaf covers the
    /// whole prefix.</summary>
    public IReadOnlyList<PrefixDigest>? Children(KeyPrefix prefix)
    {
        if (Covering(prefix) is not null)
            return null;
        var children = new List<PrefixDigest>();
        for (int i = IndexOf(prefix.First), end = EndOf(prefix.Last); i < end; )
        {
            var child = KeyPrefix.Of(_leaves[i].Prefix.First, prefix.Digits + 1);
            var next = EndOf(child.Last);
            children.Add(new(child, Fold(i, next)));
            i = next;
        }
        return children;
    }

    /// <summary>Replaces the leaves in a range of keys by new ones. Neither the range nor the new leaves may overlap a part of another
    /// leaf.</summary>
    /// <param name="first">The first key of the range.</param>
    /// <param name="last">The last key of the range, inclusive.</param>
    /// <param name="read">The new leaves, sorted; empty if there are no rows.</param>
    /// <param name="now">The current time in seconds.</param>
    /// <exception cref="ArgumentException">Leaves would overlap, and their rows would count twice.</exception>
    public void Replace(UInt128 first, UInt128 last, IReadOnlyList<PrefixDigest> read, long now)
    {
        var (from, end) = (IndexOf(first), EndOf(last));
        foreach (var part in read)
        {
            if (
                (from > 0 && _leaves[from - 1].Prefix.Last >= part.Prefix.First)
                || (end < _leaves.Count && _leaves[end].Prefix.First <= part.Prefix.Last)
            )
                throw new ArgumentException($"The rows below '{part.Prefix}' overlap a neighbouring leaf.", nameof(read));
        }
        if (end > from && (_leaves[from].Prefix.First < first || _leaves[end - 1].Prefix.Last > last))
            throw new ArgumentException("The range cuts a leaf.", nameof(first));
        _leaves.RemoveRange(from, end - from);
        _leaves.InsertRange(from, read.Select(r => new Leaf(r.Prefix, r.Sum, now)));
    }

    /// <summary>Adds a leaf after all others.</summary>
    /// <exception cref="ArgumentException">The leaf is not after all others.</exception>
    public void Append(PrefixDigest read, long now)
    {
        if (_leaves.Count > 0 && _leaves[^1].Prefix.Last >= read.Prefix.First)
            throw new ArgumentException($"'{read.Prefix}' is not after '{_leaves[^1].Prefix}'.", nameof(read));
        _leaves.Add(new(read.Prefix, read.Sum, now));
    }

    /// <summary>Merges small siblings, from the longest prefixes to the shortest.</summary>
    public void Compact()
    {
        for (var digits = _leaves.Count == 0 ? 0 : _leaves.Max(l => l.Prefix.Digits); digits > 0; digits--)
        {
            var joined = new List<Leaf>(_leaves.Count);
            for (var i = 0; i < _leaves.Count; )
            {
                if (_leaves[i].Prefix.Digits != digits)
                {
                    joined.Add(_leaves[i++]);
                    continue;
                }
                var parent = _leaves[i].Prefix.Parent;
                var (end, sum, read, whole) = (i, default(RangeDigest), long.MaxValue, true);
                for (; end < _leaves.Count && parent.Contains(_leaves[end].Prefix); end++)
                {
                    whole &= _leaves[end].Prefix.Digits == digits;
                    sum += _leaves[end].Sum;
                    read = Math.Min(read, _leaves[end].ReadAt);
                }
                // If a longer leaf remains below this parent, that leaf was too large to merge, and so is the parent.
                whole &= joined.Count == 0 || !parent.Contains(joined[^1].Prefix);
                if (whole && sum.Rows <= MergeRows)
                    joined.Add(new(parent, sum, read));
                else
                    joined.AddRange(_leaves.Skip(i).Take(end - i));
                i = end;
            }
            _leaves = joined;
        }
        _leaves.TrimExcess();
    }

    /// <summary>The index of the first leaf that ends at or after <paramref name="key"/>.</summary>
    public int IndexOf(UInt128 key) => Search(l => l.Prefix.Last < key);

    private int EndOf(UInt128 key) => Search(l => l.Prefix.First <= key);

    /// <summary>The number of leaves before the first one that does not meet the condition.</summary>
    private int Search(Func<Leaf, bool> before)
    {
        var (low, high) = (0, _leaves.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (before(_leaves[middle]))
                low = middle + 1;
            else
                high = middle;
        }
        return low;
    }

    private RangeDigest Fold(int from, int end)
    {
        var sum = default(RangeDigest);
        for (var i = from; i < end; i++)
            sum += _leaves[i].Sum;
        return sum;
    }
}
