using Connect.Backup.Restoring;

namespace Connect.Backup.BinaryLogs;

/// <summary>What binary logs added to a backup.</summary>
/// <param name="Rows">The number of additional rows.</param>
/// <param name="MissingTransactions">Transactions between the backup and the end of the logs that the logs do not have.</param>
internal sealed record ReplayResult(long Rows, long MissingTransactions)
{
    /// <inheritdoc cref="ChainResult.KeptRestrictions"/>
    public long KeptRestrictions { get; init; }

    /// <summary>What the operator must know about them, in sentences.</summary>
    public IReadOnlyList<string> RestrictionWarnings { get; init; } = [];

    /// <summary>What else can be missing, in sentences.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Lines for people.</summary>
    public IEnumerable<string> Describe(bool keepsRestrictions)
    {
        yield return $"Rows from the binary logs: {Rows:N0}.";
        if (keepsRestrictions)
            yield return LaterRestrictions.Describe(KeptRestrictions);
        if (MissingTransactions > 0)
            yield return $"Warning: {MissingTransactions:N0} transactions are missing in the logs. Their posts were not restored.";
        foreach (var warning in Warnings.Concat(RestrictionWarnings))
            yield return $"Warning: {warning}";
    }
}
