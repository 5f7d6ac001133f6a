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

/// <summary>Counts posts by the points of a chart, for the board and for each channel. Without I/O.</summary>
/// <param name="pointOf">The point of a time, from 0 on; null for the time before the chart.</param>
public sealed class PostTally(Func<DateTimeOffset, int?> pointOf)
{
    private const int ShownTopics = 5;

    /// <summary>The point of all times before the chart.</summary>
    private const int Before = -1;

    private readonly PlaceTally _board = new();
    private readonly Dictionary<Guid, PlaceTally> _channels = [];
    private readonly Dictionary<Guid, TopicTally> _topics = [];

    /// <summary>The first point with a post; null if there is none.</summary>
    public int? FirstPoint { get; private set; }

    /// <summary>Posts must come in the order of their times.</summary>
    /// <param name="isFirst">It begins its topic.</param>
    public void Add(Guid channel, Guid topic, Guid author, DateTimeOffset at, bool isFirst)
    {
        var point = pointOf(at) ?? Before;
        if (!_channels.TryGetValue(channel, out var place))
            _channels[channel] = place = new();
        var onBoard = _board.Add(point, author);
        var inChannel = place.Add(point, author);
        if (point == Before)
            return;
        FirstPoint ??= point;
        if (!_topics.TryGetValue(topic, out var tally))
        {
            _topics[topic] = tally = new(topic, isFirst ? at : null);
            if (isFirst)
            {
                onBoard.Opened.Add(tally);
                inChannel.Opened.Add(tally);
            }
        }
        tally.Posts++;
        if (tally.People.Add(author) && tally.People.Count == 2 && tally.Opened is { } opened)
            tally.FirstReply = (int)(at - opened).TotalMinutes;
    }

    /// <summary>The whole board, compared with the time before the chart.</summary>
    /// <param name="points">The length of the chart.</param>
    public Growth Result(int points)
    {
        var (before, each) = (_board.At(Before), _board.Between(0, points - 1));
        var busiest = _topics.Values.OrderByDescending(topic => (topic.Posts, topic.People.Count, topic.Id)).Take(ShownTopics);
        return new(
            new(_board.LastPoints.Values.Count(point => point != Before), before.Authors, each.ConvertAll(point => point.Authors)),
            new(each.Sum(point => point.Posts), before.Posts, each.ConvertAll(point => point.Posts)),
            FirstReplyOf(_topics.Values),
            [.. each.Select(point => FirstReplyOf(point.Opened)).OfType<int>()],
            [.. busiest.Select(topic => new BusyTopic(topic.Id, topic.Posts, topic.People.Count))],
            [.. _topics.Values.Where(topic => topic is { Opened: not null, FirstReply: null }).Select(topic => topic.Id).OrderDescending()]
        );
    }

    /// <summary>The points from the first to the last, together.</summary>
    /// <param name="channel">Null for all.</param>
    /// <param name="solved">The topics that count as solved.</param>
    public PeriodFigures Of(Guid? channel, int first, int last, IReadOnlySet<Guid> solved)
    {
        var points = (channel is { } id ? _channels.GetValueOrDefault(id) : _board)?.Between(first, last) ?? [];
        var opened = points.SelectMany(point => point.Opened).ToList();
        return new(
            Topics: opened.Count,
            Posts: points.Sum(point => point.Posts),
            NewAuthors: points.Sum(point => point.NewAuthors),
            Answered: opened.Count(topic => topic.FirstReply is not null),
            Solved: opened.Count(topic => solved.Contains(topic.Id)),
            FirstReplyMinutes: FirstReplyOf(opened)
        );
    }

    /// <summary>The median of the topics that have one.</summary>
    private static int? FirstReplyOf(IEnumerable<TopicTally> topics)
    {
        var minutes = topics.Select(topic => topic.FirstReply).OfType<int>().Order().ToList();
        return minutes.Count == 0 ? null : (minutes[(minutes.Count - 1) / 2] + minutes[minutes.Count / 2]) / 2;
    }

    /// <summary>The board, or one channel.</summary>
    private sealed class PlaceTally
    {
        /// <summary>Stands for all points without a post.</summary>
        private static readonly PointTally Empty = new();

        private readonly Dictionary<int, PointTally> _points = [];

        /// <summary>By author, the point of their latest post.</summary>
        public Dictionary<Guid, int> LastPoints { get; } = [];

        public PointTally At(int point) => _points.GetValueOrDefault(point, Empty);

        public List<PointTally> Between(int first, int last) => [.. Enumerable.Range(first, last - first + 1).Select(At)];

        /// <summary>Counts a post, and returns its point.</summary>
        public PointTally Add(int point, Guid author)
        {
            if (!_points.TryGetValue(point, out var tally))
                _points[point] = tally = new();
            tally.Posts++;
            var isNew = !LastPoints.TryGetValue(author, out var last);
            if (isNew)
                tally.NewAuthors++;
            if (isNew || last != point)
            {
                tally.Authors++;
                LastPoints[author] = point;
            }
            return tally;
        }
    }

    private sealed class PointTally
    {
        public int Posts { get; set; }

        public int Authors { get; set; }

        public int NewAuthors { get; set; }

        public List<TopicTally> Opened { get; } = [];
    }

    /// <param name="Opened">Null if it was begun before the chart.</param>
    private sealed record TopicTally(Guid Id, DateTimeOffset? Opened)
    {
        public int Posts { get; set; }

        public HashSet<Guid> People { get; } = [];

        public int? FirstReply { get; set; }
    }
}
