using Connect.Node.Settings;

namespace Connect.Node;

/// <summary>Limits a log that another program keeps open and appends to. <c>config/trim-log</c> does the same under systemd.</summary>
public static class LogLimit
{
    /// <summary>A longer log is emptied. 16 MiB hold days of a line each second.</summary>
    public const long MaxBytes = 16 << 20;

    /// <summary>This much of its end is kept in a file with the ending <c>.1</c>.</summary>
    public const int KeptBytes = 4 << 20;

    /// <summary>Does nothing if the file is missing or short enough. A line that is added at this very moment can be lost.</summary>
    /// <exception cref="IOException">The end cannot be kept. The log was emptied nevertheless.</exception>
    public static void Apply(string path)
    {
        if (new FileInfo(path) is not { Exists: true, Length: > MaxBytes })
            return;
        var end = new byte[KeptBytes];
        int read;
        using (var log = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete))
        {
            var length = RandomAccess.GetLength(log);
            if (length <= MaxBytes)
                return; // another process was faster
            read = RandomAccess.Read(log, end, length - KeptBytes);
            // First, so that a full disk has room for the end.
            RandomAccess.SetLength(log, 0);
        }
        SecretFile.Write(path + ".1", System.Text.Encoding.UTF8.GetString(end, 0, read));
    }
}
