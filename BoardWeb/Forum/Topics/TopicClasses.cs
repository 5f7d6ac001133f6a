using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>
/// Sorts the published topics in channels by all that decides who sees them. A search must check each of its matches, and reading their
/// entries would take most of its time. With this, it asks <see cref="AccessRule"/> once for each class. Part of the <see
/// cref="TopicTable"/>, and used under its lock.
/// </summary>
internal sealed class TopicClasses
{
    /// <summary>The class of all other topics, such as private conversations. Only their entries tell who sees them.</summary>
    private const int Other = 0;

    private readonly Dictionary<Guid, int> _numbers = [];
    private readonly Dictionary<(Guid Channel, Audience Audience, bool Hidden), int> _classes = [];

    /// <summary>By class, the number of its topics.</summary>
    private readonly List<int> _counts = [0];

    /// <summary>By the number of a topic.</summary>
    private int[] _classOf = new int[64];

    /// <summary>The same as long as the process runs, also for a topic that has not arrived yet.</summary>
    public int NumberOf(Guid topic)
    {
        if (_numbers.TryGetValue(topic, out var number))
            return number;
        if (_numbers.Count == _classOf.Length)
            Array.Resize(ref _classOf, 2 * _classOf.Length);
        _counts[Other]++;
        _numbers.Add(topic, number = _numbers.Count);
        return number;
    }

    public void Set(TopicEntry topic)
    {
        var (number, now) = (NumberOf(topic.Id), ClassOf(topic));
        _counts[_classOf[number]]--;
        _counts[now]++;
        _classOf[number] = now;
    }

    /// <param name="shows">Gets an example of each class.</param>
    public TopicSight SightOf(Func<TopicEntry, bool> shows)
    {
        var (shown, count) = (new bool?[_counts.Count], 0);
        foreach (var ((channel, audience, hidden), place) in _classes)
        {
            shown[place] = shows(ExampleOf(channel, audience, hidden));
            count += shown[place] == true ? _counts[place] : 0;
        }
        return new(_classOf, shown, count);
    }

    /// <summary>The number of topics by channel.</summary>
    /// <inheritdoc cref="SightOf"/>
    public Dictionary<Guid, int> Count(Func<TopicEntry, bool> shows) =>
        _classes
            .Where(each => shows(ExampleOf(each.Key.Channel, each.Key.Audience, each.Key.Hidden)))
            .AggregateBy(each => each.Key.Channel, 0, (sum, each) => sum + _counts[each.Value])
            .ToDictionary();

    private static TopicEntry ExampleOf(Guid channel, Audience audience, bool hidden) =>
        new(Guid.Empty, channel, Guid.Empty, Pinned: false, hidden, IsDuplicate: false, Audience: audience);

    private int ClassOf(TopicEntry topic)
    {
        if (topic is not { Readers: { People: null, HeldFor: null }, Repeats: null })
            return Other;
        var key = (topic.Channel, topic.Audience, topic.IsHiddenFrom(Viewer.Guest));
        if (_classes.TryAdd(key, _counts.Count))
            _counts.Add(0);
        return _classes[key];
    }
}

/// <summary>Which of the <see cref="TopicClasses"/> one search covers. It needs no lock.</summary>
internal sealed class TopicSight(int[] classOf, bool?[] shown, int count)
{
    /// <summary>The number of topics in these classes.</summary>
    public int Count => count;

    /// <summary>Equal for all who see the same classes.</summary>
    public string Key => string.Concat(shown.Select(isShown => isShown == true ? '1' : '0'));

    /// <summary>Null if only the entry of the topic can tell.</summary>
    /// <param name="topic">Of <see cref="TopicTable.NumberOf"/>.</param>
    public bool? Shows(int topic) => topic < classOf.Length && classOf[topic] is var place && place < shown.Length ? shown[place] : null;
}
