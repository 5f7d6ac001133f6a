using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data;

/// <summary>Converts ids between database rows and .NET.</summary>
public static class Ids
{
    /// <summary>The last four digits. They distinguish accounts or channels with the same name.</summary>
    public static string SuffixOf(Guid id) => NameKeys.SuffixOf(id);

    public static Guid Of(byte[] bytes) => Uuid7.FromBytes(bytes);

    public static Guid? OrNull(byte[]? bytes) => bytes is null ? null : Uuid7.FromBytes(bytes);

    public static byte[] Bytes(Guid id) => Uuid7.ToBytes(id);

    public static Guid Highest(params ReadOnlySpan<Guid> ids)
    {
        var highest = Guid.Empty;
        foreach (var id in ids)
            highest = id > highest ? id : highest;
        return highest;
    }
}
