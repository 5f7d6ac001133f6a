using System.Text.RegularExpressions;
using Connect.Node;

namespace Connect.RingDaemon.Replication;

/// <summary>Chooses the size of InnoDB's cache for a node. All sizes are MiB.</summary>
public static partial class BufferPoolSize
{
    /// <summary>Makes the pool of the running server larger. On MariaDB the daemon has no right to do that itself.</summary>
    public const string Procedure = "grow_buffer_pool";

    /// <summary>The unit in which the servers allocate.</summary>
    public const int ChunkMiB = NodeMemory.PoolChunkMiB;

    /// <summary>The body of <see cref="Procedure"/>.</summary>
    internal const string Body = "IF wanted > @@GLOBAL.innodb_buffer_pool_size THEN SET GLOBAL innodb_buffer_pool_size = wanted; END IF;";

    /// <summary>Room for the data and a quarter more, up to the share. The size doubles, because each change pauses the server.</summary>
    public static int For(long dataMiB, int share)
    {
        long size = ChunkMiB;
        while (size < share && size < dataMiB + (dataMiB / 4))
            size *= 2;
        return (int)Math.Min(size, share);
    }

    /// <summary>The size of the board's tables with their indexes; 0 if there are none yet.</summary>
    public static long DataMiB(string dataFolder, string schema)
    {
        try
        {
            return new DirectoryInfo(Path.Combine(dataFolder, schema)).EnumerateFiles("*.ibd").Sum(file => file.Length) >> 20;
        }
        catch (IOException) // also while the server replaces a table
        {
            return 0;
        }
    }

    /// <summary>Whether the operator has set a size in one of the option files in this folder.</summary>
    public static bool IsSetIn(string folder) =>
        Directory.Exists(folder) && Directory.EnumerateFiles(folder, "*.cnf").Any(file => OwnSize().IsMatch(File.ReadAllText(file)));

    [GeneratedRegex(@"^[ \t]*(loose[-_])?innodb[-_]buffer[-_]pool[-_]size[ \t]*=", RegexOptions.Multiline | RegexOptions.IgnoreCase)]
    private static partial Regex OwnSize();
}
