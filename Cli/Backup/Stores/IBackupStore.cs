namespace Connect.Cli.Backup;

/// <summary>A place for the files of backups. Disposing it deletes its temporary files.</summary>
internal interface IBackupStore : IDisposable
{
    /// <summary>The path or URL of a file, for people. With an empty name, that of the place.</summary>
    string Locate(string name);

    /// <summary>The names of all files; empty if the place does not exist yet.</summary>
    Task<IReadOnlyList<string>> ListAsync(CancellationToken cancel);

    /// <summary>The path for a new file on this machine, which <see cref="PublishAsync"/> accepts.</summary>
    string NewTemporaryFile();

    /// <summary>Stores a complete file under its name. Others see all of it or nothing.</summary>
    /// <returns>The path at which it can be read on this machine.</returns>
    Task<string> PublishAsync(string temporaryFile, string name, CancellationToken cancel);

    /// <returns>The path at which the file can be read on this machine.</returns>
    Task<string> FetchAsync(string name, CancellationToken cancel);

    Task DeleteAsync(string name, CancellationToken cancel);
}
