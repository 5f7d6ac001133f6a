using System.Data.Common;
using Connect.Backup.Format;
using Connect.Backup.Snapshots;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Tables;
using Connect.RingDaemon.Replication.Tables;
using Dapper;

namespace Connect.Backup.Objects;

/// <summary>A content that is in the bucket.</summary>
/// <param name="Key">That of its object.</param>
/// <param name="After">New rows of the content count only if their ids are later than this one.</param>
internal sealed record BucketContent(Guid Id, string Key, long Size, Guid After, bool IsErased)
{
    /// <summary>A message names at most so many. With wrong settings, all objects seem to be lost.</summary>
    private const int MostNamed = 100;

    /// <summary>All of them on a server, in the order of their ids.</summary>
    public static List<BucketContent> On(DbConnection connection)
    {
        if (TableReader.SchemaStep(connection, connection.Database) < CoreTables.ContentPlace.Step)
            return [];
        var rows = connection
            .Query<(byte[] Content, string Key, long Size, byte[] Id, byte[]? LastPart, bool IsRemoved)>(
                $"""
                SELECT m.content_id, m.object_key, m.size, m.id, IF({ValidId.Is("m.last_part")}, m.last_part, NULL),
                  EXISTS (SELECT 1 FROM removed_object r WHERE r.content_id = m.content_id AND r.object_key = m.object_key)
                FROM content_place m WHERE {ValidId.Is("m.id")}
                  AND EXISTS (SELECT 1 FROM content_place b WHERE b.content_id = m.content_id AND b.object_key <> '')
                ORDER BY m.content_id, m.id DESC
                """,
                commandTimeout: BoardServer.TableSeconds
            )
            .AsList();
        var erased = rows.Count == 0 ? [] : Erased(connection);
        List<BucketContent> contents = [];
        foreach (var places in rows.GroupBy(row => Uuid7.FromBytes(row.Content)))
        {
            var (latest, isErased) = (places.First(), erased.Contains(places.Key));
            var stored = places.Where(place => place.Key.Length > 0 && !place.IsRemoved).Select(place => place.Key).FirstOrDefault();
            var key = latest.Key;
            // After two moves have crossed, the latest row names a copy that the other move has dropped.
            if (!isErased && key != (stored ?? ""))
                key = HasAllParts(connection, latest.Content, latest.Size) ? "" : stored ?? key;
            var after = places.SelectMany(place => new[] { place.Id, place.LastPart ?? place.Id }).Max(Uuid7.FromBytes);
            if (key.Length > 0)
                contents.Add(new(places.Key, key, latest.Size, after, isErased));
        }
        return contents;
    }

    /// <summary>For the header of a backup; null if no row names the bucket.</summary>
    /// <param name="key">Gets the <see cref="BackupObjects.Key"/>, which can take a second.</param>
    /// <param name="has">Whether the backup has a content.</param>
    public static BackupObjects? ObjectsOf(IReadOnlyList<BucketContent> contents, Func<string> key, Func<BucketContent, bool> has)
    {
        var kept = contents.Where(content => !content.IsErased).ToLookup(has);
        return contents.Count == 0 ? null : new(key(), kept[true].ToDictionary(c => c.Id, c => c.Size), [.. kept[false].Select(c => c.Id)]);
    }

    /// <summary>The key, the size and the files of the first of these contents, for people.</summary>
    public static List<string> Describe(DbConnection connection, IEnumerable<Guid> contents)
    {
        var named = On(connection).IntersectBy(contents, content => content.Id).Take(MostNamed).ToList();
        var files = connection
            .Query<(byte[] Id, byte[] Content)>(
                "SELECT id, content_id FROM file WHERE content_id IN @ids UNION SELECT id, shown_id FROM file WHERE shown_id IN @ids",
                new { ids = named.ConvertAll(content => Uuid7.ToBytes(content.Id)) }
            )
            .ToLookup(file => Uuid7.FromBytes(file.Content), file => $", /f/{Uuid7.FromBytes(file.Id)}");
        return named.ConvertAll(content => $"{content.Key} ({content.Size} bytes{string.Concat(files[content.Id])})");
    }

    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(Bucket bucket, CancellationToken cancel) =>
        Size == 0 ? AsyncEnumerable.Empty<ReadOnlyMemory<byte>>() : bucket.ReadAsync(Key, 0, Size, cancel);

    private static bool HasAllParts(DbConnection connection, byte[] content, long size) =>
        connection.ExecuteScalar<long>(
            $"SELECT COUNT(DISTINCT p.number) FROM file_part p WHERE p.content_id = @content AND {ContentPlaces.Keeps("p")}",
            new { content }
        ) == FileRules.PartsOf(size);

    /// <summary>An object is erased by the rules for parts.</summary>
    private static HashSet<Guid> Erased(DbConnection connection) =>
        [
            .. CoreTables
                .FilePart.Erasure.SelectMany(rule =>
                    connection.Query<string>(
                        $"SELECT HEX(z.found) FROM ({ErasedContent.Through(rule)}) z WHERE LENGTH(z.found) = 16",
                        commandTimeout: BoardServer.TableSeconds
                    )
                )
                .Select(id => Guid.ParseExact(id, "N")),
        ];
}
