using Connect.Node;

namespace Connect.Importers.Site;

/// <summary>
/// The folder of a static site. An export is built in a hidden subfolder, and replaces the earlier one only when it is complete. A list
/// says which files are from exports. All others are never changed.
/// </summary>
internal sealed class SiteFolder : IDisposable
{
    public const string ListName = ".connect-export";

    private readonly string _root;
    private readonly bool _isNew;

    /// <summary>It is also the lock against a second export.</summary>
    private readonly FileStream _list;

    /// <exception cref="UsageException">It is a file.</exception>
    /// <exception cref="IOException">Another export uses it, or it is not writable.</exception>
    public SiteFolder(string folder)
    {
        _root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));
        if (File.Exists(_root))
            throw new UsageException($"{_root} is a file. A static site needs a folder.");
        _isNew = !Directory.Exists(_root);
        Directory.CreateDirectory(_root);
        _list = new(Target(ListName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        if (Directory.Exists(Work))
            Directory.Delete(Work, recursive: true);
        Directory.CreateDirectory(Staged(""));
        Index = new(Path.Combine(Work, "index.db"));
        Index.AddEarlier(Listed());
    }

    public SiteIndex Index { get; }

    private string Work => Target(ListName + ".part");

    /// <summary>The paths of the new files.</summary>
    private IEnumerable<string> NewFiles =>
        Directory.EnumerateFiles(Staged(""), "*", SearchOption.AllDirectories).Select(file => Path.GetRelativePath(Staged(""), file));

    /// <summary>Begins a file of the new site.</summary>
    public FileStream Create(string path)
    {
        if (!SitePaths.IsSafe(path))
            throw new ArgumentException($"'{path}' is no path in the site.", nameof(path));
        Directory.CreateDirectory(Path.GetDirectoryName(Staged(path))!);
        return new(Staged(path), FileMode.Create, FileAccess.Write);
    }

    public Task<string> ReadAsync(string path, CancellationToken cancel) => File.ReadAllTextAsync(Staged(path), cancel);

    /// <exception cref="UsageException">A file that no export has written is in the way of this one.</exception>
    public void CheckFree(string path)
    {
        for (var name = path; name.Length > 0; name = Path.GetDirectoryName(name)!)
            if ((name == path ? Path.Exists(Target(name)) : File.Exists(Target(name))) && !Index.IsEarlier(name))
                throw new UsageException($"{Target(name)} is in the way, and is not from an export. Move it, or choose another folder.");
    }

    /// <summary>Replaces the earlier export. The front page goes first and comes last, so half of a site does not look complete.</summary>
    /// <inheritdoc cref="CheckFree" path="/exception"/>
    public void Publish()
    {
        foreach (var path in NewFiles)
            CheckFree(path);
        // After a crash, the next export must know the files of both.
        var earlierBytes = _list.Seek(0, SeekOrigin.End);
        List();
        File.Delete(Target(SitePaths.Index));
        foreach (var path in Index.Earlier.Where(path => !File.Exists(Staged(path))))
            Remove(path);
        if (earlierBytes > 0)
        {
            _list.Position = 0;
            List();
        }
        foreach (var path in NewFiles.Where(path => path != SitePaths.Index).Append(SitePaths.Index))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Target(path))!);
            File.Move(Staged(path), Target(path), overwrite: true);
        }
    }

    public void Dispose()
    {
        Index.Dispose();
        Directory.Delete(Work, recursive: true);
        var isUnused = _list.Length == 0;
        if (isUnused)
            File.Delete(Target(ListName));
        _list.Dispose();
        if (isUnused && _isNew)
            RemoveIfEmpty(_root);
    }

    private static void RemoveIfEmpty(string folder)
    {
        if (Directory.Exists(folder) && !Directory.EnumerateFileSystemEntries(folder).Any())
            Directory.Delete(folder);
    }

    private string Target(string path) => Path.Combine(_root, path);

    private string Staged(string path) => Path.Combine(Work, "site", path);

    private IEnumerable<string> Listed()
    {
        using var lines = new StreamReader(_list, leaveOpen: true);
        while (lines.ReadLine() is { } path)
            if (SitePaths.IsSafe(path))
                yield return path;
    }

    /// <summary>Writes the new files into the list, which ends after them.</summary>
    private void List()
    {
        using (var lines = new StreamWriter(_list, leaveOpen: true))
            foreach (var path in NewFiles)
                lines.WriteLine(path);
        _list.SetLength(_list.Position);
        _list.Flush(flushToDisk: true);
    }

    /// <summary>The names of folders have the titles of topics, so they go too.</summary>
    private void Remove(string path)
    {
        if (File.Exists(Target(path)))
            File.Delete(Target(path));
        for (var name = Path.GetDirectoryName(path)!; name.Length > 0; name = Path.GetDirectoryName(name)!)
            RemoveIfEmpty(Target(name));
    }
}
