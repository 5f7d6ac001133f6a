using Connect.Node.Pools;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>One node more or fewer in a pool. It sets a manual size, so the daemon checks and logs it like any other change.</summary>
/// <param name="Adds">False removes a node.</param>
public sealed record PoolStep(PoolReport Report, PoolKind Pool, bool Adds)
{
    /// <summary>The size that the pool has, or is changing to.</summary>
    public int From => Math.Max(Fixed, Policy.Mode == PoolMode.Off ? 0 : Policy.Size);

    public int To => From + (Adds ? 1 : -1);

    /// <summary>An automatic policy would undo the step, so it ends.</summary>
    public bool EndsPolicy => Policy.Mode == PoolMode.Automatic;

    public bool NeedsQuestion => !Adds || EndsPolicy;

    public string Label => Adds ? T["Pools.More"] : T["Pools.Fewer"];

    public PoolChange Change =>
        new()
        {
            Pool = Pool,
            Mode = PoolMode.Manual,
            Size = To,
        };

    /// <summary>Why it must not be done, in the reader's language; null if the daemon decides.</summary>
    public string? WhyNot =>
        this switch
        {
            { Report.Controller: null } => T["Pools.NoController"],
            { Adds: true } => To > PoolPolicy.LargestOf(Pool) ? T["Pools.AtMost", PoolPolicy.LargestOf(Pool)] : null,
            { Pool: PoolKind.Cache } => To < 1 ? T["Pools.LastCacheNode"] : null,
            _ when To < Math.Max(1, Fixed) => T["Pools.OnlyAdded"],
            // The others must have all rows and serve. Giving up a node that has not joined yet needs neither.
            _ when To < Report.Board.Size && Report.Board.Nodes.FirstOrDefault(IsMissing) is { } node => T["Pools.NotWhile", node.Name],
            _ => null,
        };

    private PoolPolicy Policy => Report.Settings.Of(Pool);

    /// <summary>The members that an operator added. A worker gets its address when it becomes a member.</summary>
    private int Fixed => Pool == PoolKind.Cache ? 0 : Report.Board.Size - Report.Board.Workers.Count(w => w.Address.Length > 0);

    private bool IsMissing(Worker node) =>
        node.State != WorkerState.Ready && !(node.State is WorkerState.Starting or WorkerState.Draining && Report.Board.Has(node));
}
