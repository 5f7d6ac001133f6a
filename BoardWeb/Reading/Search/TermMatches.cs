namespace Connect.BoardWeb.Reading.Search;

/// <summary>Reads the published posts with any of some terms. It checks the authors and times of a scope, but not its topics.</summary>
/// <param name="terms">At most 32.</param>
/// <param name="newest">Later posts are left out; null for all.</param>
internal sealed class TermMatches(IndexReader index, IReadOnlyList<List<TermVariant>> terms, SearchScope scope, Guid? newest)
{
    /// <summary>The rows of a part in their order. Bit i of <c>Terms</c> is set if the row has term i.</summary>
    public IEnumerable<(long Row, uint Terms)> In(IndexPart part, CancellationToken cancel)
    {
        var (first, end) = scope.IdsBefore(null);
        var last = newest < end ? newest.Value : end;
        var range = IndexRow.Between(first, last);
        var (firstTick, lastTick) = (IndexRow.TickOf(range.First), IndexRow.TickOf(range.Last));
        var showsNotes = scope.Gate is { ShowsPostsForModerators: true };
        var authors = scope.Authors.Count > 0 ? $" AND {IndexExpression.Is("author", scope.Authors)}" : "";
        var lists = (
            from term in terms.Index()
            from same in term.Item.GroupBy(variant => variant.Languages)
            let match = IndexExpression.AnyOf(same, part, SearchLanguage.Any, "body")
            where match is not null
            select (Term: 1u << term.Index, Languages: same.Key, Rows: index.Rows(part, match + authors, range, newestFirst: false))
        ).ToArray();
        var (current, found) = (-1L, 0u);
        foreach (var (row, list) in IndexReader.Merged([.. lists.Select(list => list.Rows)], newestFirst: false))
        {
            if (row != current)
            {
                cancel.ThrowIfCancellationRequested();
                if (found != 0 && IsAdmitted(current))
                    yield return (current, found);
                (current, found) = (row, 0);
            }
            var (term, languages, _) = lists[list];
            if (languages == SearchLanguage.Any || (languages & (IndexRow.LanguagesOf(row) ?? index.EntryOf(row).Languages)) != 0)
                found |= term;
        }
        if (found != 0 && IsAdmitted(current))
            yield return (current, found);

        bool IsAdmitted(long row)
        {
            if (IndexRow.IsRemoved(row) || (IndexRow.KindOf(row) == RowKind.ForModerators && !showsNotes))
                return false;
            var tick = IndexRow.TickOf(row);
            return (tick != firstTick && tick != lastTick) || (index.EntryOf(row).Id is var id && id >= first && id < end && id <= last);
        }
    }
}
