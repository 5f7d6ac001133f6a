using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing.Files.Stores;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>A file whose content is being written.</summary>
/// <param name="After">The rows that finish it must be later than this id, whatever the clocks say. Otherwise it would expire.</param>
public sealed record OpenUpload(OpenContent Content, Guid Author, Guid After);

/// <summary>Writes the rows that begin and end an upload that takes long. In between, it counts against the quotas of its author.</summary>
public sealed class OpenUploads(
    ContentStores stores,
    FileQuotas quotas,
    FileReader files,
    WriteBatcher writes,
    BoardDatabase database,
    Uuid7 ids
)
{
    /// <returns>One of both is null.</returns>
    public Task<(OpenUpload? Upload, UploadResult? Refusal)> BeginAsync(ClaimsPrincipal user, long size, CancellationToken cancel)
    {
        var (author, store) = (Identity.AccountOf(user)!.Value, stores.Current);
        return quotas.InTurnAsync(author, ReserveAsync, cancel);

        async Task<(OpenUpload? Upload, UploadResult? Refusal)> ReserveAsync()
        {
            if (await quotas.WhyNotAsync(quotas.LimitsIn(store), user, size, isBegun: false, cancel) is { } refusal)
                return (null, refusal);
            var content = await stores.BeginAsync(store, ids.Next(), size, author, cancel);
            return (new OpenUpload(content, author, ids.Next()), null);
        }
    }

    /// <summary>Makes the file of a complete content. If this node has one already, that is the result.</summary>
    /// <param name="name">The stored name.</param>
    public async Task<UploadResult> FinishAsync(OpenUpload upload, string name, FileKind kind, byte[] hash)
    {
        var (content, author, after) = upload;
        var result = await writes.WriteAsync(
            new(
                next =>
                {
                    var file = new NewFile(next(), author, name, kind.Type, hash, new(content.Id, content.Size, 0, 0), null);
                    return [file, NewFileUse.OfUpload(next(), file.Id, author), content.PlaceRow(next())];
                },
                new UniqueValue(CoreTables.ContentPlace.Name, "content_id", Ids.Bytes(content.Id))
            )
            {
                After = after,
                Everywhere = true, // a repetition through another node must find the file
            }
        );
        return new(await FileOfAsync(upload, CancellationToken.None) ?? throw new NotArrivedException(), result, null);
    }

    /// <summary>The result of an upload that is finished; null if it is not.</summary>
    public async Task<UploadResult?> FinishedAsync(OpenUpload upload, CancellationToken cancel) =>
        await FileOfAsync(upload, cancel) is { } file ? await AgainAsync(file) : null;

    /// <summary>The result for a file that its author has uploaded before; null if they have not.</summary>
    public async Task<UploadResult?> SameAsync(Guid author, string name, byte[] hash, CancellationToken cancel) =>
        await files.SameAsync(author, name, hash, cancel) is { IsHidden: false } same ? await AgainAsync(same) : null;

    /// <summary>Gives an upload up, so that it no longer counts against quotas. Its pieces stay until it expires.</summary>
    public Task<WriteResult> EndAsync(OpenUpload upload) =>
        writes.WriteAsync(
            new(
                next => [new NewRow(next(), CoreTables.UploadEnd, [upload.Content.Id])],
                new UniqueValue(CoreTables.UploadEnd.Name, "content_id", Ids.Bytes(upload.Content.Id))
            )
        );

    public async Task<bool> HasEndedAsync(OpenUpload upload, CancellationToken cancel) =>
        await database.ReadAsync(
            c => c.ExecuteScalar<long>("SELECT COUNT(*) FROM upload_end WHERE content_id = @id", new { id = Ids.Bytes(upload.Content.Id) }),
            cancel
        ) > 0;

    private async Task<UploadResult> AgainAsync(StoredFile file) =>
        new(file, await writes.WriteAsync(Write.Again(CoreTables.File.Name, file.Id)), null);

    /// <summary>The first one, if two nodes have finished the upload.</summary>
    private async Task<StoredFile?> FileOfAsync(OpenUpload upload, CancellationToken cancel)
    {
        const string Sql = "SELECT id FROM file WHERE content_id = @content ORDER BY id LIMIT 1";
        var values = new { content = Ids.Bytes(upload.Content.Id) };
        if (await database.ReadAsync(c => c.ExecuteScalar<byte[]?>(Sql, values), cancel) is not { } id)
            return null;
        return (await files.FindAsync([Ids.Of(id)], cancel)).FirstOrDefault() ?? throw new NotArrivedException();
    }
}
