using System.Data.Common;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>An imported picture of a gallery has a thumbnail and an original of its own. Otherwise it could show the private original or
/// file of somebody else.</summary>
public sealed class ImportedPictures : IImportRule
{
    public string Type => "document";

    public Table Table => CoreTables.Document;

    /// <summary>Null if the document is no picture.</summary>
    internal static PictureVersions? PictureIn(NewRow document) =>
        ((string)document["collection"]!).StartsWith(PictureVersions.Collections, StringComparison.Ordinal)
            ? PictureVersions.In(document["body"] as string)
            : null;

    public IEnumerable<SkippedRow> Skip(DbConnection connection, IReadOnlyList<ImportedRow> rows)
    {
        var named = rows.Where(row => row.Table == Table)
            .SelectMany(row => PictureIn(row)?.Contents() ?? [], (row, content) => (Row: row, Content: content.Id))
            .ToList();
        if (named.Count == 0)
            return [];
        var claims = new ContentClaims(connection, named.Select(one => one.Content));
        return named
            .Where(one => claims.IsClosed(one.Content) || claims.FilesOf(one.Content).Any())
            .Where(one => !HasAlready(connection, one.Row, one.Content))
            .DistinctBy(one => one.Row.Id)
            .Select(one => new SkippedRow(one.Row, "The thumbnail or the original of this picture belongs to another file."));
    }

    /// <summary>The gallery has the same file with this content in the same role, as under an earlier key.</summary>
    private static bool HasAlready(DbConnection connection, NewRow row, Guid content)
    {
        const string Sql = "SELECT body FROM document WHERE collection = @collection AND body LIKE @text";
        return connection
            .Query<string>(Sql, new { collection = row["collection"], text = $"%{content}%" })
            .Any(body => RoleIn(PictureVersions.In(body)) == RoleIn(PictureIn(row)));

        (Guid?, bool, bool) RoleIn(PictureVersions? picture) =>
            (picture?.File, picture?.Thumbnail?.Id == content, picture?.Original?.Id == content);
    }
}
