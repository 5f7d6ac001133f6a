using System.Security.Cryptography;
using System.Text;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.Cli.Local;

/// <summary>The folder of a local ring. Only its owner can read it.</summary>
public sealed class RingFolder
{
    // The path of a Unix socket can have 107 bytes, and HAProxy needs some of them for a temporary name.
    private const int LongestSocketPath = 85;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    public RingFolder(string path) => Path = System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(path));

    /// <summary>The absolute path.</summary>
    public string Path { get; }

    /// <summary>Commands for the ring, as people have to type them.</summary>
    public RingCommands Commands => RingCommands.InFolder(Path);

    public string DescriptionFile => At("ring.json");

    public string KeyFile => At("cluster.key");

    /// <summary>The file with an administrator's token.</summary>
    public string TokenFile => At("token");

    public string LockFile => At(".lock");

    public string GuardLog => At("guard.log");

    /// <summary>The releases that <c>upgrade</c> has unpacked.</summary>
    public string ReleasesFolder => At("releases");

    public string HaproxyFolder => At("haproxy");

    public string HaproxyLog => System.IO.Path.Combine(HaproxyFolder, "haproxy.log");

    public ProcessFile HaproxyProcess => new(System.IO.Path.Combine(HaproxyFolder, "haproxy.pid"));

    /// <summary>The runtime socket of HAProxy. If the path in this folder is too long, it is in another folder.</summary>
    public string HaproxySocket
    {
        get
        {
            var near = System.IO.Path.Combine(HaproxyFolder, "admin.sock");
            if (Encoding.UTF8.GetByteCount(near) <= LongestSocketPath)
                return near;
            var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Path)))[..12];
            return System.IO.Path.Combine(System.IO.Path.GetTempPath(), $"connect-{Environment.UserName}-{hash}", "admin.sock");
        }
    }

    public bool Exists => File.Exists(DescriptionFile);

    public NodeFolder Node(string name) => new(At(name));

    /// <summary>The folder with the programs of a version.</summary>
    public string Release(string version) => System.IO.Path.Combine(ReleasesFolder, version);

    /// <summary>The names of the nodes. If <c>ring.json</c> is not valid, those that have settings here.</summary>
    public IReadOnlyList<string> NodeNames() =>
        RingDescription.IfValid(this) is { } ring ? [.. ring.Nodes.Select(n => n.Name)]
        : Exists
            ?
            [
                .. Directory
                    .EnumerateDirectories(Path, "n*")
                    .Select(folder => System.IO.Path.GetFileName(folder)!)
                    .Where(name => name[1..].All(char.IsAsciiDigit) && File.Exists(Node(name).SettingsFile)),
            ]
        : [];

    /// <summary>Creates the folder. Only its owner can read it.</summary>
    public void Create() => Private(Path);

    /// <summary>Creates a folder that only its owner can read.</summary>
    public static void Private(string folder)
    {
        Directory.CreateDirectory(folder, OwnerOnly);
        File.SetUnixFileMode(folder, OwnerOnly);
    }

    /// <summary>Deletes the files of the ring, and the folder if it is empty then. Refuses a folder without a ring.</summary>
    public void Wipe()
    {
        if (!Directory.Exists(Path))
            return;
        if (!Exists && Directory.EnumerateFileSystemEntries(Path).Any(entry => entry != LockFile && entry != GuardLog))
            throw new LocalRingException($"{Path} contains no ring (no ring.json), so nothing was deleted.");
        DeleteRing();
        File.Delete(LockFile);
        if (!Directory.EnumerateFileSystemEntries(Path).Any())
            Directory.Delete(Path);
    }

    /// <summary>Deletes the ring, but not the folder and its lock.</summary>
    public void DeleteRing()
    {
        foreach (var node in NodeNames())
            DeleteFolder(At(node));
        // The files of nodes that have left (NodeRemoval).
        foreach (var left in Directory.EnumerateDirectories(Path, "n*.left"))
            DeleteFolder(left);
        DeleteFolder(HaproxyFolder);
        DeleteFolder(ReleasesFolder);
        if (System.IO.Path.GetDirectoryName(HaproxySocket) is { } sockets && sockets != HaproxyFolder)
            DeleteFolder(sockets);
        foreach (var file in (string[])[KeyFile, ClusterKeyFile.LockOf(KeyFile), TokenFile, GuardLog, DescriptionFile])
            File.Delete(file);
    }

    /// <summary>Deletes a folder with its contents, if it exists.</summary>
    internal static void DeleteFolder(string path)
    {
        if (Directory.Exists(path))
            Directory.Delete(path, recursive: true);
    }

    private string At(string name) => System.IO.Path.Combine(Path, name);
}

/// <summary>The folder of a node.</summary>
public sealed class NodeFolder(string path)
{
    public string Path => path;

    public string SettingsFile => At("node.json");

    public string AccountsFile => At("accounts.json");

    public string OptionFile => At("my.cnf");

    public string InitFile => At("init.sql");

    public string Data => At("data");

    /// <summary>The folder for damaged data.</summary>
    public string DamagedData => At("data.damaged");

    public string State => At("state");

    /// <summary>The version that <c>upgrade</c> has given the node; null if it runs the programs of the command that starts it.</summary>
    public string? Release
    {
        get => File.Exists(At("release")) && File.ReadAllText(At("release")) is { Length: > 0 } version ? version : null;
        set => SecretFile.Write(At("release"), value ?? "");
    }

    /// <summary>Exists while <see cref="Release"/> is on trial, and contains its previous value.</summary>
    public string TrialFile => At("release.before");

    public string Log(NodePart part) => System.IO.Path.Combine(path, "log", Word(part) + ".log");

    public ProcessFile Process(NodePart part) => new(At(Word(part) + ".pid"));

    private static string Word(NodePart part) => part.ToString().ToLowerInvariant();

    private string At(string name) => System.IO.Path.Combine(path, name);
}

/// <summary>The three processes of a node.</summary>
public enum NodePart
{
    Mysql,
    Daemon,
    Web,
}
