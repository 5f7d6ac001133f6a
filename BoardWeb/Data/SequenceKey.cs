namespace Connect.BoardWeb.Data;

/// <summary>A key that equals another one if it has the same items in the same order.</summary>
/// <param name="Items">Must not be changed afterwards.</param>
public readonly record struct SequenceKey<TItem>(TItem[] Items)
    where TItem : IEquatable<TItem>
{
    public bool Equals(SequenceKey<TItem> other) => Items.AsSpan().SequenceEqual(other.Items);

    public override int GetHashCode()
    {
        var hash = new HashCode();
        foreach (var item in Items)
            hash.Add(item);
        return hash.ToHashCode();
    }
}
