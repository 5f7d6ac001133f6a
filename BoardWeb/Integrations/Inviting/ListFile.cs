using Connect.Node.Files;

namespace Connect.BoardWeb.Integrations.Inviting;

/// <summary>Decodes an uploaded list. Spreadsheets save CSV in the encoding of their country, and do not name it.</summary>
public static class ListFile
{
    /// <summary>Null if the file is no text, for example a workbook.</summary>
    public static string? TextOf(byte[] file)
    {
        var text = TextBytes.Decode(file);
        // Exports of databases can have a stray zero. In compressed files, every 256th byte is one.
        return text.AsSpan().Count('\0') > 1 + (text.Length / 1000) || text.StartsWith("%PDF", StringComparison.Ordinal) ? null : text;
    }
}
