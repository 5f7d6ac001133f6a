using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Accounts;

/// <summary>The account that remains after a merge, as posts show it.</summary>
/// <param name="StaffRole">Null unless it is a moderator or an administrator.</param>
public sealed record RemainingAccount(Guid Id, string Name, string? StaffRole)
{
    /// <summary>Its owner has proved that the merged account is theirs too. Only then does a merge cover private things.</summary>
    public bool IsProven { get; init; }
}

/// <summary>Which accounts were merged into which, in memory (docs/adr/0059). Rows keep their author, and readers ask here whom it stands
/// for. So pages need no further statement, and a merge can be undone.</summary>
public sealed class MergedAccounts(BoardDatabase database, Versions versions) : IProjection
{
    /// <remarks>Closing the merged account ends its merge. Nothing is merged into an account that was closed before. An import merges only
    /// imported accounts.</remarks>
    private static readonly string Merges = $"""
        SELECT m.subject_id, t.id, {NameQueries.Shown("t")}, {NameQueries.StaffRole("t.id")}
        FROM decision m JOIN account s ON s.id = m.subject_id JOIN account t ON t.id = UNHEX(m.value)
        WHERE m.property = '{AccountProperty.Merged}' AND {RowOrder.Decisions.IsLatest("m")}
          AND (m.node <> {ImportedRow.Origin} OR s.node = {ImportedRow.Origin}) AND {NameQueries.IsOpen("s.id")}
          AND NOT {Folding.Ever("t.id", DecisionProperty.Erased, RowOrder.IsAfter("m.id", "d.id"))}
        ORDER BY m.id
        """;

    /// <remarks>An administrator can import any row, so those prove nothing. Undoing a merge ends its proof.</remarks>
    private static readonly string Proofs = $"""
        SELECT c.subject_id, c.value FROM decision c
        WHERE c.property = '{AccountProperty.Claimed}' AND c.node <> {ImportedRow.Origin} AND {ValidId.Is("c.id")}
          AND NOT {Folding.Ever("c.subject_id", AccountProperty.Merged, $"d.value = '' AND {RowOrder.IsAfter("d.id", "c.id")}")}
        """;

    private static readonly string[] Properties = [DecisionProperty.Name, DecisionProperty.Role, DecisionProperty.Erased];

    private volatile State _state = new([], [], false);

    /// <summary>The accounts whose merge has no effect, because it would close a circle. That needs a partition.</summary>
    public IReadOnlyList<Guid> Circular => _state.Circular;

    /// <summary>The account at the end of the merges of this one; null if it was not merged.</summary>
    public RemainingAccount? Into(Guid account) => _state.Remaining.GetValueOrDefault(account);

    /// <summary>As <see cref="Into(Guid)"/>, for something that the account has written.</summary>
    /// <param name="isPrivate">It stays with its author unless the merge is proven. An author reads earlier versions, and others answer
    /// the name that they see.</param>
    public RemainingAccount? Into(Guid account, bool isPrivate) => Into(account) is { } into && (into.IsProven || !isPrivate) ? into : null;

    /// <summary>The account that an author stands for, which mostly is the author.</summary>
    public Guid Resolve(Guid account) => Into(account)?.Id ?? account;

    /// <summary>The accounts that were merged into this one, also through others.</summary>
    public IReadOnlyList<Guid> PartsOf(Guid account) => [.. _state.Parts[account].Order()];

    /// <summary>The account, followed by those of its parts whose rows count as its own.</summary>
    /// <param name="isPrivate">As in <see cref="Into(Guid, bool)"/>.</param>
    public List<Guid> WithParts(Guid account, bool isPrivate = false) =>
        [account, .. _state.Parts[account].Where(part => Into(part, isPrivate) is not null)];

    /// <summary>An SQL condition that is true for both accounts of each merge, and for few others. A query that counts people reads the
    /// rows of these accounts one by one, and its caller combines them.</summary>
    /// <param name="account">A column with an id: a constant, never input.</param>
    public string MayInclude(string account) =>
        _state.Remaining.Count == 0
            ? "FALSE"
            : $"""
                ({Folding.Ever(account, AccountProperty.Merged)}
                  OR EXISTS (SELECT 1 FROM decision mg FORCE INDEX (by_value) WHERE mg.property = '{AccountProperty.Merged}'
                    AND mg.value = CONVERT(LOWER(HEX({account})) USING utf8mb4) COLLATE utf8mb4_bin))
                """;

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel) =>
        changes.Any(Matters) ? ResetAsync(cancel) : Task.CompletedTask;

    public async Task ResetAsync(CancellationToken cancel)
    {
        var (before, after) = (_state, await database.ReadAsync(Read, cancel));
        _state = after;
        if (before.Remaining.Count != after.Remaining.Count || before.Remaining.Except(after.Remaining).Any())
            versions.AddAll();
    }

    /// <summary>A merge can arrive before its accounts, and a new account can give the remaining one a suffix.</summary>
    private bool Matters(RowChange change) =>
        change.Table == CoreTables.Decision
            ? change.TextIn("property") is var property
                && (property is AccountProperty.Merged or AccountProperty.Claimed || (_state.HasRows && Properties.Contains(property)))
            : change.Table == CoreTables.ImportNote || (change.Table == CoreTables.Account && _state.HasRows);

    private static State Read(DbConnection connection)
    {
        if (!connection.ExecuteScalar<bool>($"SELECT EXISTS ({Folding.Subjects(AccountProperty.Merged)})"))
            return new([], [], false);
        var proofs = connection.Query<(byte[] Account, string By)>(Proofs).Select(p => (Ids.Of(p.Account), p.By)).ToHashSet();
        var (next, circular) = (new Dictionary<Guid, RemainingAccount>(), new List<Guid>());
        foreach (var (subject, into, name, role) in connection.Query<(byte[], byte[], string, string?)>(Merges))
        {
            var (merged, target) = (Ids.Of(subject), new RemainingAccount(Ids.Of(into), name, role));
            if (End(merged, target).Id == merged)
                circular.Add(merged);
            else
                next[merged] = target;
        }
        return new(next.ToDictionary(merge => merge.Key, merge => End(merge.Key, merge.Value)), circular, true);

        // A chain is proven by each of its links, or by the owner of its end.
        RemainingAccount End(Guid first, RemainingAccount account)
        {
            var isProven = HasProof(first, account);
            while (next.TryGetValue(account.Id, out var further))
                (isProven, account) = ((isProven && HasProof(account.Id, further)) || HasProof(first, further), further);
            return account with { IsProven = isProven };
        }

        bool HasProof(Guid account, RemainingAccount by) => proofs.Contains((account, DecisionProperty.IdText(by.Id)));
    }

    /// <param name="HasRows">There is a decision on a merge, also one without effect.</param>
    private sealed record State(Dictionary<Guid, RemainingAccount> Remaining, List<Guid> Circular, bool HasRows)
    {
        public ILookup<Guid, Guid> Parts { get; } = Remaining.ToLookup(merge => merge.Value.Id, merge => merge.Key);
    }
}
