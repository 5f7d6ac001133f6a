using Connect.BoardWeb.Data.Changes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>The accounts that the next round of <see cref="DigestScheduler"/> must look at. Thread-safe.</summary>
public sealed class OpenDigests : IProjection
{
    /// <summary>Their rows say who gets digests.</summary>
    internal static readonly Table[] Tables = [CoreTables.MailAddress, CoreTables.DigestChoice];

    private readonly Lock _gate = new();

    /// <summary>Null for all.</summary>
    private HashSet<Guid>? _accounts;

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        Add(changes.Where(c => Tables.Contains(c.Table)).Select(c => c.IdIn("account_id")));
        return changes.Any(c => c.IsImport) ? ResetAsync(cancel) : Task.CompletedTask;
    }

    public Task ResetAsync(CancellationToken cancel)
    {
        AddAll();
        return Task.CompletedTask;
    }

    public void Add(IEnumerable<Guid> accounts)
    {
        lock (_gate)
            _accounts?.UnionWith(accounts);
    }

    public void AddAll()
    {
        lock (_gate)
            _accounts = null;
    }

    /// <summary>The accounts since the last call; null for all.</summary>
    public HashSet<Guid>? Take()
    {
        lock (_gate)
        {
            var taken = _accounts;
            _accounts = [];
            return taken;
        }
    }
}
