using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>A number of files and their size.</summary>
public readonly record struct SpaceUse(long Files, long Bytes)
{
    public static SpaceUse Sum(IEnumerable<SpaceUse> parts) =>
        parts.Aggregate(default(SpaceUse), (sum, part) => new(sum.Files + part.Files, sum.Bytes + part.Bytes));
}

/// <summary>The files of one media type in one store.</summary>
public sealed record SpaceOfType(string Type, bool IsInBucket, SpaceUse Use);

public sealed record SpaceOfPerson(Guid Id, string Name, SpaceUse Use);

/// <param name="Id">Moderators can read an unused file if they know its id. So pages name it by its <paramref name="Content"/>.</param>
/// <param name="Name">Null if the file is not used yet. It can be meant for a conversation.</param>
/// <param name="AuthorId">Null for an unsent file. Otherwise its leaving the list would tell who has sent a message.</param>
public sealed record LargeFile(Guid Id, Guid Content, string? Name, string Type, long Bytes, Guid? AuthorId, string? Author);

/// <summary>Says what uses the space for files. Deleted files count until they are erased. Files of conversations are only in the
/// sums of the board.</summary>
public sealed class FileSpace(BoardDatabase database, TimeProvider time)
{
    /// <summary>The length of the lists of people and of files.</summary>
    public const int Listed = 20;

    /// <summary>The number of files that one query reads. It must end within the deadline of a page.</summary>
    private const int SummedAtOnce = 2000;

    private const string InRange = "f.id > @after AND f.id <= @last";

    private const string Bytes = "CAST(COALESCE(SUM(f.size + f.shown_size), 0) AS SIGNED)";

    private const string IsOpen = "NOT EXISTS (SELECT 1 FROM content_place m WHERE m.content_id = u.content_id)";

    private static readonly string IsKept = $"NOT {Folding.Ever("f.id", Erasure.Property)}";

    /// <summary>Of the files from one upload, an unused one is listed only if it is the first and no other is used.</summary>
    private static readonly string IsListed = $"""
        {IsKept} AND NOT {FileReader.HasPrivateUse} AND NOT ({FileReader.IsUnused}
          AND EXISTS (SELECT 1 FROM {FileReader.Twins} WHERE {FileReader.IsTwin}
            AND (t.id < f.id OR EXISTS (SELECT 1 FROM file_use o WHERE o.file_id = t.id AND o.topic_id <> 0x{Guid.Empty:N}))))
        """;

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>The bytes of a person's files of the last 24 hours, of all their files, and of their open uploads.</summary>
    public Task<(long Today, long Total, long Open)> UsedByAsync(Guid author, CancellationToken cancel)
    {
        const string Open = $"""
            (SELECT CAST(COALESCE(SUM(u.size), 0) AS SIGNED) FROM upload u WHERE u.author_id = @author AND u.id >= @since AND {IsOpen}
              AND NOT EXISTS (SELECT 1 FROM upload_end e WHERE e.content_id = u.content_id))
            """;
        var sql = $"""
            SELECT (SELECT {Bytes} FROM file f WHERE f.author_id = @author AND f.id >= @since) AS today,
              (SELECT {Bytes} FROM file f WHERE f.author_id = @author AND {IsKept}) AS total, {Open} AS begun
            """;
        var values = new { author = Ids.Bytes(author), since = Since(Day) };
        return database.ReadAsync(c => c.QuerySingle<(long Today, long Total, long Open)>(sql, values), cancel);
    }

    public async Task<List<SpaceOfType>> ByTypeAsync(CancellationToken cancel)
    {
        var isInBucket = $"EXISTS (SELECT 1 FROM {ContentPlaces.InBucket} AND m.content_id = f.content_id)";
        var sql = $"""
            SELECT s.type, s.in_bucket, COUNT(*) AS files, CAST(SUM(s.bytes) AS SIGNED) AS bytes FROM (
              SELECT f.type, CAST({isInBucket} AS SIGNED) AS in_bucket, f.size + f.shown_size AS bytes
              FROM file f FORCE INDEX (PRIMARY) WHERE {InRange} AND {IsKept}
            ) s GROUP BY s.type, s.in_bucket
            """;
        var rows = await InRangesAsync((c, range) => c.Query<(string Type, long InBucket, long Files, long Bytes)>(sql, range), cancel);
        var groups = rows.GroupBy(row => (row.Type, row.InBucket), row => new SpaceUse(row.Files, row.Bytes));
        return [.. groups.Select(same => new SpaceOfType(same.Key.Type, same.Key.InBucket == 1, SpaceUse.Sum(same)))];
    }

    /// <summary>The people who use the most, without their unsent files and those in conversations.</summary>
    public async Task<List<SpaceOfPerson>> ByPersonAsync(CancellationToken cancel)
    {
        var sql = $"""
            SELECT f.author_id, COUNT(*) AS files, {Bytes} AS bytes FROM file f FORCE INDEX (PRIMARY)
            WHERE {InRange} AND {IsKept} AND NOT {FileReader.MayBePrivate} GROUP BY f.author_id
            """;
        var most = (await InRangesAsync((c, range) => c.Query<(byte[] Author, long Files, long Bytes)>(sql, range), cancel))
            .GroupBy(row => Ids.Of(row.Author), row => new SpaceUse(row.Files, row.Bytes))
            .Select(theirs => (Id: theirs.Key, Use: SpaceUse.Sum(theirs)))
            .OrderByDescending(person => person.Use.Bytes)
            .ThenBy(person => person.Id)
            .Take(Listed)
            .ToList();
        var names = await database.ReadAsync(c => NameQueries.Of(c, most.ConvertAll(person => person.Id)), cancel);
        return most.ConvertAll(p => new SpaceOfPerson(p.Id, AccountName.DisplayName(names.GetValueOrDefault(p.Id), p.Id), p.Use));
    }

    /// <summary>The uploads that were neither finished nor have expired, with the size that they would have.</summary>
    public async Task<SpaceUse> UnfinishedAsync(CancellationToken cancel)
    {
        const string Sql = $"SELECT COUNT(*), CAST(COALESCE(SUM(u.size), 0) AS SIGNED) FROM upload u WHERE u.id >= @since AND {IsOpen}";
        var (files, bytes) = await database.ReadAsync(c => c.QuerySingle<(long, long)>(Sql, new { since = Since(2 * Day) }), cancel);
        return new(files, bytes);
    }

    /// <param name="author">Null for the files of everybody.</param>
    public async Task<List<LargeFile>> LargestAsync(Guid? author, CancellationToken cancel)
    {
        if (author is { } id)
            return await database.ReadAsync(c => Largest(c, $"f.author_id = @id AND NOT {FileReader.IsUnsent}", WithId(id)), cancel);
        var found = await InRangesAsync((c, range) => Largest(c, InRange, range), cancel);
        return [.. found.OrderByDescending(f => (f.Bytes, f.Id)).Take(Listed).OrderByDescending(f => f.Bytes).ThenBy(f => f.Id)];
    }

    /// <summary>Null unless <see cref="LargestAsync"/> could list a file with this content.</summary>
    public Task<LargeFile?> FindAsync(Guid content, CancellationToken cancel) =>
        database.ReadAsync(c => Largest(c, "f.content_id = @id", WithId(content)).FirstOrDefault(), cancel);

    private static DynamicParameters WithId(Guid id) => new(new { id = Ids.Bytes(id) });

    /// <summary>The rows of a query for each <see cref="InRange"/> of all files.</summary>
    private async Task<List<T>> InRangesAsync<T>(Func<DbConnection, object, IEnumerable<T>> query, CancellationToken cancel)
    {
        var end = $"SELECT id FROM file WHERE id > @after ORDER BY id LIMIT 1 OFFSET {SummedAtOnce - 1}";
        List<T> rows = [];
        for (var after = Ids.Bytes(Guid.Empty); after is not null; )
        {
            var last = await database.ReadAsync(c => c.QueryFirstOrDefault<byte[]>(end, new { after }), cancel);
            var range = new { after, last = last ?? Ids.Bytes(Guid.AllBitsSet) };
            rows.AddRange(await database.ReadAsync(c => query(c, range), cancel));
            after = last;
        }
        return rows;
    }

    private static List<LargeFile> Largest(DbConnection connection, string which, object values)
    {
        var sql = $"""
            SELECT s.id, s.content_id, IF(s.is_unused, NULL, s.name) AS name, s.type, s.bytes, s.author_id,
              {NameQueries.Shown("a")} AS author FROM (
              SELECT f.id, f.content_id, f.name, f.type, CAST(f.size + f.shown_size AS SIGNED) AS bytes,
                {FileReader.IsUnused} AS is_unused, IF({FileReader.IsUnsent}, NULL, f.author_id) AS author_id
              FROM file f WHERE {which} AND {IsListed} ORDER BY bytes DESC, f.id DESC LIMIT {Listed}
            ) s LEFT JOIN account a ON a.id = s.author_id ORDER BY s.bytes DESC, s.id
            """;
        return
        [
            .. connection
                .Query<(byte[] Id, byte[] Content, string? Name, string Type, long Bytes, byte[]? By, string? Author)>(sql, values)
                .Select(r => new LargeFile(
                    Ids.Of(r.Id),
                    Ids.Of(r.Content),
                    r.Name,
                    r.Type,
                    r.Bytes,
                    Ids.OrNull(r.By),
                    r.By is null ? null : AccountName.DisplayName(r.Author, Ids.Of(r.By))
                )),
        ];
    }

    private byte[] Since(TimeSpan age) => Ids.Bytes(Uuid7.LowestAt(time.GetUtcNow() - age));
}
