using System.Data.Common;
using System.Threading.Channels;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Previews;

/// <summary>Hands posts to the <see cref="PreviewWriter"/> after this node has saved, edited, approved or restored them. So one node
/// fetches, and neither readers nor imports cause a request. The queue is in memory; <see cref="MissedPreviews"/> finds the posts that
/// are lost from it.</summary>
public sealed partial class PreviewWork(PreviewSwitch previews, PreviewWriter writer, WriteBatcher writes, ILogger<PreviewWork> log)
    : BackgroundService
{
    /// <summary>Further posts get no previews.</summary>
    private const int MaxWaiting = 1000;

    /// <summary>A slow site delays only one of them.</summary>
    private const int Workers = 4;

    private readonly Channel<Guid> _waiting = Channel.CreateBounded<Guid>(MaxWaiting);
    private int _unfinished;

    /// <summary>All posts that this node has acknowledged are done.</summary>
    public bool IsIdle => Volatile.Read(ref _unfinished) == 0;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        writes.Written += AddAll;
        return base.StartAsync(cancellationToken);
    }

    /// <param name="subject">A post, or a topic for its first post.</param>
    public void Add(Guid subject)
    {
        Interlocked.Increment(ref _unfinished);
        if (!_waiting.Writer.TryWrite(subject))
            Interlocked.Decrement(ref _unfinished);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(Enumerable.Range(0, Workers).Select(_ => WorkAsync(stoppingToken)));

    private static Guid? SubjectOf(NewRow row) =>
        row switch
        {
            { IsImported: true } => null,
            _ when row.Table == CoreTables.Post && HasAddress(row) => row.Id,
            _ when row.Table == CoreTables.PostRevision && (row["kind"] is RevisionKind.Restore || HasAddress(row)) => row.IdIn("post_id"),
            NewDecision { Property: DecisionProperty.Review, Value: Approval.Approved } approval => approval.Subject,
            _ => null,
        };

    private static bool HasAddress(NewRow row) => row["body"] is string body && PreviewAddress.MayBeIn(body);

    private void AddAll(IReadOnlyList<NewRow> rows)
    {
        if (!previews.IsOn)
            return;
        foreach (var subject in rows.Select(SubjectOf).OfType<Guid>())
            Add(subject);
    }

    private async Task WorkAsync(CancellationToken cancel)
    {
        using var acting = Actor.OfJob("previews").Begin();
        await foreach (var subject in _waiting.Reader.ReadAllAsync(cancel))
        {
            try
            {
                await writer.CompleteAsync(subject, cancel);
            }
            catch (Exception e) when (e is DatabaseUnavailableException or DbException)
            {
                LogNotSaved(subject, e.Message);
            }
            catch (Exception e) when (!cancel.IsCancellationRequested)
            {
                // No page of another site may stop the board.
                LogFailure(e, subject);
            }
            finally
            {
                Interlocked.Decrement(ref _unfinished);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "The previews of the post {Post} were not saved: {Reason}")]
    private partial void LogNotSaved(Guid post, string reason);

    [LoggerMessage(LogLevel.Error, "The previews of the post {Post} are skipped after an unexpected error")]
    private partial void LogFailure(Exception error, Guid post);
}
