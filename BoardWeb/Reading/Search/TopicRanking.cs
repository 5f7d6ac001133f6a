using System.Numerics;
using System.Runtime.InteropServices;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>A topic in the order of a search.</summary>
/// <param name="Missing">Bit i is set if it lacks wanted term i.</param>
/// <param name="Posts">The number of its matching posts.</param>
/// <param name="Best">The post with most of the words.</param>
/// <param name="Further">The post that adds most of the other words; null if none adds any.</param>
internal sealed record RankedTopic(Guid Id, int Score, uint Missing, int Posts, IndexEntry Best, IndexEntry? Further);

/// <summary>Reads all matches of one search that its scope admits, and orders their topics by <see cref="TopicScore"/>. Other rows change
/// nothing, so the statistics of FTS5 are not used.</summary>
/// <param name="gone">The rows of posts that have changed since they were indexed.</param>
/// <param name="checksEach">The index may not know of a removal yet, so the author of each match is looked up.</param>
internal sealed class TopicRanking(IndexReader index, SearchQuery query, SearchScope scope, HashSet<long> gone, bool checksEach)
{
    private const int None = -1;

    /// <summary>Scores are whole numbers, so that a cursor has them exactly.</summary>
    private const double Scale = 1e6;

    /// <summary>A filter only names candidates among the topics, so the weights must not depend on it.</summary>
    private readonly SearchScope _unfiltered = scope.WithAllTopics();

    private readonly TopicSight _sight = scope.Sight();
    private readonly BlockList<Match> _matches = new();
    private readonly BlockList<Topic> _topics = new();
    private readonly double[] _weights = new double[query.Wanted.Count];
    private readonly uint _wanted = (1u << query.Wanted.Count) - 1,
        _unwanted = 1u << query.Wanted.Count;

    /// <summary>The bits of the phrases in quotes.</summary>
    private readonly uint _required = (uint)query.Wanted.Select((term, i) => term.IsExact ? 1 << i : 0).Sum();

    /// <summary>The <see cref="RankCursor.Matching"/> that <see cref="Best"/> has used.</summary>
    public IReadOnlyList<int> Matching { get; private set; } = [];

    /// <summary>The best topics. Of equal ones, the newer comes first.</summary>
    /// <param name="after">Only those after this cursor; null for the first page.</param>
    /// <param name="allTopics">The number of topics that the reader can see.</param>
    public List<RankedTopic> Best(RankCursor? after, int allTopics, int limit)
    {
        List<List<TermVariant>> terms =
        [
            .. query.Wanted.Select(term => IndexExpression.VariantsOf(term, index)),
            IndexExpression.UnwantedOf(query, index),
        ];
        var matches = new TermMatches(index, terms, scope, after?.Newest);
        var places = new Dictionary<int, int>();
        foreach (var part in IndexPart.All)
        {
            places.Clear();
            Collect(matches.In(part), places);
        }
        // An edit or a deletion since the first page must not change the weights, or the cursor's score would mean another place.
        Matching = after?.Matching.Count == _weights.Length ? after.Matching : CountMatching();
        for (var term = 0; term < _weights.Length; term++)
            _weights[term] = TopicScore.WeightOf(Matching[term], allTopics);
        var passed = after is null ? (int.MaxValue, Guid.AllBitsSet) : (after.Score, after.Last);
        var best = new PriorityQueue<int, (int Score, Guid Id)>();
        for (var i = 0; i < _topics.Count; i++)
        {
            if (!IsFound(_topics[i]))
                continue;
            var score = ScoreOf(_topics[i]);
            if (best.Count == limit && best.TryPeek(out _, out var worst) && score < worst.Score)
                continue;
            var place = (Score: score, Id: IdOf(_topics[i]));
            if (place.CompareTo(passed) >= 0)
                continue;
            if (best.Count < limit)
                best.Enqueue(i, place);
            else
                best.EnqueueDequeue(i, place);
        }
        var ordered = best.UnorderedItems.OrderByDescending(each => each.Priority);
        return [.. ordered.Select(each => Describe(each.Element, each.Priority.Score))];
    }

    /// <summary>The id of the newest match of <see cref="Best"/>. There must be one.</summary>
    public Guid Newest()
    {
        var newest = new List<long>();
        for (var (i, latest) = (0, -1L); i < _matches.Count; i++)
        {
            var tick = IndexRow.TickOf(_matches[i].Row);
            if (tick > latest)
                newest.Clear();
            if (tick >= latest)
                newest.Add(_matches[i].Row);
            latest = Math.Max(latest, tick);
        }
        return newest.Max(row => index.EntryOf(row).Id);
    }

    /// <param name="places">Of the topics so far, by their keys.</param>
    private void Collect(IEnumerable<TermMatch> rows, Dictionary<int, int> places)
    {
        foreach (var (row, found, whole) in rows)
        {
            var key = index.Slots.KeyOf(row);
            var isShown = _sight.Shows(key);
            if (isShown == false)
                continue;
            ref var place = ref CollectionsMarshal.GetValueRefOrAddDefault(places, key, out var isKnown);
            if (!isKnown)
                place = isShown == true ? Add(row, isDuplicate: false) : AddIfShown(row);
            if (place == None)
                continue;
            ref var topic = ref _topics[place];
            var (post, isTitle) = (IndexRow.PostOf(row), IndexRow.KindOf(row) == RowKind.Title);
            if (gone.Contains(post) || ((checksEach || topic.IsDuplicate) && !_unfiltered.Admits(index.EntryOf(row))))
                continue;
            var terms = scope.InTitles && !isTitle ? found & _unwanted : found;
            topic.Terms |= terms;
            topic.InTitle |= isTitle ? terms : 0;
            topic.WholeInTitle |= isTitle ? whole : 0;
            topic.HasParts |= (terms & ~whole) != 0;
            if (isTitle && topic.LastMatch != None && _matches[topic.LastMatch].Row == post)
                continue;
            if (terms != 0)
                topic.LastMatch = _matches.Add(new(post, isTitle ? 0 : terms, whole, topic.LastMatch));
        }

        int Add(long row, bool isDuplicate) => _topics.Add(new(row, isDuplicate) { LastMatch = None });

        int AddIfShown(long row) => _unfiltered.TopicOf(index.Slots.TopicOf(row)) is { } shown ? Add(row, shown.Repeats is not null) : None;
    }

    private Guid IdOf(Topic topic) => index.Slots.TopicOf(topic.Row);

    private int[] CountMatching()
    {
        // The cursor shows these counts, so a term that only excluded topics have is not counted.
        var used = 0u;
        for (var i = 0; i < _topics.Count && (used & _wanted) != _wanted; i++)
            used |= HasTerms(_topics[i]) ? _topics[i].Terms : 0;
        var matching = new int[_weights.Length];
        for (var i = 0; i < _topics.Count; i++)
        for (var terms = _topics[i].Terms & _wanted & used; terms != 0; terms &= terms - 1)
            matching[BitOperations.TrailingZeroCount(terms)]++;
        return matching;
    }

    private bool IsFound(Topic topic) => (!scope.ChoosesTopics || scope.HasTopic(IdOf(topic))) && HasTerms(topic);

    private bool HasTerms(Topic topic) =>
        query.MatchesSome
            ? (topic.Terms & _wanted) != 0 && (topic.Terms & (_required | _unwanted)) == _required
            : (topic.Terms & _wanted) == _wanted && PostsOf(topic).Any();

    private int ScoreOf(Topic topic)
    {
        var score = SumOf(topic, withParts: false);
        if (topic.HasParts)
            score += TopicScore.ShareOfPart(_weights.Length) * (SumOf(topic, withParts: true) - score);
        return (int)Math.Round(score * Scale);
    }

    /// <param name="withParts">Parts of words count like whole words. Otherwise they do not count.</param>
    private double SumOf(Topic topic, bool withParts)
    {
        Span<int> replies = stackalloc int[_weights.Length];
        var inFirstPost = 0u;
        for (var i = topic.LastMatch; i != None; i = _matches[i].Previous)
        {
            var (row, found, whole, _) = _matches[i];
            var terms = withParts ? found : found & whole;
            if (IndexRow.KindOf(row) == RowKind.First)
                inFirstPost |= terms;
            else
                for (terms &= _wanted; terms != 0; terms &= terms - 1)
                    replies[BitOperations.TrailingZeroCount(terms)]++;
        }
        var (score, titleLength) = (0.0, topic.InTitle == 0 ? 0 : _unfiltered.TopicOf(IdOf(topic))?.Title.Length ?? 0);
        var inTitle = withParts ? topic.InTitle : topic.WholeInTitle;
        for (var terms = topic.Terms & _wanted; terms != 0; terms &= terms - 1)
        {
            var term = BitOperations.TrailingZeroCount(terms);
            var title = (inTitle & (1u << term)) != 0 ? titleLength : (int?)null;
            score += _weights[term] * TopicScore.ShareOf(title, (inFirstPost & (1u << term)) != 0, replies[term]);
        }
        return score;
    }

    /// <summary>The posts that the search finds in a topic. The first one has the terms of the title too.</summary>
    private IEnumerable<(long Row, uint Terms, uint Whole)> PostsOf(Topic topic)
    {
        for (var i = topic.LastMatch; i != None; i = _matches[i].Previous)
        {
            var (row, terms, whole, _) = _matches[i];
            if (IndexRow.KindOf(row) == RowKind.First)
                (terms, whole) = (terms | topic.InTitle, whole | topic.WholeInTitle);
            if (query.MatchesSome || terms == _wanted)
                yield return (row, terms, whole & terms);
        }
    }

    private RankedTopic Describe(int place, int score)
    {
        var topic = _topics[place];
        var posts = PostsOf(topic).ToList();
        var best = WithMost(posts, _wanted);
        var rest = topic.Terms & _wanted & ~topic.InTitle & ~posts.Find(post => post.Row == best.Row).Terms;
        return new(IdOf(topic), score, _wanted & ~topic.Terms, posts.Count, best, rest == 0 ? null : WithMost(posts, rest));
    }

    /// <summary>The post with most weight of these terms. Of equal ones, whole words win, then the first post, then the newest.</summary>
    private IndexEntry WithMost(List<(long Row, uint Terms, uint Whole)> posts, uint terms)
    {
        var most = posts.Max(PlaceOf);
        return posts.Where(post => PlaceOf(post) == most).Select(post => index.EntryOf(post.Row)).MaxBy(post => post.Id);

        (double, double, bool, long) PlaceOf((long Row, uint Terms, uint Whole) post) =>
            (
                WeightOf(post.Terms & terms),
                WeightOf(post.Whole & terms),
                IndexRow.KindOf(post.Row) == RowKind.First,
                IndexRow.TickOf(post.Row)
            );
    }

    private double WeightOf(uint terms)
    {
        var weight = 0.0;
        for (; terms != 0; terms &= terms - 1)
            weight += _weights[BitOperations.TrailingZeroCount(terms)];
        return weight;
    }

    /// <param name="Terms">Those in the text of the post.</param>
    /// <param name="Whole">Of these, the ones with a bit here are whole words.</param>
    /// <param name="Previous">The place of the match before it in its topic.</param>
    private readonly record struct Match(long Row, uint Terms, uint Whole, int Previous);

    /// <param name="Row">Any of its rows.</param>
    private record struct Topic(long Row, bool IsDuplicate)
    {
        public uint Terms { get; set; }

        public uint InTitle { get; set; }

        public uint WholeInTitle { get; set; }

        public bool HasParts { get; set; }

        public int LastMatch { get; set; }
    }
}
