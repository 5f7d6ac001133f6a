using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Accounts;

/// <summary>Notices when a name or a mark of staff can look different. It counts that as a change of the table of accounts, and in
/// <see cref="VersionIn"/>, which an ordinary sign-up leaves alone.</summary>
public sealed class NameChanges(BoardDatabase database, Versions versions, TimeProvider time) : IProjection
{
    /// <summary>The subject of these changes in the versions. No name has this key.</summary>
    private const string AnyName = "*";

    /// <summary>An account that is older when it arrives can be shown in many places already, without its name. 5 s.</summary>
    private static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(5);

    /// <summary>When a shown name or a mark of staff last changed.</summary>
    public static long VersionIn(Versions versions) => versions.Of(AnyName, CoreTables.Account);

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var inTime = Uuid7.LowestAt(time.GetUtcNow() - LateAfter);
        List<Guid> accounts = [.. changes.Where(c => c.Table == CoreTables.Account).Select(c => c.Id)];
        List<Guid> withRoles = [.. changes.Where(c => PropertyOf(c) == DecisionProperty.Role).Select(c => c.IdIn("subject_id"))];
        if (
            changes.Any(c => PropertyOf(c) is DecisionProperty.Name or DecisionProperty.Erased or AccountProperty.Homonym)
            || accounts.Exists(account => account < inTime)
            || (accounts.Count > 0 && await database.ReadAsync(c => NameQueries.AnyHasRival(c, accounts), cancel))
            || (withRoles.Count > 0 && await database.ReadAsync(c => NameQueries.AnyWasStaff(c, withRoles), cancel))
        )
            versions.Add(CoreTables.Account, AnyName);
    }

    public Task ResetAsync(CancellationToken cancel) => Task.CompletedTask;

    private static string? PropertyOf(RowChange change) => change.Table == CoreTables.Decision ? change.TextIn("property") : null;
}
