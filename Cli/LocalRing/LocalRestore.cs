using System.Security.Cryptography;
using Connect.Backup.Objects;
using Connect.Backup.Restoring;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.Node;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.Cli.Local;

/// <summary>Creates a local ring from a backup, with a new cluster key, new passwords and new server ids. The folder counts as a board
/// only when the ring is closed, so an interrupted restore starts again from the beginning.</summary>
/// <param name="options">The folder, engine, port and nodes of the new ring.</param>
internal sealed class LocalRestore(UpOptions options, IRingProgress progress) : IRestoreTarget
{
    /// <summary>Server ids are drawn from two billion, because the old ring may have used more of them after the backup.</summary>
    private const int LowestServerId = 10_000,
        HighestServerId = 2_000_000_000;

    /// <summary>Boards read their lists of topics before they are ready.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(10);

    private readonly RingFolder _folder = new(options.Folder);

    public string Name => $"a new ring in {_folder.Path}";

    public string TokenFile => _folder.TokenFile;

    public Guid RingId { get; private set; }

    public Task CheckAsync(BackupFile backup, RestoredSettings settings, CancellationToken cancel)
    {
        new RingUp(options, progress).RefuseBoard();
        if (!settings.HasBucket && !File.Exists(_folder.KeyFile)) // otherwise an interrupted restore has the space
            ObjectRestore.RequireSpace(backup.Header, _folder.Path, options.Nodes ?? UpOptions.DefaultNodes);
        return Task.CompletedTask;
    }

    public async Task<string?> RestoreAsync(BackupFile backup, RestoredSettings settings, CancellationToken cancel)
    {
        var restoring = options with
        {
            Detach = true,
            Timeout = StartTimeout,
            FirstServerId = (uint)RandomNumberGenerator.GetInt32(LowestServerId, HighestServerId),
            Fill = (nodes, stop) => FillAsync(backup, settings, nodes, stop),
        };
        return (await LocalRing.UpAsync(restoring, progress, cancel)).Description.BoardUrl;
    }

    private async Task FillAsync(BackupFile backup, RestoredSettings settings, IReadOnlyList<NodeSettings> nodes, CancellationToken cancel)
    {
        progress.Doing($"Restoring {backup.Header.Rows:N0} rows on each node and comparing the digests");
        var board = new RestoredBoard(backup, nodes[0].Cluster, ClusterKeys.Load(_folder.KeyFile))
        {
            Bucket = settings.HasBucket ? settings.BucketOn(nodes[0]) : null,
        };
        RingId = board.RingId;
        settings.Write(nodes, RingId);
        SecretFile.Write(TokenFile, board.Token + "\n");
        await Task.WhenAll(nodes.Select(node => board.FillAsync(BoardServer.Of(node), cancel)));
    }
}
