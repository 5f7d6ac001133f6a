using Connect.Node.Ring;

namespace Connect.Cli.Upgrades;

/// <summary>Replaces the programs of nodes. A new version is on trial until it is kept or undone. Methods throw <see
/// cref="UpgradeException"/> if they fail.</summary>
internal interface INodeInstaller
{
    /// <summary>Why a node cannot get this release; null if it can. Changes nothing.</summary>
    Task<string?> ObstacleAsync(UpgradeReport node, Release release, CancellationToken cancel);

    /// <summary>The folder with the unpacked programs of a release on this machine; null if there is none.</summary>
    string? ProgramsOf(Release release) => release.Programs;

    /// <summary>Brings a release to a node and checks its contents. The node continues to run.</summary>
    Task PrepareAsync(UpgradeReport node, Release release, CancellationToken cancel);

    /// <summary>Begins to stop a node, and to start it with a version that was prepared or kept.</summary>
    Task InstallAsync(string node, string version, CancellationToken cancel);

    /// <summary>Why the version on trial has failed for certain; null if it can still succeed.</summary>
    Task<string?> FaultAsync(string node, CancellationToken cancel);

    /// <summary>Whether a node has a version on trial, or cannot say.</summary>
    Task<bool> IsOnTrialAsync(string node, CancellationToken cancel);

    /// <summary>Confirms the version on trial.</summary>
    Task KeepAsync(string node, CancellationToken cancel);

    /// <summary>Starts the version that the node had before the trial. Does nothing if there is no trial.</summary>
    Task UndoAsync(string node, CancellationToken cancel);
}
