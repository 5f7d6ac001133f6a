using Connect.Backup.Stores;

namespace Connect.Backup.Restoring;

/// <summary>A place where a backup becomes a board again.</summary>
internal interface IRestoreTarget
{
    /// <summary>A description for people.</summary>
    string Name { get; }

    /// <summary>The file that gets the administrator's new token.</summary>
    string TokenFile { get; }

    /// <summary>The id of the new ring, after <see cref="RestoreAsync"/>.</summary>
    Guid RingId { get; }

    /// <summary>The rings that this place has had. A new node can back up its empty board before the restore.</summary>
    Task<Guid[]> OwnRingsAsync(CancellationToken cancel) => Task.FromResult<Guid[]>([]);

    /// <summary>Throws what <see cref="RestoreAsync"/> would refuse, and changes nothing.</summary>
    Task CheckAsync(BackupFile backup, RestoredSettings settings, CancellationToken cancel);

    /// <summary>Restores the backup and waits until the board runs. It can be repeated after an interruption.</summary>
    /// <returns>The address of the board; null if it was stopped again.</returns>
    Task<string?> RestoreAsync(BackupFile backup, RestoredSettings settings, CancellationToken cancel);
}
