using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>Keeps files out of the exports of others while their owners have put them nowhere, because they can be meant for a
/// conversation. What administrators have imported, or uploaded with a token for a person, is no secret from them.</summary>
public sealed class UnsentFiles(BoardDatabase database, FileReader files, FileMentions mentions, FilePlaceReader places)
{
    private static readonly string Candidates = $"""
        SELECT f.id FROM file f WHERE f.id IN @ids AND f.author_id NOT IN @owners AND f.node <> {ImportedRow.Origin}
          AND {FileReader.IsUnsent}
        """;

    /// <summary>The rows without such files, their uses and the decisions about them.</summary>
    /// <param name="rows">Rows of one table.</param>
    /// <param name="owners">The accounts whose unsent files the reader gets.</param>
    public async Task<List<NewRow>> FilterAsync(List<NewRow> rows, IEnumerable<Guid> owners, CancellationToken cancel)
    {
        if (rows is not [{ Table: var table }, ..] || FileColumnOf(table) is not { } column)
            return rows;
        var values = new { ids = rows.ConvertAll(row => Ids.Bytes(row.IdIn(column))), owners = owners.DefaultIfEmpty().Select(Ids.Bytes) };
        var unsent = await database.ReadAsync(c => c.Query<byte[]>(Candidates, values).Select(Ids.Of).ToHashSet(), cancel);
        if (unsent.Count == 0)
            return rows;
        // Documents, imported posts and the texts of the board record no use.
        await mentions.CompleteAsync(cancel);
        foreach (var file in await files.FindAsync([.. unsent], cancel))
            if (IsNamedByOwner(file) || (await places.ReadAsync(file, cancel)).IsOfBoard)
                unsent.Remove(file.Id);
        return rows.FindAll(row => !unsent.Contains(row.IdIn(column)));
    }

    private static string? FileColumnOf(Table table) =>
        table switch
        {
            _ when table == CoreTables.File => "id",
            _ when table == CoreTables.FileUse => "file_id",
            _ when table == CoreTables.Decision => "subject_id",
            _ => null,
        };

    /// <summary>Also true if there are too many texts to know, so that an export lacks no file that is shown.</summary>
    private bool IsNamedByOwner(StoredFile file) =>
        mentions.TextsWith(file)?.Any(text => text.Author == file.AuthorId) != false || mentions.DocumentsWith(file).Any();
}
