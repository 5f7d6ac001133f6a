using Connect.Backup.Support;

namespace Connect.Backup.Stores;

/// <summary>Backups in a folder.</summary>
internal sealed class FolderStore(string folder) : IBackupStore
{
    /// <summary>A temporary file that was not written for so long belongs to a command that was killed. No backup runs so long.</summary>
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromHours(20);

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _folder = Path.GetFullPath(folder);
    private readonly List<string> _temporary = [];

    public string Locate(string name) => Path.Combine(_folder, name);

    /// <remarks><see cref="Directory.Exists"/> would also deny a folder to which this user has no access.</remarks>
    public void RequireExisting()
    {
        try
        {
            _ = File.GetAttributes(_folder);
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new BackupException($"The folder {_folder} does not exist. Check its name, and that its drive is mounted.", e);
        }
    }

    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancel) => ListAsync("", cancel);

    public Task<IReadOnlyList<string>> ListAsync(string inner, CancellationToken cancel) =>
        Task.FromResult(Names(inner, found => found.EnumerateFiles()));

    public Task<IReadOnlyList<string>> FoldersAsync(string inner, CancellationToken cancel) =>
        Task.FromResult(Names(inner, found => found.EnumerateDirectories()));

    public async Task PutAsync(string name, Func<Stream, Task> write, CancellationToken cancel)
    {
        await using var file = OpenScratch();
        await write(file);
        file.Flush(flushToDisk: true);
        CreateFolder(Path.GetDirectoryName(Locate(name))!);
        FolderOwner.Give(file.Name, _folder);
        File.Move(file.Name, Locate(name), overwrite: true);
    }

    public Task<Stream> OpenAsync(string name, CancellationToken cancel)
    {
        try
        {
            return Task.FromResult<Stream>(File.OpenRead(Locate(name)));
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new BackupException($"{Locate(name)} not found.", e);
        }
    }

    public async Task<byte[]> ReadAsync(string name, long from, int bytes, CancellationToken cancel)
    {
        await using var file = await OpenAsync(name, cancel);
        file.Position = from;
        var part = new byte[bytes];
        return part[..await file.ReadAtLeastAsync(part, bytes, throwOnEndOfStream: false, cancel)];
    }

    /// <summary>A new temporary file, whose name is deleted when it is closed. Thread-safe.</summary>
    public FileStream OpenScratch()
    {
        Directory.CreateDirectory(_folder, Private | UnixFileMode.UserExecute);
        return new(
            TemporaryPath(),
            new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.ReadWrite,
                Options = FileOptions.DeleteOnClose,
                UnixCreateMode = Private,
            }
        );
    }

    /// <remarks>Creates the folder, and deletes the temporary files of killed commands.</remarks>
    public string NewTemporaryFile()
    {
        var made = Directory.CreateDirectory(_folder, Private | UnixFileMode.UserExecute);
        foreach (var old in made.GetFiles("connect-*.part").Where(file => DateTime.UtcNow - file.LastWriteTimeUtc > AbandonedAfter))
            old.Delete();
        _temporary.Add(TemporaryPath());
        return _temporary[^1];
    }

    public Task<string> PublishAsync(string temporaryFile, string name, CancellationToken cancel)
    {
        FolderOwner.Give(temporaryFile, _folder);
        File.Move(temporaryFile, Locate(name), overwrite: false);
        return Task.FromResult(Locate(name));
    }

    public async Task<string> FetchAsync(string name, CancellationToken cancel)
    {
        await using var readable = await OpenAsync(name, cancel);
        return Locate(name);
    }

    public Task DeleteAsync(string name, CancellationToken cancel)
    {
        try
        {
            File.Delete(Locate(name));
            // As in a bucket, the folder of a run ends with its last file.
            if (name.Count(letter => letter == '/') > 1)
                Directory.Delete(Path.GetDirectoryName(Locate(name))!);
        }
        catch (IOException) when (!File.Exists(Locate(name)))
        {
            // The folder has further files, or is gone already.
        }
        return Task.CompletedTask;
    }

    public void DeleteTemporaryFiles()
    {
        _temporary.FindAll(File.Exists).ForEach(File.Delete);
        _temporary.Clear();
    }

    public void Dispose() => DeleteTemporaryFiles();

    private IReadOnlyList<string> Names(string inner, Func<DirectoryInfo, IEnumerable<FileSystemInfo>> entries)
    {
        try
        {
            return [.. entries(new(Locate(inner))).Select(entry => entry.Name)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private void CreateFolder(string path)
    {
        if (Directory.Exists(path))
            return;
        CreateFolder(Path.GetDirectoryName(path)!);
        Directory.CreateDirectory(path, Private | UnixFileMode.UserExecute);
        FolderOwner.Give(path, _folder);
    }

    private string TemporaryPath() => Locate($"connect-{Guid.NewGuid():N}.part");
}
