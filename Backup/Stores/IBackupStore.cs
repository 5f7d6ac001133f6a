namespace Connect.Backup.Stores;

/// <summary>A place for the files of backups. Disposing it deletes its temporary files.</summary>
internal interface IBackupStore : IDisposable
{
    /// <summary>The secret with which it is written, if this process knows one.</summary>
    string? SecretKey => null;

    /// <summary>It has turned out to keep old versions of files, and to refuse their deletion. Thread-safe.</summary>
    bool KeepsVersions => false;

    /// <summary>The path or URL of a file, for people. With an empty name, that of the place.</summary>
    string Locate(string name);

    /// <summary>For commands that read backups, to which a mistyped folder would look like an empty one.</summary>
    /// <exception cref="Support.BackupException">The place is a folder that does not exist.</exception>
    void RequireExisting() { }

    /// <summary>The names of all files; empty if the place does not exist yet.</summary>
    Task<IReadOnlyList<string>> ListAsync(CancellationToken cancel);

    /// <summary>The same for a folder in the place. For the other methods, its files have names like <c>folder/name</c>.</summary>
    Task<IReadOnlyList<string>> ListAsync(string inner, CancellationToken cancel);

    /// <summary>The names of the folders in a folder.</summary>
    Task<IReadOnlyList<string>> FoldersAsync(string inner, CancellationToken cancel);

    /// <summary>Writes or replaces a file in a folder. Others see all of it or nothing. Thread-safe.</summary>
    Task PutAsync(string name, Func<Stream, Task> write, CancellationToken cancel);

    /// <summary>Reads a file, and leaves nothing on this machine. The stream knows its length. Thread-safe.</summary>
    Task<Stream> OpenAsync(string name, CancellationToken cancel);

    /// <summary>A part of a file. It is shorter, or empty, if the file ends earlier.</summary>
    Task<byte[]> ReadAsync(string name, long from, int bytes, CancellationToken cancel);

    /// <summary>The path for a new file on this machine, which <see cref="PublishAsync"/> accepts.</summary>
    string NewTemporaryFile();

    /// <summary>Also those of <see cref="FetchAsync"/>.</summary>
    void DeleteTemporaryFiles();

    /// <summary>Stores a complete file under its name. Others see all of it or nothing.</summary>
    /// <returns>The path at which it can be read on this machine.</returns>
    Task<string> PublishAsync(string temporaryFile, string name, CancellationToken cancel);

    /// <returns>The path at which the file can be read on this machine.</returns>
    Task<string> FetchAsync(string name, CancellationToken cancel);

    Task DeleteAsync(string name, CancellationToken cancel);

    /// <summary>Deletes what a bucket with versions has kept of deleted and replaced files, as far as it allows that.</summary>
    /// <param name="isUnneeded">Gets the name of such a file. Others stay, because somebody may have deleted them by mistake.</param>
    Task DeleteVersionsAsync(Func<string, bool> isUnneeded, CancellationToken cancel) => Task.CompletedTask;
}
