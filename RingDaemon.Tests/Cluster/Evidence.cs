using System.Data.Common;
using System.Globalization;
using Connect.Cli.Local;
using Connect.Node.Database;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Copies audit logs, state files, logs and the servers' process lists of a ring to <c>artifacts/test-logs</c>, where CI keeps
/// them. Keys and data are not copied.</summary>
internal static class Evidence
{
    public const string ProcessList = "processlist.tsv";

    /// <summary>Bytes copied from the end of each log.</summary>
    private const int MaxBytes = 2 << 20;

    /// <summary>A server that hangs must not delay the report of the failure.</summary>
    private static readonly TimeSpan ListDeadline = TimeSpan.FromSeconds(5);

    /// <returns>A sentence that names the folder.</returns>
    public static string Keep(RingFolder folder)
    {
        var root = Path.GetFullPath(
            Path.Combine(
                AppContext.BaseDirectory,
                "..",
                "..",
                "..",
                "test-logs",
                "rings",
                $"{Path.GetFileName(folder.Path)}-{DateTime.UtcNow.ToString("HHmmss.fff", CultureInfo.InvariantCulture)}"
            )
        );
        try
        {
            foreach (var node in RingDescription.Load(folder).Nodes.Select(n => n.Name))
            {
                var place = folder.Node(node);
                foreach (var file in Files(place.State, "*.json*").Concat(Files(Path.Combine(place.Path, "log"), "*.log")))
                    Copy(file, Path.Combine(root, node));
                var processes = Task.Run(() => ProcessListAsync(folder, node)).GetAwaiter().GetResult();
                File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(root, node)).FullName, ProcessList), processes);
            }
            Copy(folder.DescriptionFile, root);
            return $"Audits and logs are in {root}";
        }
        catch (Exception e) when (e is IOException or LocalRingException)
        {
            return $"Its audits and logs could not be kept: {e.Message}"; // do not hide the failure that is being reported
        }
    }

    private static async Task<string> ProcessListAsync(RingFolder folder, string node)
    {
        using var deadline = new CancellationTokenSource(ListDeadline);
        try
        {
            using var server = SuperuserSql.Open(folder, node);
            var list = (await SuperuserSql.RunAsync(server, "SHOW FULL PROCESSLIST", deadline.Token))[0];
            return string.Concat(list.Rows.Prepend(list.Columns).Select(row => string.Join('\t', row) + "\n"));
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or OperationCanceledException)
        {
            return $"The server gave no list: {e.Message}\n";
        }
    }

    private static string[] Files(string folder, string pattern) => Directory.Exists(folder) ? Directory.GetFiles(folder, pattern) : [];

    private static void Copy(string file, string into)
    {
        Directory.CreateDirectory(into);
        using var from = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        if (from.Length > MaxBytes)
            from.Seek(-MaxBytes, SeekOrigin.End);
        using var to = File.Create(Path.Combine(into, Path.GetFileName(file)));
        from.CopyTo(to);
    }
}
