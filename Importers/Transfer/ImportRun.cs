using System.Text.Json.Nodes;
using System.Threading.Channels;

namespace Connect.Importers.Transfer;

/// <summary>
/// Sends the objects of a file to a board in batches, and reads the next batch meanwhile. The board skips objects that it already has, so
/// an interrupted import can simply be started again.
/// </summary>
internal sealed class ImportRun(BoardClient board)
{
    /// <summary>The usual number of objects in a batch, and that for forums.</summary>
    public const int BatchItems = 200,
        LargeBatchItems = 1000;

    /// <summary>The maximum size of a batch in bytes: half of what the board accepts.</summary>
    public const int BatchBytes = 2 << 20;

    private const int BatchesAhead = 4;

    public int Items { get; init; } = BatchItems;

    /// <summary>In a dry run, the board says what it would answer. Otherwise a dry run only reads the file.</summary>
    public bool AsksInDryRun { get; init; }

    /// <summary>Opens the <see cref="FileContent.Place"/> of a large file.</summary>
    public Func<string, Stream?> OpenFile { get; init; } = _ => null;

    /// <param name="send">False for a dry run.</param>
    public async Task RunAsync(IArchiveSource source, ImportReport report, bool send, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var batches = Channel.CreateBounded<List<ArchiveItem>>(BatchesAhead);
        using var contents = new ContentSender(board, send, OpenFile);
        var reading = Task.Run(() => ReadAsync(Objects(), batches.Writer, stop.Token), CancellationToken.None);
        try
        {
            await foreach (var batch in batches.Reader.ReadAllAsync(cancel))
            {
                if (send || AsksInDryRun)
                    await SendAsync(batch, report, send, cancel);
            }
        }
        finally
        {
            await stop.CancelAsync();
            try
            {
                await reading;
            }
            catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
            {
                // The sending task has failed and reports the error itself.
            }
            report.Written += contents.Written;
            report.Known += contents.Known;
        }

        IAsyncEnumerable<ArchiveItem> Objects() =>
            send || AsksInDryRun
                ? contents.FilterAsync(source.Read(report, stop.Token), stop.Token)
                : source.Read(report, stop.Token).ToAsyncEnumerable();
    }

    private async Task ReadAsync(IAsyncEnumerable<ArchiveItem> items, ChannelWriter<List<ArchiveItem>> batches, CancellationToken cancel)
    {
        try
        {
            var (batch, bytes) = (new List<ArchiveItem>(), 0);
            await foreach (var item in items.WithCancellation(cancel))
            {
                if ((batch.Count >= Items || bytes + item.Line.Length > BatchBytes) && batch is not [.., { StaysWithNext: true }])
                {
                    await batches.WriteAsync(batch, cancel);
                    (batch, bytes) = ([], 0);
                }
                batch.Add(item);
                bytes += item.Line.Length;
                if (!item.EndsBatch)
                    continue;
                await batches.WriteAsync(batch, cancel);
                (batch, bytes) = ([], 0);
            }
            if (batch.Count > 0)
                await batches.WriteAsync(batch, cancel);
            batches.Complete();
        }
        catch (Exception e)
        {
            batches.Complete(e);
            throw;
        }
    }

    private async Task SendAsync(List<ArchiveItem> batch, ImportReport report, bool writes, CancellationToken cancel)
    {
        var body = new byte[batch.Sum(i => i.Line.Length + 1)];
        var at = 0;
        foreach (var item in batch)
        {
            item.Line.CopyTo(body.AsMemory(at));
            at += item.Line.Length;
            if (item.Line.Span[^1] != (byte)'\n')
                body[at++] = (byte)'\n';
        }
        var (answer, pending) = await (
            writes ? board.ImportAsync(body.AsMemory(0, at), cancel) : board.CheckImportAsync(body.AsMemory(0, at), cancel)
        );
        report.Written += (long?)answer["written"] ?? 0;
        report.Known += (long?)answer["known"] ?? 0;
        if (pending)
            report.Pending++;
        foreach (var refused in answer["refused"]?.AsArray().OfType<JsonObject>() ?? [])
            if ((int?)refused["line"] is { } line && line >= 1 && line <= batch.Count)
            {
                var (item, why) = (batch[line - 1], (string?)refused["why"] ?? "refused");
                report.Refuse(item.Offset, item.Name is null ? why : $"{item.Name}: {why}");
            }
    }
}
