using Connect.Node.Database;

namespace Connect.Node.Tables;

/// <summary>SQL about <see cref="CoreTables.ContentPlace"/> that boards, daemons and backups share.</summary>
public static class ContentPlaces
{
    /// <summary>The content to which dropped parts belong. So no release counts them, also after their file has come back.</summary>
    public const string NoContent = "0x00000000000000000000000000000000";

    /// <summary>The rows <c>m</c> that say that a content is in the bucket now, for <c>FROM</c>. Further conditions can follow.</summary>
    public static readonly string InBucket = $"""
        content_place m WHERE m.object_key <> '' AND {ValidId.Is("m.id")}
          AND NOT EXISTS (SELECT 1 FROM content_place l WHERE l.content_id = m.content_id AND l.id > m.id AND {ValidId.Is("l.id")})
        """;

    /// <summary>The parts <c>x</c> that this server still has to drop, for <c>FROM</c>.</summary>
    public static readonly string PartsToDrop = $"""
        content_place m JOIN file_part x ON x.content_id = m.content_id AND x.id <= m.last_part
        WHERE x.content_id > {NoContent} AND m.last_part IS NOT NULL AND {ValidId.Is("m.id")}
        """;

    /// <summary>A condition: no row drops this part.</summary>
    public static string Keeps(string part) =>
        $"NOT EXISTS (SELECT 1 FROM content_place d WHERE d.content_id = {part}.content_id AND d.last_part >= {part}.id)";
}
