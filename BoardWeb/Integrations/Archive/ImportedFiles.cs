using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing.Files.Stores;
using Connect.Node.Files;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>An imported file has contents of its own, which fit into the store for new files.</summary>
public sealed class ImportedFiles(ContentStores stores) : IImportRule
{
    public string Type => "file";

    public Table Table => CoreTables.File;

    public IEnumerable<SkippedRow> Skip(DbConnection connection, IReadOnlyList<ImportedRow> rows)
    {
        var files = rows.Where(r => r.Table == Table).ToList();
        var claims = new ContentClaims(connection, files.SelectMany(ContentClaims.Named).Select(content => content.Id));
        var (named, max) = (new HashSet<Guid>(), stores.Current.MaxBytes);
        foreach (var file in files)
        {
            var contents = ContentClaims.Named(file);
            var owners = contents.SelectMany(content => claims.FilesOf(content.Id)).Select(owner => owner.File).ToList();
            if (owners.Contains(file.Id))
                yield return new(file, null); // another import has just written it
            else if (owners.Count > 0 || contents.Exists(content => claims.IsClosed(content.Id) || named.Contains(content.Id)))
                yield return new(file, $"The content of {file["name"]} belongs to another file.");
            else if (contents[0].Size > max)
                yield return new(
                    file,
                    $"{file["name"]} has more than {max >> 20} MiB, which is the limit of the database. "
                        + "Store files in a bucket (docs/use/files.md), then repeat the import."
                );
            else
                named.UnionWith(contents.Select(content => content.Id));
        }
    }
}

/// <summary>An imported part only fills a gap in an imported content. Otherwise it could replace bytes, or make a file incomplete.
/// </summary>
public sealed class ImportedParts : IImportRule
{
    public string Type => "file-part";

    public Table Table => CoreTables.FilePart;

    public IEnumerable<SkippedRow> Skip(DbConnection connection, IReadOnlyList<ImportedRow> rows)
    {
        var parts = rows.Where(r => r.Table == Table).Select(r => (Row: r, Content: r.IdIn("content_id"), Number: (long)r["number"]!));
        var contents = parts.GroupBy(part => part.Content).ToList();
        var claims = new ContentClaims(connection, contents.Select(content => content.Key));
        var present = connection
            .Query<(byte[] Content, long Number)>(
                "SELECT content_id, number FROM file_part WHERE content_id IN @ids AND content_id > " + ContentPlaces.NoContent,
                new { ids = contents.Select(content => Ids.Bytes(content.Key)) }
            )
            .Select(part => (Ids.Of(part.Content), part.Number))
            .ToHashSet();
        foreach (var (row, content, number) in contents.SelectMany(group => group))
        {
            if (claims.IsClosed(content) || !present.Add((content, number)))
                yield return new(row, null);
            else if (claims.FilesOf(content).Any(file => number >= FileRules.PartsOf(file.Size)))
                yield return new(row, "This part lies behind the end of its file.");
            else if (number >= FileRules.PartsOf(FileRules.MaxDatabaseBytes))
                yield return new(
                    row,
                    $"Parts go into the database, which takes files of at most {FileRules.MaxDatabaseBytes >> 20} MiB. "
                        + "Store files in a bucket (docs/use/files.md), and use 'connect import'."
                );
        }
    }
}
