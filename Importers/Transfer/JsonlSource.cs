namespace Connect.Importers.Transfer;

/// <summary>Reads an export of a board. Its lines are sent unchanged.</summary>
/// <param name="stream">The export. It is read once.</param>
/// <param name="exists">As in <see cref="ExportCheck"/>.</param>
internal sealed class JsonlSource(Stream stream, Func<string, Guid, bool>? exists = null) : IArchiveSource
{
    private long _position;

    public long Length { get; } = stream.CanSeek ? stream.Length : 0;

    public long Position => Volatile.Read(ref _position);

    public IEnumerable<ArchiveItem> Read(ImportReport report, CancellationToken cancel)
    {
        var lines = new LineReader(stream);
        var (goesOn, check) = (false, new ExportCheck(report, exists));
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            var offset = lines.Position;
            var line = lines.Next();
            if (line.IsEmpty)
                break;
            Volatile.Write(ref _position, lines.Position);
            // The length of a pipe is not known.
            var (piece, whole) = (goesOn, line.Span[^1] == (byte)'\n' || lines.Position == Length || lines.IsAtEnd);
            goesOn = !whole;
            if (piece)
                continue;
            if (!whole)
            {
                report.Read++;
                check.CountUnread();
                report.Refuse(offset, $"The line is longer than {LineReader.MaxLine} bytes.");
                continue;
            }
            if (line.Span.Trim("\r\n\t "u8).IsEmpty)
                continue;
            var type = check.Add(line, offset);
            // Send the first line too, so that the board can refuse its own export.
            if (type is "end" or "personal")
                continue;
            if (type != "export")
                report.Read++;
            yield return new(line.ToArray(), offset);
        }
        check.End(lines.Position);
    }
}
