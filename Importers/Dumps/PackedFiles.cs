using System.Formats.Tar;
using System.IO.Compression;
using System.IO.Hashing;

namespace Connect.Importers.Dumps;

/// <param name="Path">Relative, with <c>/</c> between its parts, and without <c>..</c>.</param>
/// <param name="Content">Can be read until the next file is requested.</param>
/// <param name="SameAs">For a hard link, the path of an earlier file.</param>
internal sealed record PackedFile(string Path, Stream Content, string? SameAs = null);

/// <summary>Lists the regular files of a tar or zip archive. Symbolic links, devices and paths that leave it are skipped.</summary>
internal static class PackedFiles
{
    /// <summary>Where a tar header has its signature. Bytes.</summary>
    private const int TarSignatureAt = 257;

    /// <summary>The file type in the attributes of a zip entry from Unix, and its value for a regular file.</summary>
    private const int UnixType = 0xF000,
        RegularFile = 0x8000;

    /// <param name="stream">The file on the disk.</param>
    /// <param name="content">What <see cref="Compression"/> makes of it.</param>
    /// <param name="file">The file, as messages name it.</param>
    /// <returns>Null if it is no archive.</returns>
    /// <exception cref="DumpException">The archive is cut or damaged. The list and the contents can throw this too.</exception>
    public static IEnumerable<PackedFile>? Of(Stream stream, PeekStream content, string file)
    {
        var start = content.Peek(TarSignatureAt + 5);
        if (start.StartsWith("PK\x03\x04"u8) || start.StartsWith("PK\x05\x06"u8))
            return OfZip(stream, file);
        return start.Length > TarSignatureAt && start[TarSignatureAt..].StartsWith("ustar"u8) && start[..TarSignatureAt].Contains((byte)0)
            ? OfTar(content, file)
            : null;
    }

    private static IEnumerable<PackedFile> OfTar(PeekStream content, string file)
    {
        var reader = new TarReader(content, leaveOpen: true); // not disposed: it owns nothing but views of the content
        while (NextEntry(reader, content, file) is { } entry)
        {
            if (FileFolder.Normalize(entry.Name.Replace('\\', '/').TrimStart('/')) is not { } path)
                continue;
            if (entry.EntryType is TarEntryType.RegularFile or TarEntryType.V7RegularFile or TarEntryType.ContiguousFile)
                yield return new(path, entry.DataStream ?? Stream.Null);
            else if (entry.EntryType == TarEntryType.HardLink && FileFolder.Normalize(entry.LinkName.TrimStart('/')) is { } target)
                yield return new(path, Stream.Null, target);
        }
        content.CopyTo(Stream.Null); // the checksum of the compression comes last
    }

    private static TarEntry? NextEntry(TarReader reader, PeekStream content, string file)
    {
        const string Early = "the tar archive ends too early";
        try
        {
            var entry = reader.GetNextEntry();
            return content.WasOverrun ? throw DumpException.Cut(file, Early) : entry;
        }
        catch (Exception e) when (Compression.IsDamage(e))
        {
            throw content.WasOverrun ? DumpException.Cut(file, Early) : Damaged(file, "tar");
        }
    }

    private static IEnumerable<PackedFile> OfZip(Stream stream, string file)
    {
        using var zip = OpenZip(stream, file);
        foreach (var entry in zip.Entries)
        {
            var name = entry.FullName.Replace('\\', '/');
            // zip names its standard input "-", and records that it was a pipe.
            if (name != "-" && (name.EndsWith('/') || ((entry.ExternalAttributes >> 16) & UnixType) is not (0 or RegularFile)))
                continue;
            if (entry.IsEncrypted)
                throw new DumpException($"{file} is protected by a password. Unpack it first with unzip.");
            using var content = new ZipContent(entry, file);
            if (FileFolder.Normalize(name.TrimStart('/')) is { } path)
                yield return new(path, content);
        }
    }

    private static ZipArchive OpenZip(Stream stream, string file)
    {
        try
        {
            var zip = new ZipArchive(stream, ZipArchiveMode.Read, leaveOpen: true);
            _ = zip.Entries; // reads the directory
            return zip;
        }
        catch (Exception e) when (Compression.IsDamage(e))
        {
            throw DumpException.Cut(file, "the list of files at the end of the zip archive is missing or damaged");
        }
    }

    private static DumpException Damaged(string file, string kind) =>
        new($"{file} is damaged, or uses a rare form of {kind}. Copy the file again, or unpack it first.");

    /// <summary>Verifies the checksum. <see cref="ZipArchive"/> does not if an entry ends early.</summary>
    private sealed class ZipContent(ZipArchiveEntry entry, string file) : ForwardStream
    {
        private readonly Crc32 _checksum = new();
        private Stream? _content;

        protected override int ReadSome(Span<byte> buffer)
        {
            try
            {
                var count = (_content ??= entry.Open()).Read(buffer);
                _checksum.Append(buffer[..count]);
                return count > 0 || _checksum.GetCurrentHashAsUInt32() == entry.Crc32 ? count : throw Damaged(file, "zip");
            }
            catch (Exception e) when (Compression.IsDamage(e))
            {
                throw Damaged(file, "zip");
            }
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing)
                _content?.Dispose();
            base.Dispose(disposing);
        }
    }
}
