namespace Connect.Backup.Restoring;

/// <summary>What the continuous backup added to a full one.</summary>
/// <param name="Rows">The number of additional rows.</param>
/// <param name="KeptRestrictions">Those of them that are later than <c>--until</c>.</param>
/// <param name="Warnings">What can be missing, in sentences.</param>
internal sealed record ChainResult(int Pieces, long Rows, long KeptRestrictions, IReadOnlyList<string> Warnings)
{
    /// <summary>Missing objects that are newer than the full backup. Their copies can still be on their way.</summary>
    public int NewMissingObjects { get; init; }

    /// <summary>Lines for people.</summary>
    public IEnumerable<string> Describe(bool keepsRestrictions)
    {
        yield return $"Rows after the full backup: {Rows:N0}, from {Pieces:N0} {(Pieces == 1 ? "piece" : "pieces")}.";
        if (keepsRestrictions)
            yield return LaterRestrictions.Describe(KeptRestrictions);
        foreach (var warning in Warnings)
            yield return $"Warning: {warning}";
    }
}
