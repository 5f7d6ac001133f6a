namespace Connect.BoardWeb.Reading.Search;

/// <param name="Terms">Bit i is set if the row has term i.</param>
/// <param name="Whole">Those of them that it has as whole words.</param>
internal readonly record struct TermMatch(long Row, uint Terms, uint Whole);

/// <summary>Reads the published posts with any of some terms. It checks the authors and times of a scope, but not its topics.</summary>
/// <param name="terms">At most 32.</param>
/// <param name="newest">Later posts are left out; null for all.</param>
internal sealed class TermMatches(IndexReader index, IReadOnlyList<List<TermVariant>> terms, SearchScope scope, Guid? newest)
{
    /// <summary>Each needs a query in each part.</summary>
    private readonly List<Variants> _lists =
    [
        .. from term in terms.Index()
        from same in term.Item.GroupBy(variant => (variant.Languages, variant.IsWhole))
        select new Variants(1u << term.Index, same.Key.Languages, same.Key.IsWhole, [.. same]),
    ];

    /// <summary>The rows of a part in their order.</summary>
    public IEnumerable<TermMatch> In(IndexPart part)
    {
        var (first, end) = scope.IdsBefore(null);
        var last = newest < end ? newest.Value : end;
        var range = IndexRow.Between(first, last);
        var (firstTick, lastTick) = (IndexRow.TickOf(range.First), IndexRow.TickOf(range.Last));
        var showsNotes = scope.Gate is { ShowsPostsForModerators: true };
        var authors = scope.Authors.Count > 0 ? $" AND {IndexExpression.Is("author", scope.Authors)}" : "";
        if (scope.Excluded.Authors.Count > 0)
            authors += $" NOT {IndexExpression.Is("author", scope.Excluded.Authors)}";
        var (lists, cursors) = (new List<Variants>(), new List<NumberCursor>());
        foreach (var list in _lists)
        {
            if (IndexExpression.AnyOf(list.All, part, SearchLanguage.Any, "body") is not [_, ..] matches)
                continue;
            lists.Add(list);
            cursors.Add(index.CursorOfAny(part, matches.ConvertAll(match => match + authors), range, newestFirst: false));
        }
        using var rows = new MergedRows(cursors, newestFirst: false);
        for (var hasMore = rows.MoveNext(); hasMore; )
        {
            var (row, found, whole) = (rows.Row, 0u, 0u);
            do
            {
                var (term, languages, isWhole, _) = lists[rows.Source];
                if (languages == SearchLanguage.Any || (languages & (IndexRow.LanguagesOf(row) ?? index.EntryOf(row).Languages)) != 0)
                {
                    found |= term;
                    whole |= isWhole ? term : 0;
                }
                hasMore = rows.MoveNext();
            } while (hasMore && rows.Row == row);
            if (found != 0 && IsAdmitted(row))
                yield return new(row, found, whole);
        }

        bool IsAdmitted(long row)
        {
            if (IndexRow.IsRemoved(row) || (IndexRow.KindOf(row) == RowKind.ForModerators && !showsNotes))
                return false;
            var tick = IndexRow.TickOf(row);
            return (tick != firstTick && tick != lastTick) || (index.EntryOf(row).Id is var id && id >= first && id < end && id <= last);
        }
    }

    /// <summary>Those of one term that count in the same languages.</summary>
    private sealed record Variants(uint Term, int Languages, bool IsWhole, List<TermVariant> All);
}
