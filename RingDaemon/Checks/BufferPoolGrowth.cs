using System.Data.Common;
using System.Globalization;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Dapper;

namespace Connect.RingDaemon.Checks;

/// <summary>Lets the buffer pool of the running server grow with the data, unless the operator has set a size.</summary>
/// <param name="server">A connection with the daemon's account.</param>
public sealed class BufferPoolGrowth(NodeSettings settings, Database server) : INodeCheck
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);

    /// <summary>The folder with the operator's option files.</summary>
    public string OwnOptions { get; init; } = Path.Combine(Installation.SettingsFolder, "database.d");

    public TimeSpan Every => TimeSpan.FromSeconds(20);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        if (settings.Database.DataFolder is not { } folder || BufferPoolSize.IsSetIn(OwnOptions))
            return CheckResult.Passed;
        var data = BufferPoolSize.DataMiB(settings.Resolve(folder), settings.Database.Schema);
        var wanted = BufferPoolSize.For(data, NodeMemory.Here.BufferPoolMiB);
        if (wanted > BufferPoolSize.ChunkMiB) // every server starts with that much, or with its whole share
            await server.RunAsync(connection => Grow(connection, wanted), Deadline, cancel);
        return CheckResult.Passed;
    }

    /// <returns>Whether the pool was smaller. Newer versions of MariaDB have a maximum, which is set at their start.</returns>
    internal static bool Grow(DbConnection connection, int wantedMiB)
    {
        var sizes = connection
            .Query<(string Name, string Bytes)>("SHOW GLOBAL VARIABLES LIKE 'innodb_buffer_pool_size%'")
            .ToDictionary(row => row.Name, row => ulong.Parse(row.Bytes, CultureInfo.InvariantCulture));
        var wanted = Math.Min((ulong)wantedMiB << 20, sizes.GetValueOrDefault("innodb_buffer_pool_size_max", ulong.MaxValue));
        if (wanted <= sizes["innodb_buffer_pool_size"])
            return false;
        connection.Execute($"CALL {BufferPoolSize.Procedure}({wanted})");
        return true;
    }
}
