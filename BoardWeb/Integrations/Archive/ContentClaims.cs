using System.Data.Common;
using System.Globalization;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>Whom some contents belong to. An import must neither change the bytes of a content, nor show them as another file.</summary>
internal sealed class ContentClaims
{
    /// <summary>The author of the uploads of imports. No account has this id, so they use nobody's quota.</summary>
    public static readonly Guid Importer = Guid.Empty;

    /// <summary>The empty id is that of all dropped parts.</summary>
    private readonly HashSet<Guid> _closed = [Guid.Empty];
    private readonly ILookup<Guid, (Guid File, long Size)> _files;

    /// <param name="contents">At least one.</param>
    public ContentClaims(DbConnection connection, IEnumerable<Guid> contents)
    {
        var wanted = new { ids = contents.Distinct().Select(Ids.Bytes).ToList(), importer = Ids.Bytes(Importer) };
        var closed =
            $"SELECT DISTINCT content_id FROM file_part WHERE content_id IN @ids AND node <> {ImportedRow.Origin}"
            + " UNION SELECT content_id FROM content_place WHERE content_id IN @ids"
            + " UNION SELECT content_id FROM upload WHERE content_id IN @ids AND NOT (author_id <=> @importer)";
        _closed.UnionWith(connection.Query<byte[]>(closed, wanted).Select(Ids.Of));
        var files = connection
            .Query<(byte[] Content, byte[] File, long Size, long Node)>(
                "SELECT content_id, id, size, node FROM file WHERE content_id IN @ids "
                    + "UNION ALL SELECT shown_id, id, shown_size, node FROM file WHERE shown_id IN @ids",
                wanted
            )
            .AsList();
        _closed.UnionWith(files.Where(file => file.Node != ImportedRow.Origin).Select(file => Ids.Of(file.Content)));
        _files = files.ToLookup(file => Ids.Of(file.Content), file => (Ids.Of(file.File), file.Size));
    }

    /// <summary>The one or two contents of a row of <see cref="CoreTables.File"/>, with their sizes in bytes.</summary>
    public static List<(Guid Id, long Size)> Named(NewRow file)
    {
        List<(Guid Id, long Size)> contents = [(file.IdIn("content_id"), SizeIn("size"))];
        if (file["shown_id"] is byte[] shown && Ids.Of(shown) != contents[0].Id)
            contents.Add((Ids.Of(shown), SizeIn("shown_size")));
        return contents;

        long SizeIn(string column) => Convert.ToInt64(file[column], CultureInfo.InvariantCulture);
    }

    /// <summary>The board itself has written the content, or it is complete and has a place. An import adds nothing to it.</summary>
    public bool IsClosed(Guid content) => _closed.Contains(content);

    /// <summary>The stored files that name the content, each with the size that it gives.</summary>
    public IEnumerable<(Guid File, long Size)> FilesOf(Guid content) => _files[content];
}
