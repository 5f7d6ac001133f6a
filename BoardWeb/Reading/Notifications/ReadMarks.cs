using System.Data.Common;
using System.Threading.Channels;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Metrics;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>
/// Stores how far users have read. Each progress is a row, and the highest <c>up_to</c> for a user and subject is valid, also after a
/// partition. Pages only queue a read mark and do not wait until it is saved. If saving fails, the mark is dropped, and the next page view
/// sets it again.
/// </summary>
public sealed class ReadMarks(
    ReaderTopics reader,
    ChangeFeed feed,
    WriteBatcher writes,
    IWriteGate gate,
    BoardMetrics metrics,
    RowDates dates,
    TimeProvider time,
    ILogger<ReadMarks> log
) : BackgroundService
{
    /// <summary>The maximum number of waiting marks. Further marks are dropped.</summary>
    public const int MaxWaiting = 1024;

    /// <summary>The maximum number of rows in one write.</summary>
    private const int MaxBatch = 256;

    /// <summary>The time between two writes, so that fast reading of several pages needs only one row. 100 ms.</summary>
    private static readonly TimeSpan BatchPause = TimeSpan.FromMilliseconds(100);

    private readonly Channel<Mark> _queue = Channel.CreateBounded<Mark>(new BoundedChannelOptions(MaxWaiting) { SingleReader = true });

    /// <summary>Queues a read mark and returns immediately.</summary>
    /// <param name="subject">A topic, a channel, or the account itself for its notifications.</param>
    public void Add(Guid account, Guid subject, Guid upTo)
    {
        upTo = reader.MarkAt(subject, upTo);
        if (reader.HasRead(account, subject, upTo))
            return;
        if (!_queue.Writer.TryWrite(new(account, subject, upTo)))
            metrics.ReadMarksDropped.Inc();
    }

    /// <summary>As <see cref="Add"/>, but waits until the mark is saved or dropped.</summary>
    public Task AddAsync(Guid account, Guid subject, Guid upTo, CancellationToken cancel) =>
        SaveAsync([new(account, subject, upTo)], cancel);

    /// <summary>Saves a read mark, unless the user has already read this far.</summary>
    public Task<WriteResult> MarkAsync(Guid account, Guid subject, Guid upTo, CancellationToken cancel) =>
        MarkAsync([new(account, subject, upTo)], cancel);

    /// <summary>Saves a read mark that a client has sent, for each of these subjects, in one write.</summary>
    public async Task<Outcome> MarkAsync(Guid account, IReadOnlyCollection<Guid> subjects, Guid? upTo, CancellationToken cancel) =>
        WhyNot(upTo) is { } invalid ? invalid : await MarkAsync([.. subjects.Select(s => new Mark(account, s, upTo!.Value))], cancel);

    /// <summary>Why a read mark of a client is not valid; null if it is. A mark in the future would hide new posts.</summary>
    public Refusal? WhyNot(Guid? upTo) =>
        upTo switch
        {
            null => Refusal.Invalid("upTo", "Name the last post that was read."),
            { } id when id.Version != 7 || Uuid7.TimeOf(dates.Of(id)) > time.GetUtcNow() + Uuid7.MaxDrift => Refusal.Invalid(
                "upTo",
                "This is not a valid post id."
            ),
            _ => null,
        };

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var acting = Actor.OfJob("read marks").Begin();
        try
        {
            while (await _queue.Reader.WaitToReadAsync(stoppingToken))
            {
                await Task.Delay(BatchPause, stoppingToken);
                var marks = new Dictionary<(Guid, Guid), Mark>();
                while (marks.Count < MaxBatch && _queue.Reader.TryRead(out var mark))
                {
                    if (!marks.TryGetValue(mark.Key, out var other) || mark.UpTo.CompareTo(other.UpTo) > 0)
                        marks[mark.Key] = mark;
                }
                await SaveAsync(marks.Values, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Waiting marks are dropped. The next page view sets them again.
        }
    }

    private async Task SaveAsync(IReadOnlyCollection<Mark> marks, CancellationToken cancel)
    {
        try
        {
            if (gate.Closed is null)
            {
                await MarkAsync(marks, cancel);
                return;
            }
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancel.IsCancellationRequested)
        {
            // No caller waits for the result. Continue with the next marks after any error.
            if (e is not (DatabaseUnavailableException or TimeoutException or DbException))
                log.LogError(e, "{Count} read marks could not be saved.", marks.Count);
        }
        metrics.ReadMarksDropped.Inc(marks.Count);
    }

    private async Task<WriteResult> MarkAsync(IReadOnlyCollection<Mark> marks, CancellationToken cancel) =>
        await ForwardAsync(marks, cancel) is [_, ..] forward ? await WriteAsync(forward) : WriteResult.Unchanged;

    /// <summary>The marks that are higher than the saved ones.</summary>
    private async Task<List<Mark>> ForwardAsync(IReadOnlyCollection<Mark> marks, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        var saved = await reader.OfAsync(marks.Select(m => m.Key), cancel);
        return [.. marks.Select(m => m with { UpTo = reader.MarkAt(m.Subject, m.UpTo) }).Where(m => m.UpTo > saved[m.Key].Mark)];
    }

    private Task<WriteResult> WriteAsync(List<Mark> marks) =>
        writes.WriteAsync(new(next => [.. marks.Select(m => new NewReadMark(next(), m.Account, m.Subject, m.UpTo))]));

    private readonly record struct Mark(Guid Account, Guid Subject, Guid UpTo)
    {
        public (Guid, Guid) Key => (Account, Subject);
    }
}
