using System.Collections.Concurrent;
using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>A topic, and the channel in which it is now.</summary>
public readonly record struct TopicInChannel(Guid Topic, Guid Channel);

/// <summary>What a reader has done about a topic.</summary>
/// <param name="Mark">The last post that they have read: the highest mark of the topic, of its channel, and of the account itself, because
/// everything older than the account counts as read.</param>
/// <param name="Level">One of <see cref="NotificationLevel.All"/>.</param>
public readonly record struct ReaderTopic(Guid Mark, string Level);

/// <summary>
/// How far readers have read topics, and their notification levels. What a reader has needed once stays in memory, and rows that arrive
/// later are added to it. So most pages need no query, and still show everything that this node's server has.
/// </summary>
public sealed class ReaderTopics(BoardDatabase database, TopicDirectory directory, Uuid7 ids, TimeProvider time)
{
    /// <summary>When the entries need more memory, all are removed. 32 MiB.</summary>
    private const int MaxBytes = 32 << 20;

    /// <summary>The approximate size of an entry with its key.</summary>
    private const int EntryBytes = 160;

    /// <summary>If more rows have arrived from one origin, it is cheaper to remove all entries.</summary>
    private const int MaxArrived = 2000;

    /// <summary>After this time all entries are removed. Imported rows have old ids, which are not noticed. Ten minutes.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    private readonly SharedWork<(long Origin, Guid After, Guid Newest), List<Row>> _arriving = new();
    private volatile Table? _table;

    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<IReadOnlyDictionary<TopicInChannel, ReaderTopic>> OfAsync(
        Guid account,
        IReadOnlyCollection<TopicInChannel> topics,
        CancellationToken cancel
    )
    {
        var table = await CurrentAsync(cancel);
        // The entries exist before the query, so they also get the rows that arrive during it.
        var subjects = new Dictionary<Guid, ReaderSubject>();
        foreach (var (topic, channel) in topics)
            (subjects[topic], subjects[channel]) = (table.Entry(account, topic), table.Entry(account, channel));
        if (subjects.Where(s => !s.Value.IsComplete).Select(s => s.Key).ToList() is { Count: > 0 } missing)
        {
            Add(table, await database.ReadAsync(c => Read(c, account, missing), cancel));
            missing.ForEach(subject => subjects[subject].IsComplete = true);
        }
        var found = new Dictionary<TopicInChannel, ReaderTopic>(topics.Count);
        foreach (var place in topics)
        {
            var (topic, channel) = (subjects[place.Topic], subjects[place.Channel]);
            found[place] = new(new[] { account, topic.Mark, channel.Mark }.Max(), topic.Level);
        }
        return found;
    }

    /// <summary>The table, with all rows that have arrived. Concurrent calls can add the same rows, which changes nothing.</summary>
    private async Task<Table> CurrentAsync(CancellationToken cancel)
    {
        var version = database.Rows;
        if (await directory.ReadMarksSeenAsync(cancel) is not { } newest)
            return new(Watermarks.None, time.GetTimestamp(), version);
        if (_table is not { IsFull: false, Rows.HasEnded: false } table || time.GetElapsedTime(table.Since) > MaxAge)
            return _table = new(newest, time.GetTimestamp(), version);
        foreach (var (origin, last) in newest.Origins)
        {
            var after = table.Seen[origin];
            if (after >= last)
                continue;
            var rows = await _arriving.RunAsync(
                (origin, after, last),
                () => database.ReadAsync(c => Arrived(c, origin, after, last)),
                cancel
            );
            if (rows.Count >= MaxArrived)
                return _table = new(newest, time.GetTimestamp(), version);
            Add(table, rows);
            table.Seen = table.Seen.With(origin, last);
        }
        return table;
    }

    private void Add(Table table, List<Row> rows)
    {
        foreach (var row in rows)
        {
            // New ids must be higher than all ids that this node has read. Otherwise an older choice would win.
            if (row.Level is not null)
                ids.Observe(row.Id);
            table.Find(row.Account, row.Subject)?.Add(row.Level, row.Id);
        }
    }

    private static List<Row> Read(DbConnection connection, Guid account, List<Guid> subjects) =>
        Query(
            connection,
            """
            SELECT account_id, subject_id, NULL, MAX(up_to)
            FROM read_mark
            WHERE account_id = @account AND subject_id IN @subjects AND up_to <= @last
            GROUP BY account_id, subject_id
            UNION ALL
            SELECT account_id, topic_id, level, MAX(id)
            FROM attention
            WHERE account_id = @account AND topic_id IN @subjects AND id <= @last
            GROUP BY account_id, topic_id, level
            """,
            new
            {
                account = Ids.Bytes(account),
                subjects = subjects.Select(Ids.Bytes),
                last = ValidId.Last,
            }
        );

    private static List<Row> Arrived(DbConnection connection, long origin, Guid after, Guid newest) =>
        Query(
            connection,
            $"""
            (SELECT account_id, subject_id, NULL, up_to FROM read_mark
              WHERE node = @origin AND id > @after AND id <= @newest AND up_to <= @last LIMIT {MaxArrived})
            UNION ALL
            (SELECT account_id, topic_id, level, id FROM attention
              WHERE node = @origin AND id > @after AND id <= @newest LIMIT {MaxArrived})
            """,
            new
            {
                origin,
                after = Ids.Bytes(after),
                newest = Ids.Bytes(newest),
                last = ValidId.Last,
            }
        );

    private static List<Row> Query(DbConnection connection, string sql, object parameters) =>
        [
            .. connection
                .Query<(byte[] Account, byte[] Subject, string? Level, byte[] Id)>(sql, parameters)
                .Select(r => new Row(Ids.Of(r.Account), Ids.Of(r.Subject), r.Level, Ids.Of(r.Id))),
        ];

    /// <summary>A read mark or a level, as in <see cref="ReaderSubject.Add"/>.</summary>
    private readonly record struct Row(Guid Account, Guid Subject, string? Level, Guid Id);

    private sealed class Table(Watermarks seen, long since, RowsVersion rows)
    {
        private readonly ConcurrentDictionary<(Guid Account, Guid Subject), ReaderSubject> _entries = new();
        private int _count;

        /// <summary>The rows up to here have been added to all entries that existed then.</summary>
        public Watermarks Seen { get; set; } = seen;

        public long Since => since;

        public RowsVersion Rows => rows;

        public bool IsFull => _count > MaxBytes / EntryBytes;

        public ReaderSubject? Find(Guid account, Guid subject) => _entries.GetValueOrDefault((account, subject));

        public ReaderSubject Entry(Guid account, Guid subject)
        {
            if (Find(account, subject) is { } known)
                return known;
            Interlocked.Increment(ref _count);
            return _entries.GetOrAdd((account, subject), new ReaderSubject());
        }
    }
}
