using System.Buffers;
using System.Data.Common;
using System.Text.Encodings.Web;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>
/// Exports the board as JSON, one object per line: a header, all objects by type and id, and an end line that proves that the export is
/// complete. An export of the whole board contains no private conversations. It reads pages by key and is not a snapshot: changes during
/// the export may be missing.
/// </summary>
public sealed class BoardExport(BoardDatabase database, BoardImport boardImport, TimeProvider time)
{
    /// <summary>The number of rows in a page.</summary>
    private const int PageRows = 200;

    /// <summary>The number of file parts in a page: 1 MiB.</summary>
    private const int PageParts = 16;

    /// <summary>The number of rows that one query searches for an author, because authors have no index.</summary>
    private const int MaxSearched = 10_000;

    private static readonly JsonWriterOptions Written = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <param name="author">Exports only the data of this account; null exports everything.</param>
    /// <param name="begin">Called after the first query succeeded and before the first output.</param>
    /// <param name="onlyShared">Leaves out private conversations also for one account.</param>
    /// <exception cref="DatabaseUnavailableException">The server did not answer after several attempts.</exception>
    public async Task WriteAsync(Stream output, Guid? author, Action begin, CancellationToken cancel, bool onlyShared = false)
    {
        var ring = await ExportRetry.ReadAsync(() => boardImport.RingAsync(cancel), cancel);
        begin();
        var buffer = new ArrayBufferWriter<byte>();
        await using var json = new Utf8JsonWriter(buffer, Written);
        json.WriteStartObject();
        json.WriteString("type", BoardImport.Header);
        json.WriteNumber("version", 1);
        json.WriteString("ring", ring);
        json.WriteString("at", time.GetUtcNow());
        if (author is { } whose)
            json.WriteString("account", whose);
        json.WriteEndObject();
        await NextLineAsync();
        var objects = 0L;
        var hasPrivatePlaces = await ExportRetry.ReadAsync(() => database.ReadAsync(database.HasPrivatePlaces, cancel), cancel);
        foreach (var kind in ArchivedKind.All.Where(k => k != ArchivedKind.FilePart))
        {
            if (!await ExportRetry.ReadAsync(() => database.ReadAsync(c => database.HasTable(c, kind.Table), cancel), cancel))
                continue;
            for (var after = Guid.Empty; ; )
            {
                // Write a page only after it was read completely, because reading can be repeated.
                var page = await ExportRetry.ReadAsync(
                    () => database.ReadAsync(c => Page(c, kind, after, author, (author is null || onlyShared) && hasPrivatePlaces), cancel),
                    cancel
                );
                foreach (var content in page.Contents)
                    await PartsAsync(content);
                await output.WriteAsync(page.Text, cancel);
                objects += page.Rows;
                if (page.Next is not { } next)
                    break;
                after = next;
            }
        }
        json.WriteStartObject();
        json.WriteString("type", BoardImport.End);
        json.WriteNumber("objects", objects);
        json.WriteEndObject();
        await NextLineAsync();

        // The content of a file comes before the file.
        async Task PartsAsync(byte[] content)
        {
            for (var first = 0; ; first += PageParts)
            {
                var parts = await ExportRetry.ReadAsync(
                    () =>
                        database.ReadAsync(
                            c =>
                                Rows(
                                    c,
                                    ArchivedKind.FilePart,
                                    "x.content_id = @content AND x.number >= @first AND x.number < @end ORDER BY x.number",
                                    new
                                    {
                                        content,
                                        first,
                                        end = first + PageParts,
                                    }
                                ),
                            cancel
                        ),
                    cancel
                );
                await output.WriteAsync(parts.Text, cancel);
                objects += parts.Rows;
                if (parts.Rows < PageParts)
                    return;
            }
        }

        async Task NextLineAsync()
        {
            await json.FlushAsync(cancel);
            json.Reset();
            buffer.Write("\n"u8);
            await output.WriteAsync(buffer.WrittenMemory, cancel);
            buffer.ResetWrittenCount();
        }
    }

    private static Exported Page(DbConnection connection, ArchivedKind kind, Guid after, Guid? author, bool withoutConversations)
    {
        var until =
            author is null || kind.Author == "id"
                ? null
                : connection.QueryFirstOrDefault<byte[]>(
                    $"SELECT id FROM {kind.Table} WHERE id > @after ORDER BY id LIMIT 1 OFFSET {MaxSearched - 1}",
                    new { after = Ids.Bytes(after) }
                );
        var page = Rows(
            connection,
            kind,
            $"""
            x.id > @after {(until is null ? "" : "AND x.id <= @until")} {(
                author is null ? "" : $"AND {kind.IsOwn}"
            )} AND {kind.Counts} {(withoutConversations ? $"AND {kind.IsShared}" : "")} ORDER BY x.id LIMIT {PageRows}
            """,
            new
            {
                after = Ids.Bytes(after),
                until,
                author = author is { } a ? Ids.Bytes(a) : null,
            }
        );
        return page with
        {
            Next =
                page.Rows == PageRows ? page.Next
                : until is null ? null
                : Ids.Of(until),
        };
    }

    private static Exported Rows(DbConnection connection, ArchivedKind kind, string which, object parameters)
    {
        var (text, contents) = (new ArrayBufferWriter<byte>(), new List<byte[]>());
        using var json = new Utf8JsonWriter(text, Written);
        var (rows, last) = (0, (Guid?)null);
        using var found = (DbDataReader)
            connection.ExecuteReader(
                $"SELECT x.id, {string.Join(", ", kind.Fields.Select(f => f.Value))} FROM {kind.Table} x WHERE {which}",
                parameters
            );
        while (found.Read())
        {
            kind.Write(json, found);
            json.Flush();
            json.Reset();
            text.Write("\n"u8);
            if (kind == ArchivedKind.File)
                contents.AddRange(new[] { found["content_id"], found["shown_id"] }.OfType<byte[]>());
            last = Ids.Of((byte[])found[0]);
            rows++;
        }
        return new(text.WrittenMemory, rows, last, contents);
    }

    /// <summary>A page of the export.</summary>
    /// <param name="Next">The cursor of the next page; null at the end.</param>
    /// <param name="Contents">The content ids of the files in this page.</param>
    private sealed record Exported(ReadOnlyMemory<byte> Text, int Rows, Guid? Next, IReadOnlyList<byte[]> Contents);
}
