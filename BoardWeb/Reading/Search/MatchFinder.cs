using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>What the index knows of a post besides its words.</summary>
/// <param name="IsFirst">It has the title of its topic.</param>
internal readonly record struct IndexEntry(Guid Id, Guid Topic, Guid Author, bool IsFirst)
{
    /// <summary>The current row of a query for all columns of the table <c>entry</c>.</summary>
    public static IndexEntry In(sqlite3_stmt row) =>
        new(
            SqliteStatements.IdIn(row, 1),
            SqliteStatements.IdIn(row, 2),
            SqliteStatements.IdIn(row, 3),
            raw.sqlite3_column_int(row, 4) != 0
        );
}

/// <summary>Reads the matches of one search that its scope admits, newest first.</summary>
internal sealed class MatchFinder(SqliteConnection connection, SearchQuery query, SearchScope scope)
{
    /// <summary>The deadline begins again after so many skipped matches, because a timeout would tell of them. About 10 ms.</summary>
    private const int SkippedAtOnce = 10_000;

    /// <summary>The deadline of a query of the index. 1 s.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(1);

    /// <summary>All matches in titles are needed, and FTS5 skips through the long list of a language twice as fast forwards.</summary>
    private bool ReadsForwards => scope.InTitles;

    /// <summary>Lazy: the index is read as far as the caller reads, unless it <see cref="ReadsForwards"/>.</summary>
    public IEnumerable<IndexEntry> Before(Guid? before, CancellationToken cancel)
    {
        using var soon = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var interrupting = soon.Token.Register(() => raw.sqlite3_interrupt(connection.Handle));
        var match = new IndexExpression(beginning => SearchVocabulary.StartingWith(beginning, connection)).Of(query, scope);
        soon.CancelAfter(Deadline); // only now, because the vocabulary has hidden words too
        var last = (Number: before is { } b ? SearchIndex.Number(b) : long.MaxValue, Id: before ?? Guid.Empty);
        var (first, end) = (scope.From is { } from ? SearchIndex.Number(from) : 0, last.Number);
        while (SearchIndex.Scalar(connection, SearchIndex.IdOfNumber, ("@number", end)) is not null)
            end++;
        end = Math.Min(end, scope.Until is { } until ? SearchIndex.Number(until) : long.MaxValue);
        // A post whose number was taken has a higher one. It waits here for its proper place, which is equal on all nodes.
        var waiting = new PriorityQueue<IndexEntry, (long Number, Guid Id)>(Comparer<(long, Guid)>.Create((x, y) => y.CompareTo(x)));
        if (scope.Gate is { ShowsPostsForModerators: true } && SearchIndex.Scalar(connection, "SELECT MIN(number) FROM entry") is < 0L)
            foreach (var (_, post) in Read(match, first - SearchIndex.Apart, Math.Min(end - SearchIndex.Apart, 0), soon))
                Add(post);
        foreach (var (number, post) in Read(match, first, end, soon))
        {
            Add(post);
            while (!ReadsForwards && waiting.TryPeek(out _, out var place) && place.Number >= number)
                yield return waiting.Dequeue();
        }
        while (waiting.Count > 0)
            yield return waiting.Dequeue();

        void Add(IndexEntry post)
        {
            if ((SearchIndex.Number(post.Id), post.Id) is var place && place.CompareTo(last) < 0)
                waiting.Enqueue(post, place);
        }
    }

    private IEnumerable<(long Number, IndexEntry Post)> Read(string? match, long first, long end, CancellationTokenSource soon)
    {
        var (tables, number) = match is null
            ? ("entry WHERE", "number")
            : ("word CROSS JOIN entry ON number = word.rowid WHERE word MATCH @match AND", "word.rowid");
        using var command = SearchIndex.Command(
            connection,
            $"""
            SELECT number, id, entry.topic, entry.author, is_first FROM {tables} {number} >= @first AND {number} < @end
            ORDER BY {number} {(ReadsForwards ? "ASC" : "DESC")}
            """,
            ("@match", match ?? ""),
            ("@first", first),
            ("@end", end)
        );
        soon.Token.ThrowIfCancellationRequested(); // only a running statement can be interrupted
        using var rows = command.ExecuteReader();
        for (var skipped = 0; rows.Read(); )
        {
            var post = IndexEntry.In(rows.Handle!);
            if (scope.Admits(post))
                yield return (rows.GetInt64(0), post);
            else if (++skipped % SkippedAtOnce == 0)
                soon.CancelAfter(Deadline);
        }
    }
}
