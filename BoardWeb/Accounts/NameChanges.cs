using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Accounts;

/// <summary>Counts a new name or a closing as a change of the table of accounts. Everything that keeps names depends on its
/// version.</summary>
public sealed class NameChanges(Versions versions) : IProjection
{
    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        if (changes.Any(c => c.Table == CoreTables.Decision && c.TextIn("property") is DecisionProperty.Name or DecisionProperty.Erased))
            versions.Add(CoreTables.Account);
        return Task.CompletedTask;
    }

    public Task ResetAsync(CancellationToken cancel) => Task.CompletedTask;
}
