namespace Connect.BoardWeb.Reading.Search;

/// <summary>A list that grows by small arrays. Large ones would cause full garbage collections, which delay all requests.</summary>
internal sealed class BlockList<TItem>
    where TItem : struct
{
    private const int BlockBits = 10,
        InBlock = (1 << BlockBits) - 1;

    private readonly List<TItem[]> _blocks = [];

    public int Count { get; private set; }

    public ref TItem this[int place] => ref _blocks[place >> BlockBits][place & InBlock];

    /// <summary>Returns its place.</summary>
    public int Add(TItem item)
    {
        if ((Count & InBlock) == 0)
            _blocks.Add(new TItem[InBlock + 1]);
        this[Count] = item;
        return Count++;
    }
}
