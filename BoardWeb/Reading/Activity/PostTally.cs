namespace Connect.BoardWeb.Reading.Activity;

public sealed record BusyTopic(Guid Id, int Posts, int People);

/// <summary>What was written in channels during a period.</summary>
/// <param name="Active">The people who posted.</param>
/// <param name="FirstReply">The median minutes from a new topic to the first post of somebody else; null if none got one.</param>
/// <param name="FirstReplies">The same for the points of the chart that have a value.</param>
/// <param name="Unanswered">The new topics without such a post, the newest first.</param>
public sealed record Growth(
    Trend Active,
    Trend Posts,
    int? FirstReply,
    IReadOnlyList<int> FirstReplies,
    IReadOnlyList<BusyTopic> Busiest,
    IReadOnlyList<Guid> Unanswered
);

/// <summary>Makes the <see cref="Growth"/> from the posts of a period and of the one before it. Without I/O.</summary>
public sealed class PostTally(GrowthPeriod period)
{
    private const int ShownTopics = 5;

    private readonly Dictionary<DateTime, int> _posts = [];
    private readonly Dictionary<Guid, TopicTally> _topics = [];
    private readonly HashSet<(int Point, Guid Author)> _authors = [];
    private readonly HashSet<Guid> _earlierAuthors = [];

    /// <summary>Posts must come in the order of their times.</summary>
    /// <param name="isFirst">It begins its topic.</param>
    public void Add(Guid topic, Guid author, DateTimeOffset at, bool isFirst)
    {
        _posts[at.UtcDateTime.Date] = _posts.GetValueOrDefault(at.UtcDateTime.Date) + 1;
        if (period.PointOf(at) is not { } point)
        {
            _earlierAuthors.Add(author);
            return;
        }
        _authors.Add((point, author));
        if (!_topics.TryGetValue(topic, out var tally))
            _topics[topic] = tally = new(topic, isFirst ? at : null, point);
        tally.Posts++;
        if (tally.People.Add(author) && tally.People.Count == 2 && tally.Opened is { } opened)
            tally.FirstReply = (int)(at - opened).TotalMinutes;
    }

    public Growth Result()
    {
        var people = _authors.CountBy(each => each.Point).ToDictionary();
        var points = Enumerable.Range(0, period.Points).Select(point => people.GetValueOrDefault(point));
        var answered = _topics.Values.Where(topic => topic.FirstReply is not null).ToList();
        var busiest = _topics.Values.OrderByDescending(topic => (topic.Posts, topic.People.Count, topic.Id)).Take(ShownTopics);
        return new(
            new(_authors.Select(each => each.Author).Distinct().Count(), _earlierAuthors.Count, [.. points]),
            period.Sum(day => _posts.GetValueOrDefault(day)),
            answered.Count == 0 ? null : MedianOf(answered),
            [.. answered.GroupBy(topic => topic.Point).OrderBy(point => point.Key).Select(point => MedianOf(point))],
            [.. busiest.Select(topic => new BusyTopic(topic.Id, topic.Posts, topic.People.Count))],
            [.. _topics.Values.Where(topic => topic is { Opened: not null, FirstReply: null }).Select(topic => topic.Id).OrderDescending()]
        );
    }

    private static int MedianOf(IEnumerable<TopicTally> topics)
    {
        var minutes = topics.Select(topic => topic.FirstReply.GetValueOrDefault()).Order().ToList();
        return (minutes[(minutes.Count - 1) / 2] + minutes[minutes.Count / 2]) / 2;
    }

    /// <param name="Opened">Null if it was begun before the period.</param>
    private sealed record TopicTally(Guid Id, DateTimeOffset? Opened, int Point)
    {
        public int Posts { get; set; }

        public HashSet<Guid> People { get; } = [];

        public int? FirstReply { get; set; }
    }
}
