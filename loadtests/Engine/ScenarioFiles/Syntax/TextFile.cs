using Connect.Node.Files;

namespace Connect.LoadTests.ScenarioFiles.Syntax;

/// <summary>Reads text as editors, spreadsheets and PowerShell save it.</summary>
internal static class TextFile
{
    /// <summary>All rows are kept in memory. This is room for a million posts, and ends the reading of a device.</summary>
    private const int MaxBytes = 256 << 20;

    /// <returns>The text without a byte order mark, and with <c>\n</c> as the end of lines.</returns>
    /// <param name="mistake">Makes the exception for a cause.</param>
    public static string Read(string path, Func<string, ScenarioFileException> mistake)
    {
        if (Directory.Exists(path))
            throw mistake("It is a folder, not a file.");
        using var content = new MemoryStream();
        try
        {
            using var file = File.OpenRead(path);
            var buffer = new byte[1 << 16];
            while (content.Length <= MaxBytes && file.Read(buffer) is > 0 and var count)
                content.Write(buffer, 0, count);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw mistake(e is FileNotFoundException or DirectoryNotFoundException ? "The file does not exist." : e.Message);
        }
        if (content.Length > MaxBytes)
            throw mistake($"The file is larger than {MaxBytes >> 20} MiB.");
        var text = TextBytes.Decode(content.ToArray(), "windows-1252");
        return text.Contains('\0', StringComparison.Ordinal)
            ? throw mistake("The file is not text. Save a spreadsheet as CSV.")
            : text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
    }

    /// <summary>Replaces the characters that would control a terminal.</summary>
    public static string OneLine(string text) => string.Concat(text.Select(c => char.IsControl(c) ? ' ' : c));
}
