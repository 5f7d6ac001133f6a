namespace Connect.Node.Ring;

/// <summary>How a scheduled backup ended: the body of <c>POST /v1/backups</c>.</summary>
/// <param name="Fault">Why it failed; null if it succeeded.</param>
/// <param name="MaxAgeHours">The next backup must end within this time. At least 1.</param>
public sealed record BackupOutcome(string? Fault, int MaxAgeHours)
{
    /// <summary>Its target was that of the node's variables; null in the file that an earlier release has saved.</summary>
    public bool? FromVariables { get; init; }

    /// <summary>What the backup has found in its target; null if nothing.</summary>
    public LackedRows? Lacked { get; init; }

    /// <inheritdoc cref="BackupPlan.OnOwnDisk"/>
    public bool OnOwnDisk { get; init; }
}
