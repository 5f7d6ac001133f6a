namespace Connect.BoardWeb.Web.Overload;

/// <summary>A queue in which the clients take turns, however many items each of them has. Not thread-safe.</summary>
internal sealed class FairQueue<TItem>
{
    private readonly LinkedList<Entry> _byAge = [];
    private readonly LinkedList<LinkedList<Entry>> _round = [];
    private readonly Dictionary<string, LinkedListNode<LinkedList<Entry>>> _clients = [];

    public int Count => _byAge.Count;

    public int Clients => _clients.Count;

    public Entry? Oldest => _byAge.First?.Value;

    public int CountOf(string client) => _clients.GetValueOrDefault(client)?.Value.Count ?? 0;

    public Entry Add(string client, TItem item)
    {
        if (!_clients.TryGetValue(client, out var own))
            _clients[client] = own = _round.AddLast(new LinkedList<Entry>());
        var entry = new Entry(client, item);
        entry.Nodes = (_byAge.AddLast(entry), own.Value.AddLast(entry));
        return entry;
    }

    /// <summary>Removes the oldest item of the client whose turn it is. The queue must not be empty.</summary>
    public TItem Take()
    {
        var own = _round.First!;
        _round.RemoveFirst();
        _round.AddLast(own);
        var entry = own.Value.First!.Value;
        Remove(entry);
        return entry.Item;
    }

    /// <returns>False if it has already left the queue.</returns>
    public bool Remove(Entry entry)
    {
        if (entry.Nodes.OfClient.List is not { } own)
            return false;
        _byAge.Remove(entry.Nodes.ByAge);
        own.Remove(entry.Nodes.OfClient);
        if (own.Count == 0 && _clients.Remove(entry.Client, out var place))
            _round.Remove(place);
        return true;
    }

    internal sealed class Entry(string client, TItem item)
    {
        public string Client => client;

        public TItem Item => item;

        public (LinkedListNode<Entry> ByAge, LinkedListNode<Entry> OfClient) Nodes { get; set; }
    }
}
