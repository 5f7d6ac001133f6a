using System.Numerics;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>A title with some of the wanted terms of a query.</summary>
/// <param name="Terms">Bit i is set if it has term i.</param>
/// <param name="Words">Its number of words.</param>
internal readonly record struct TitleMatch(TopicEntry Topic, int Terms, int Words)
{
    public int Count => BitOperations.PopCount((uint)Terms);
}

/// <summary>The words of all listed titles in memory, from the first suggestion on: about 300 bytes each. The index has them too, but it
/// finds a word in titles only by reading all its places in posts. Thread-safe.</summary>
public sealed class TopicTitles(TopicDirectory directory) : IDisposable
{
    /// <summary>No lock, because reading all titles takes long, and pages need the threads that would wait.</summary>
    private readonly SemaphoreSlim _turn = new(1, 1);

    private readonly Lock _noting = new();
    private HashSet<Guid> _changed = [];
    private ShortTexts? _texts;

    public void Dispose() => _turn.Dispose();

    /// <summary>The titles with all wanted terms. Shorter ones come first, because they have less else, then newer ones.</summary>
    internal static IEnumerable<TopicEntry> WithAllTerms(List<TitleMatch> titles, SearchQuery query, SearchScope scope) =>
        titles
            .Where(title => title.Count == query.Wanted.Count && scope.Has(title.Topic.Id, title.Topic.Author))
            .OrderBy(title => title.Words)
            .ThenByDescending(title => title.Topic.Id)
            .Select(title => title.Topic);

    /// <summary>The titles with any wanted term, of the topics that the gate of the scope shows.</summary>
    internal async Task<List<TitleMatch>> FindAsync(SearchQuery query, SearchScope scope, CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            var found = new List<TitleMatch>();
            foreach (var (id, terms, words) in Current().WithAnyTerm(query))
                if (scope.TopicOf(id) is { } topic)
                    found.Add(new(topic, terms, words));
            return found;
        }
        finally
        {
            _turn.Release();
        }
    }

    private static string KeyOf(Guid topic) => $"{topic:N}";

    private ShortTexts Current()
    {
        var table = directory.Known;
        HashSet<Guid> changed;
        lock (_noting)
        {
            changed = _changed;
            _changed = [];
        }
        if (_texts is null)
        {
            _texts = new();
            table.ReadersChanged += Note;
            table.TitleChanged += Note;
            changed = table.AllIds();
        }
        foreach (var id in changed)
        {
            if (table.ListedEntryOf(id) is { } topic)
                _texts.Set(KeyOf(id), id, topic.Author, [topic.Title]);
            else
                _texts.Remove(KeyOf(id));
        }
        return _texts;
    }

    private void Note(Guid topic)
    {
        lock (_noting)
            _changed.Add(topic);
    }
}
