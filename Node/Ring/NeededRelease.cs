namespace Connect.Node.Ring;

/// <summary>The release with which a ring has reached its schema step. A release with a lower step would ignore what the board has
/// restricted since, so it must not run the ring again.</summary>
/// <param name="Version">As in <see cref="ReleaseVersion"/>.</param>
/// <param name="SchemaStep">Its last schema step.</param>
public sealed record NeededRelease(string Version, int SchemaStep)
{
    /// <summary>What a ring needs whose nodes need these. A node that joined later has reached the step with a later release.</summary>
    public static NeededRelease? Of(IEnumerable<NeededRelease?> nodes) =>
        nodes.OfType<NeededRelease>().OrderBy(release => release.Version, ReleaseVersion.Order).MaxBy(release => release.SchemaStep);

    /// <summary>Why a release must not run the ring; null if it can.</summary>
    /// <param name="step">Its last schema step. If that is null, the version decides.</param>
    public string? Refusal(string version, int? step) =>
        (step is null ? ReleaseVersion.Order.Compare(version, Version) < 0 : step < SchemaStep)
            ? $"The ring has finished its upgrade to schema step {SchemaStep}, which {version} lacks. People could read what is hidden "
                + $"from them. Use {Version} or a later release."
            : null;
}
