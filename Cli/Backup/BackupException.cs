namespace Connect.Cli.Backup;

/// <summary>A backup cannot be written or restored. The message says why, and what to do next.</summary>
internal sealed class BackupException(string message, Exception? inner = null) : Exception(message, inner);
