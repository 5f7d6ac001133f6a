using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Dapper;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Finds the places to which a deleted file would return. They can have been opened, and its post can have been moved.</summary>
public sealed class ReturningFiles(FileReader files, KnownFiles known, MoreReaders readers, BoardDatabase database)
{
    /// <summary>The question of <see cref="MoreReaders"/>; null if there is none, or if this is no deleted file.</summary>
    public async Task<Refusal?> QuestionAsync(Guid id, CancellationToken cancel)
    {
        if (await files.FindAsync([id], cancel) is not [var file] || file.State[DecisionProperty.Hidden] is not { Value.Length: > 0 } gone)
            return null;
        const string Sql = "SELECT topic_id FROM file_use WHERE file_id = @file GROUP BY topic_id HAVING MIN(id) > @gone";
        var parameters = new { file = Ids.Bytes(id), gone = Ids.Bytes(gone.Id) };
        var later = await database.ReadAsync(c => c.Query<byte[]>(Sql, parameters), cancel);
        var places = (await known.PlacesAsync(file, again: false, cancel)).Ever;
        return await readers.OfFileAsync(file.Name, [.. places.Except(later.Select(Ids.Of))], places, gone.Id, cancel);
    }
}
