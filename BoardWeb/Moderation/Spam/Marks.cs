namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>A set of words or leads as sorted hashes, which are small and quick to compare.</summary>
public sealed class Marks
{
    public static readonly Marks None = new([]);

    private readonly int[] _sorted;

    private Marks(int[] sorted) => _sorted = sorted;

    public int Count => _sorted.Length;

    public static Marks Of(IEnumerable<string> texts, int limit) => new([.. texts.Select(HashOf).Distinct().Take(limit).Order()]);

    public Marks With(Marks other) => other.Count == 0 ? this : new([.. _sorted.Union(other._sorted).Order()]);

    public Marks Without(Marks other) => SharedWith(other) == 0 ? this : new([.. _sorted.Except(other._sorted)]);

    public bool Has(int mark) => Array.BinarySearch(_sorted, mark) >= 0;

    public Marks Where(Func<int, bool> stays) => new([.. _sorted.Where(stays)]);

    public bool IsSame(Marks other) => _sorted.AsSpan().SequenceEqual(other._sorted);

    public int SharedWith(Marks other)
    {
        var (shared, theirs) = (0, other._sorted);
        for (int i = 0, j = 0; i < _sorted.Length && j < theirs.Length; )
        {
            var (a, b) = (_sorted[i], theirs[j]);
            shared += a == b ? 1 : 0;
            i += a <= b ? 1 : 0;
            j += a >= b ? 1 : 0;
        }
        return shared;
    }

    /// <summary>FNV-1a, so that all nodes agree.</summary>
    private static int HashOf(string text) => unchecked((int)text.Aggregate(2166136261, (hash, c) => (hash ^ c) * 16777619));
}
