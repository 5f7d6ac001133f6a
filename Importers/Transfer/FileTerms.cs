using Connect.Node.Files;

namespace Connect.Importers.Transfer;

/// <summary>Where a board stores imported files, and which ones it takes.</summary>
/// <param name="MaxBytes">The size of the largest file that is no picture.</param>
/// <param name="Endings">Those of the further types that its administrators allow as downloads.</param>
internal sealed record FileTerms(bool IsBucket, long MaxBytes, IReadOnlyList<string> Endings)
{
    /// <summary>So much of a large file decides its type. 64 KiB.</summary>
    public const int BeginningBytes = 64 << 10;

    public const string OtherType = "type not allowed";

    /// <summary>Those of a new board.</summary>
    public static readonly FileTerms Usual = new(false, FileRules.MaxDatabaseBytes, []);

    /// <param name="bytes">The content, or its first <see cref="BeginningBytes"/>.</param>
    /// <returns>The type of a file, or in a few words why the board does not take it.</returns>
    public (FileKind? Kind, string? Fault) Check(string? name, ReadOnlySpan<byte> bytes, long size)
    {
        if (size == 0)
            return (null, "empty");
        var kind = bytes.Length < size ? FileKind.OfBeginning(bytes) : FileKind.Of(bytes);
        if (OrdinaryFile.Is(name, kind, bytes))
            kind = FileKind.Other;
        if (kind is null && Endings.Contains(Path.GetExtension(name ?? "").TrimStart('.'), StringComparer.OrdinalIgnoreCase))
            kind = FileKind.Other;
        return kind switch
        {
            null => (null, OtherType),
            _ when size > (kind.IsPicture ? FileRules.MaxPictureBytes : MaxBytes) => (null, "too large"),
            _ => (kind, null),
        };
    }
}
