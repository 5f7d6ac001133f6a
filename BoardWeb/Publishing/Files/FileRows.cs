using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>A file. It is valid when all its parts have arrived.</summary>
/// <param name="SourceHash">SHA-256 of the upload, to recognize the same file.</param>
public sealed record NewFile(Guid Id, Guid Author, string Name, string Type, byte[] SourceHash, Content Whole, Content? Shown)
    : NewRow(
        Id,
        CoreTables.File,
        [
            Author,
            Name,
            Type,
            SourceHash,
            Whole.Id,
            Whole.Size,
            Whole.Width,
            Whole.Height,
            Shown?.Id,
            Shown?.Size ?? 0,
            Shown?.Width ?? 0,
            Shown?.Height ?? 0,
        ]
    );

/// <summary>A part of the content of a file.</summary>
/// <param name="Number">The index of the part, from 0.</param>
public sealed record NewFilePart(Guid Id, Guid Content, int Number, byte[] Bytes)
    : NewRow(Id, CoreTables.FilePart, [Content, Number, Bytes]);
