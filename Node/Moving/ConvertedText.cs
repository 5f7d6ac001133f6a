using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Connect.Node.Database;

namespace Connect.Node.Moving;

/// <summary>A better conversion of an imported post is an edit whose id directly follows that of the text that it replaces. So it has the
/// time of that text, and each edit by a person wins over it.</summary>
public static class ConvertedText
{
    /// <summary>Distances in the second half of an id. The further posts of a long email lie within the first step.</summary>
    private const ulong Step = 1UL << 24,
        Reach = 1UL << 36;

    /// <param name="version">The id of the post, or of its latest edit.</param>
    /// <param name="text">Two nodes must not give one id to different texts.</param>
    public static Guid IdAfter(Guid version, string text, int steps = 1)
    {
        var digest = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
        var bytes = Uuid7.ToBytes(version);
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(8), Halves(version).Second + ((ulong)steps * Step) + (digest % Step));
        return Uuid7.FromBytes(bytes);
    }

    /// <summary>True if an edit is the first text of its post, converted again.</summary>
    public static bool Is(Guid post, Guid edit)
    {
        var (before, after) = (Halves(post), Halves(edit));
        return before.First == after.First && unchecked(after.Second - before.Second) is >= Step and < Reach;
    }

    private static (ulong First, ulong Second) Halves(Guid id)
    {
        var bytes = Uuid7.ToBytes(id);
        return (BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes.AsSpan(8)));
    }
}
