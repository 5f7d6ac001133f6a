using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>
/// Reads the topics of the <see cref="TopicDirectory"/> again when a <see cref="RowsVersion"/> ends, while pages go on using them. Reading
/// all takes many seconds on a large board. So restricted and recently active topics have a loop of their own, which never waits for that.
/// </summary>
public sealed class TopicRenewal(BoardDatabase database, TopicDirectory directory, ILogger<TopicRenewal> log) : BackgroundService
{
    /// <summary>The number of topics in one query. It is small, because pages wait for it.</summary>
    private const int ReadAtOnce = 250;

    /// <summary>The topics of so many of the latest posts are urgent. They fill the first pages of lists.</summary>
    private const int LatestPosts = 500;

    /// <summary>How often all topics are read anyway, for changes by hand that the daemon does not know. Ten minutes.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private long _completed;

    /// <summary>Raised when pages may show something else because a version has ended. Handlers must return immediately.</summary>
    public event Action? Renewed;

    /// <summary>The latest <see cref="RowsVersion.Number"/> for which all topics have been read.</summary>
    public long Completed => Interlocked.Read(ref _completed);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            var rows = await directory.Loaded.WaitAsync(stoppingToken);
            Interlocked.Exchange(ref _completed, rows.Number);
            await Task.WhenAll(
                RepeatAsync(ReadUrgentAsync, rows, Timeout.InfiniteTimeSpan, stoppingToken),
                RepeatAsync(ReadAllAsync, rows, Interval, stoppingToken)
            );
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    private async Task RepeatAsync(Func<CancellationToken, Task> read, RowsVersion done, TimeSpan interval, CancellationToken cancel)
    {
        while (true)
        {
            await done.WaitAsync(interval, cancel);
            var rows = database.Rows;
            try
            {
                await read(cancel);
                if (rows != done && rows.ChangedAt is not null)
                    Renewed?.Invoke();
                done = rows;
            }
            catch (Exception e) when (e is not OperationCanceledException || !cancel.IsCancellationRequested)
            {
                if (e is not (DatabaseUnavailableException or DbException))
                    log.LogError(e, "Topics cannot be read again");
                await Task.Delay(RetryInterval, cancel);
            }
        }
    }

    private async Task ReadUrgentAsync(CancellationToken cancel)
    {
        // Bans, roles and the audiences of channels need not wait for any topic.
        await directory.OutdateAsync(cancel);
        await ReadAsync(await database.ReadAsync(Urgent, cancel), cancel);
    }

    private async Task ReadAllAsync(CancellationToken cancel)
    {
        var (rows, topics) = (database.Rows, directory.Known!.AllIds());
        await foreach (var ids in directory.AllIdsAsync(cancel))
            topics.UnionWith(ids);
        await ReadAsync(topics.OrderDescending(), cancel);
        Interlocked.Exchange(ref _completed, rows.Number);
    }

    private async Task ReadAsync(IEnumerable<Guid> topics, CancellationToken cancel)
    {
        foreach (var some in topics.Chunk(ReadAtOnce))
            await directory.RereadAsync([.. some], cancel);
        await directory.OutdateAsync(cancel);
    }

    /// <summary>The topics with a row that can take readers away, and those of the latest posts. The latest change is first.</summary>
    private List<Guid> Urgent(DbConnection connection)
    {
        var left = database.HasPrivatePlaces(connection) ? "UNION ALL SELECT topic_id, id FROM participant WHERE NOT present" : "";
        var topics = connection.Query<byte[]>(
            $"""
            SELECT topic_id FROM (
              (SELECT topic_id, id FROM post ORDER BY id DESC LIMIT {LatestPosts})
              UNION ALL SELECT t.id, d.id FROM decision d STRAIGHT_JOIN topic t ON t.id = d.subject_id WHERE d.property IN @Properties
              {left}
            ) changes GROUP BY topic_id ORDER BY MAX(id) DESC
            """,
            new { TopicEntryReader.Properties }
        );
        return [.. topics.Select(Ids.Of)];
    }
}
