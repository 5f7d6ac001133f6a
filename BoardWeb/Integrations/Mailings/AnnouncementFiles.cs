using Connect.BoardWeb.Data;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Publishing.Files.Stores;
using Connect.Node.Files;
using Dapper;

namespace Connect.BoardWeb.Integrations.Mailings;

/// <summary>Reads the attachments of announcements. They are files of the sender, and get no readers on the board.</summary>
public sealed class AnnouncementFiles(BoardDatabase database, FileReader files, ContentStores stores)
{
    /// <summary>For all files together. Encoded, they stay below the 10 MB that Postfix accepts by default.</summary>
    public const int MaxBytes = 7_000_000;

    public const int MaxFiles = 10;

    /// <summary>Those of these files that the person can attach.</summary>
    public async Task<List<StoredFile>> OwnAsync(Guid person, IEnumerable<Guid> wanted, CancellationToken cancel) =>
        (await files.FindAsync([.. wanted.Distinct()], cancel)).FindAll(file => file.BelongsTo(person) && !file.IsHidden);

    /// <summary>Without those that were deleted since. Null while this node lacks one.</summary>
    public async Task<List<LetterFile>?> OfAsync(Announcement announcement, CancellationToken cancel)
    {
        const string Sql = "SELECT DISTINCT file_id FROM announcement_file WHERE announcement_id = @id";
        var ids = await database.ReadAsync(c => c.Query<byte[]>(Sql, new { id = Ids.Bytes(announcement.Id) }).AsList(), cancel);
        var found = await files.FindAsync(ids.ConvertAll(Ids.Of), cancel);
        return found.Count < ids.Count ? null : await ReadAsync(found.Where(file => !file.IsHidden), cancel);
    }

    public async Task<List<LetterFile>> ReadAsync(IEnumerable<StoredFile> attached, CancellationToken cancel)
    {
        List<LetterFile> read = [];
        foreach (var file in attached)
        {
            var bytes = await stores.BytesAsync(file.Whole, cancel);
            var routes = Mp4Routes.Of(file.Type, bytes.Length, (at, length) => Task.FromResult(bytes.AsSpan((int)at, length).ToArray()));
            read.Add(new(file.Name, file.Type, routes is null ? bytes : (await routes.WithoutAsync(bytes, 0)).ToArray()));
        }
        return read;
    }
}
