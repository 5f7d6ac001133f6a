using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using Connect.Importers.Dumps;
using Connect.Importers.Forums;
using Connect.Importers.Forums.Discourse;
using Connect.Importers.Forums.NodeBb;

namespace Connect.BoardWeb.Tests.Integrations.Archive.PostgresForums;

/// <summary>Rows of a forum, which are written in the form of pg_dump. A table has the columns that its rows name.</summary>
internal class ForumTables(params string[] needed) : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("connect-forum-");
    private readonly List<DumpFile> _opened = [];
    private readonly SortedDictionary<string, List<Dictionary<string, object?>>> _tables = new(
        needed.ToDictionary(table => table, _ => new List<Dictionary<string, object?>>()),
        StringComparer.Ordinal
    );

    /// <summary>The files beside the dump, by their paths in the archive.</summary>
    public Dictionary<string, byte[]> Files { get; } = [];

    /// <summary>The properties of some objects. Later ones win.</summary>
    public static Dictionary<string, object?> Merge(params object?[] parts)
    {
        var row = new Dictionary<string, object?>();
        foreach (var part in parts.OfType<object>())
        {
            foreach (var property in part.GetType().GetProperties())
                row[property.Name] = property.GetValue(part);
        }

        return row;
    }

    public void Add(string table, params object?[] parts)
    {
        _tables.TryAdd(table, []);
        _tables[table].Add(Merge(parts));
    }

    /// <summary>Writes a backup in the form of Discourse, or only the compressed dump if there are no files.</summary>
    public string Save()
    {
        var path = Path.Combine(_folder.FullName, Guid.NewGuid() + (Files.Count > 0 ? ".tar.gz" : ".sql.gz"));
        File.WriteAllBytes(path, Files.Count > 0 ? Gzip(Archive()) : Gzip(Sql()));
        return path;
    }

    public (IOldForum Forum, FileFolder Files) Open()
    {
        var file = DumpFile.Read(Save(), [DiscourseForum.Layout, NodeBbForum.Layout]);
        _opened.Add(file);
        return (file.Dump.Layout == NodeBbForum.Layout ? new NodeBbForum(file.Dump) : new DiscourseForum(file.Dump), file.Files);
    }

    public IOldForum Read() => Open().Forum;

    public void Dispose()
    {
        _opened.ForEach(dump => dump.Dispose());
        _folder.Delete(true);
        GC.SuppressFinalize(this);
    }

    private byte[] Archive()
    {
        using var bytes = new MemoryStream();
        using (var tar = new TarWriter(bytes, TarEntryFormat.Gnu))
        {
            foreach (var (name, content) in Files.Prepend(new("dump.sql.gz", Gzip(Sql()))))
                tar.WriteEntry(new GnuTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(content) });
        }

        return bytes.ToArray();
    }

    private byte[] Sql()
    {
        var (tables, data) = (new StringBuilder(), new StringBuilder());
        foreach (var (table, rows) in _tables)
        {
            var columns = rows.SelectMany(row => row.Keys).DefaultIfEmpty("id").Distinct().ToList();
            var types = columns.Select(c =>
                $"    \"{c}\" {TypeOf(rows.Select(row => row.GetValueOrDefault(c)).FirstOrDefault(v => v != null))}"
            );
            tables.Append($"CREATE TABLE public.{table} (\n{string.Join(",\n", types)}\n);\n\n");
            data.Append($"COPY public.{table} (\"{string.Join("\", \"", columns)}\") FROM stdin;\n");
            foreach (var row in rows)
                data.AppendJoin('\t', columns.Select(column => Field(row.GetValueOrDefault(column)))).Append('\n');
            data.Append("\\.\n\n");
        }

        return Encoding.UTF8.GetBytes(
            $"--\n-- PostgreSQL database dump\n--\n\n{tables}{data}--\n-- PostgreSQL database dump complete\n--\n"
        );
    }

    private static string TypeOf(object? value) =>
        value switch
        {
            bool => "boolean",
            int or long => "bigint",
            DateTimeOffset => "timestamp without time zone",
            _ => "text",
        };

    private static string Field(object? value) =>
        value switch
        {
            null => @"\N",
            bool flag => flag ? "t" : "f",
            DateTimeOffset time => time.ToString("yyyy-MM-dd HH:mm:ss.ffffff", CultureInfo.InvariantCulture),
            _ => $"{value}"
                .Replace(@"\", @"\\", StringComparison.Ordinal)
                .Replace("\n", @"\n", StringComparison.Ordinal)
                .Replace("\r", @"\r", StringComparison.Ordinal)
                .Replace("\t", @"\t", StringComparison.Ordinal),
        };

    private static byte[] Gzip(byte[] content)
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.Fastest))
            gzip.Write(content);
        return bytes.ToArray();
    }
}
