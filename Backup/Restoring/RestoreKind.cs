namespace Connect.Backup.Restoring;

/// <summary>What a restored board is to its original.</summary>
internal enum RestoreKind
{
    /// <summary>It may be the real board or a second one. So it sends nothing until the operator says that it is the real one.</summary>
    Plain,

    /// <summary>It is a second board: it sends nothing, and no restore takes it in place of its original.</summary>
    Copy,

    /// <summary>It replaces a board that is lost, with its settings.</summary>
    TakeOver,
}
