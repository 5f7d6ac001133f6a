namespace Connect.Cli.Backup;

/// <summary>Backups in a folder.</summary>
internal sealed class FolderStore(string folder) : IBackupStore
{
    /// <summary>A temporary file that was not written for so long belongs to a command that was killed. No backup runs so long.</summary>
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromHours(20);

    private readonly string _folder = Path.GetFullPath(folder);
    private readonly List<string> _temporary = [];

    public string Locate(string name) => Path.Combine(_folder, name);

    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<string>>(
            Directory.Exists(_folder) ? [.. new DirectoryInfo(_folder).GetFiles().Select(f => f.Name)] : []
        );

    /// <remarks>Creates the folder, and deletes the temporary files of killed commands.</remarks>
    public string NewTemporaryFile()
    {
        var made = Directory.CreateDirectory(_folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        foreach (var old in made.GetFiles("connect-*.part").Where(file => DateTime.UtcNow - file.LastWriteTimeUtc > AbandonedAfter))
            old.Delete();
        _temporary.Add(Locate($"connect-{Guid.NewGuid():N}.part"));
        return _temporary[^1];
    }

    public Task<string> PublishAsync(string temporaryFile, string name, CancellationToken cancel)
    {
        File.Move(temporaryFile, Locate(name), overwrite: false);
        return Task.FromResult(Locate(name));
    }

    public Task<string> FetchAsync(string name, CancellationToken cancel) =>
        File.Exists(Locate(name)) ? Task.FromResult(Locate(name)) : throw new BackupException($"{Locate(name)} not found.");

    public Task DeleteAsync(string name, CancellationToken cancel)
    {
        File.Delete(Locate(name));
        return Task.CompletedTask;
    }

    public void Dispose() => _temporary.ForEach(File.Delete);
}
