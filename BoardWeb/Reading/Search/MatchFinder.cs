namespace Connect.BoardWeb.Reading.Search;

/// <summary>Reads the matching posts of one search that its scope admits, newest first.</summary>
internal sealed class MatchFinder(IndexReader index, SearchQuery query, SearchScope scope)
{
    private const string Texts = "title body";

    /// <summary>Each topic needs a lookup. Of more, it is faster to skip the matches of other topics.</summary>
    private const int MaxTopics = 256;

    private readonly List<List<TermVariant>> _wanted =
    [
        .. Needed(query).Select(terms => terms.SelectMany(term => IndexExpression.VariantsOf(term, index)).ToList()),
    ];
    private readonly List<TermVariant> _unwanted = IndexExpression.UnwantedOf(query, index);

    /// <summary>The expressions that are read beside the matches to check them, with their place; null after their end.</summary>
    private readonly Dictionary<(IndexPart Part, string Key), IEnumerator<long>?> _cursors = [];

    private readonly Dictionary<(IndexPart Part, int Languages), Check> _checks = [];

    private bool InTitles => scope.InTitles && _wanted.Count > 0;

    /// <summary>Lazy: the index is read as far as the caller reads.</summary>
    public IEnumerable<IndexEntry> Before(Guid? before, CancellationToken cancel)
    {
        var (first, end) = scope.IdsBefore(before);
        var (range, showsNotes) = (IndexRow.Between(first, end), scope.Gate is { ShowsPostsForModerators: true });
        var outdated = scope.Lag.OutdatedIn(index).ToHashSet();
        try
        {
            foreach (var post in IndexReader.ById(Candidates(range, cancel).Where(IsFound), newestFirst: true))
                yield return post;
        }
        finally
        {
            foreach (var cursor in _cursors.Values)
                cursor?.Dispose();
        }

        bool IsFound(IndexEntry post)
        {
            cancel.ThrowIfCancellationRequested();
            var isInScope = post.Id >= first && post.Id < end && (showsNotes || !post.IsForModerators) && scope.Admits(post);
            return isInScope && !outdated.Contains(post.Row) && Fits(post, range.First);
        }
    }

    /// <summary>A post needs one term of each group.</summary>
    private static IEnumerable<SearchTerm[]> Needed(SearchQuery query)
    {
        var required = query.Wanted.Where(term => term.IsExact || !query.MatchesSome).ToList();
        return required.Count == 0 && query.Wanted.Count > 0
            ?
            [
                [.. query.Wanted],
            ]
            : required.Chunk(1);
    }

    /// <summary>In the order of their rows. They have the forms of any language, and can have unwanted terms.</summary>
    private IEnumerable<IndexEntry> Candidates((long First, long Last) range, CancellationToken cancel)
    {
        if (_wanted.Count == 0 && LimitsIn(IndexPart.All[0]) is [])
            return index.EntriesIn(range, newestFirst: true);
        var parts = IndexPart.All.Select(part =>
            WantedIn(part, SearchLanguage.Any) is [var first, ..] ? index.CursorOfAny(part, first.Matches, range, newestFirst: true) : null
        );
        return MergedRows.Of([.. parts.OfType<NumberCursor>()], newestFirst: true).Where(IsNeeded).Select(index.EntryOf);

        bool IsNeeded(long row)
        {
            cancel.ThrowIfCancellationRequested();
            return (IndexRow.KindOf(row) == RowKind.Title) == InTitles
                && (scope.Gate is null || scope.TopicOf(index.Slots.TopicOf(row)) is not null);
        }
    }

    /// <summary>A match is in all of these. There is only one, unless several terms have very many variants. Null if the part has no
    /// match.</summary>
    private List<RowSet>? WantedIn(IndexPart part, int languages)
    {
        var (terms, limits) = (_wanted.ConvertAll(term => IndexExpression.AnyOf(term, part, languages, Texts)), LimitsIn(part));
        if (terms.Exists(term => term.Count == 0) || limits.Contains(null))
            return null;
        List<string?> common = [.. terms.Where(term => term.Count == 1).Select(term => term[0]), .. limits];
        return terms.FindAll(term => term.Count > 1) is [_, ..] large
            ? large.ConvertAll(term => new RowSet(term.ConvertAll(some => string.Join(" AND ", common.Prepend(some)))))
            : [new RowSet([string.Join(" AND ", common)])];
    }

    /// <summary>Null stands for a limit that nothing in the part meets. <see cref="SearchScope.Admits"/> checks the rest.</summary>
    private List<string?> LimitsIn(IndexPart part)
    {
        var limits = new List<string?>();
        if (scope.Topic is { } topic)
            limits.Add(Among([topic]));
        if (scope.Conversations is { } conversations)
            limits.Add(Among(conversations));
        if (scope.Topics is { Count: <= MaxTopics } topics)
            limits.Add(Among(topics));
        if (scope.Channels.Count > 0)
            limits.Add(IndexExpression.Is("channel", scope.Channels));
        if (scope.Authors.Count > 0)
            limits.Add(IndexExpression.Is("author", scope.Authors));
        return limits;

        string? Among(IEnumerable<Guid> ids) =>
            ids.Where(id => IndexPart.Of(id) == part).ToList() is { Count: > 0 } own ? IndexExpression.Is("topic", own) : null;
    }

    /// <summary>Whether a candidate has the wanted terms in the forms of its own language, and no unwanted one.</summary>
    private bool Fits(IndexEntry post, long firstRow)
    {
        var part = IndexPart.Of(post.Topic);
        if (!_checks.TryGetValue((part, post.Languages), out var check))
        {
            var candidates = WantedIn(part, SearchLanguage.Any)?[0].Key;
            var wanted = WantedIn(part, post.Languages)?.FindAll(rows => rows.Key != candidates);
            _checks[(part, post.Languages)] = check = new(wanted, new(IndexExpression.AnyOf(_unwanted, part, post.Languages, Texts)));
        }
        var row = InTitles ? IndexRow.TitleOf(post.Row) : post.Row;
        return check.Wanted is { } all
            && all.TrueForAll(rows => Has(part, rows, row, firstRow))
            && !Has(part, check.Unwanted, post.Row, firstRow);
    }

    /// <param name="row">Lower than in all earlier calls for these expressions.</param>
    private bool Has(IndexPart part, RowSet set, long row, long firstRow)
    {
        if (set.Matches.Count == 0)
            return false;
        if (!_cursors.TryGetValue((part, set.Key), out var cursor))
            cursor = Advanced(index.Rows(part, set.Matches, (firstRow, row), newestFirst: true).GetEnumerator());
        while (cursor?.Current > row)
            cursor = Advanced(cursor);
        _cursors[(part, set.Key)] = cursor;
        return cursor?.Current == row;

        static IEnumerator<long>? Advanced(IEnumerator<long> rows) => rows.MoveNext() ? rows : null;
    }

    /// <param name="Wanted">Without what all candidates have; null if no post in these languages can match.</param>
    private sealed record Check(List<RowSet>? Wanted, RowSet Unwanted);

    /// <summary>The rows that match any of some expressions.</summary>
    private sealed record RowSet(List<string> Matches)
    {
        public string Key { get; } = string.Join(" OR ", Matches);
    }
}
