using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Convergence;

/// <summary>
/// Resolves conflicting rows: rows with the same key but different contents. The board updates no content, and erasures give all nodes the
/// same rows. So somebody edited a row by hand, or a page is corrupt. No program can know which version is right, so an operator names the
/// node that has it. Every other member then replaces its own row, without the binary log, and saves the old version first.
/// </summary>
public sealed class ConflictResolver(
    NodeSettings settings,
    IMembership membership,
    Replicas replicas,
    Checksum checksum,
    TableRows own,
    MemberClient members,
    RowGate gate,
    AuditLog audit
)
{
    /// <summary>The maximum number of rows in one request.</summary>
    public const int MaxRows = ChecksumReport.MaxDifferences;

    /// <summary>The folder with the old versions of replaced rows, in the state folder.</summary>
    public const string Folder = "replaced";

    private static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(30);

    /// <param name="trusted">The member with the correct rows.</param>
    /// <param name="table">Null for every table.</param>
    /// <param name="keys">The rows of that table; empty for all conflicting rows.</param>
    /// <param name="dryRun">Only reports what would be replaced.</param>
    /// <param name="cancel">Ends the call. Replaced rows stay replaced.</param>
    /// <exception cref="ArgumentException">The member or table does not exist, or the member cannot be trusted now.</exception>
    public async Task<TrustReport> AllAsync(
        string trusted,
        string? table,
        IReadOnlyCollection<string> keys,
        bool dryRun,
        CancellationToken cancel
    )
    {
        if (membership.Current.Find(trusted) is not { } member)
            throw new ArgumentException($"This ring has no member '{trusted}'.");
        if (!member.IsTrustworthy)
            throw new ArgumentException($"{trusted} cannot be used as the reference: its database server is down or is being repaired.");
        if (table is not null)
            TableRows.Quoted(settings, table); // throws if the table is unknown
        if (keys.Count > 0 && table is null)
            throw new ArgumentException("Keys need a table. Name the table.");
        if (keys.Count > MaxRows)
            throw new ArgumentException($"At most {MaxRows} rows can be replaced at a time.");
        var alive = replicas.Alive();
        var nodes = alive.ToDictionary(
            r => r.Name,
            _ => (Replaced: new List<ReplacedRow>(), Left: new List<string>(), Saved: (string?)null),
            StringComparer.Ordinal
        );
        var (unheard, notes) = (new SortedSet<string>(StringComparer.Ordinal), new List<string>());
        foreach (var (name, rows) in await AskedForAsync(table, keys, notes, cancel))
        {
            foreach (var (node, wanted) in await DifferingAsync(alive, trusted, name, rows, notes, unheard, cancel))
            {
                foreach (var page in wanted.Chunk(TableRows.RowPage))
                {
                    var answer = dryRun ? new NodeTrust(node, page, [], null) : await ReplaceOnAsync(node, trusted, page, cancel);
                    if (answer is null)
                    {
                        unheard.Add(node);
                        continue;
                    }
                    nodes[node].Replaced.AddRange(answer.Replaced);
                    nodes[node].Left.AddRange(answer.Left);
                    nodes[node] = nodes[node] with { Saved = answer.Saved ?? nodes[node].Saved };
                }
            }
        }
        NodeTrust[] done =
        [
            .. nodes
                .Where(n => n.Value.Replaced.Count + n.Value.Left.Count > 0)
                .Select(n => new NodeTrust(n.Key, n.Value.Replaced, n.Value.Left, n.Value.Saved)),
        ];
        return new(
            dryRun,
            trusted,
            done,
            [.. unheard],
            string.Join("; ", notes),
            unheard.Count == 0 && notes.Count == 0 && done.All(n => n.Left.Count == 0)
        );
    }

    /// <summary>Replaces some of this member's own rows by those of the trusted member.</summary>
    /// <param name="trusted">The member with the correct rows.</param>
    /// <param name="rows">Rows of one table, at most <see cref="TableRows.RowPage"/>. Each is replaced only if neither its own nor the
    /// trusted version has changed.</param>
    /// <param name="cancel">Ends the call.</param>
    /// <exception cref="ArgumentException">The member or table does not exist.</exception>
    public async Task<NodeTrust> SelfAsync(string trusted, IReadOnlyList<ReplacedRow> rows, CancellationToken cancel)
    {
        if (rows.Count is 0 or > TableRows.RowPage || rows.Any(r => r?.Table is null || r.Table != rows[0]?.Table))
            throw new ArgumentException($"Rows of one table, at most {TableRows.RowPage}.");
        if (membership.Current.Find(trusted) is not { } member)
            throw new ArgumentException($"This ring has no member '{trusted}'.");
        var table = rows[0].Table;
        var theirs = await gate.FetchAsync(member, table, rows.Select(r => r.Key), lacking: null, cancel);
        if (theirs is null)
            return new(settings.Name, [], [.. rows.Select(r => $"{table} {r.Key}: {trusted} did not send this row")], null);
        var file = Path.Combine(
            settings.Resolve(settings.StateFolder),
            Folder,
            $"{settings.Clock.GetUtcNow():yyyyMMdd'T'HHmmss'.'fff'Z'}-{table}.jsonl"
        );
        var replaced = await own.ReplaceAsync(
            table,
            theirs,
            rows.ToDictionary(r => r.Key, r => (r.Was, r.Becomes), StringComparer.Ordinal),
            file,
            cancel
        );
        var (gone, left) = (rows.Where(r => replaced.Contains(r.Key)).ToArray(), rows.Where(r => !replaced.Contains(r.Key)).ToArray());
        if (gone.Length > 0)
            audit.Add(
                "replace rows",
                $"{Requester.Reason}: use the version of {trusted}",
                $"{gone.Length} rows of {table}: {string.Join(", ", gone.Select(r => $"{r.Key} {r.Was[..8]} -> {r.Becomes[..8]}"))}; "
                    + $"the old versions are in {file}"
            );
        return new(
            settings.Name,
            gone,
            [.. left.Select(r => $"{table} {r.Key}: it changed in the meantime; run the command again")],
            gone.Length > 0 ? file : null
        );
    }

    private async Task<IEnumerable<(string Table, string[] Keys)>> AskedForAsync(
        string? table,
        IReadOnlyCollection<string> keys,
        List<string> notes,
        CancellationToken cancel
    )
    {
        if (keys.Count > 0)
            return [(table!, [.. keys.Select(k => k.ToLowerInvariant()).Distinct()])];
        var report = await checksum.CompareAsync(whole: false, cancel);
        if (report.MoreDifferences)
            notes.Add("there are more conflicting rows; run the command again");
        return report
            .Differences.Where(d => d.Conflict && (table is null || d.Table == table))
            .GroupBy(d => d.Table)
            .Select(g => (g.Key, g.Select(d => d.Key).ToArray()));
    }

    /// <summary>Reads the rows again after all members have executed every transaction seen so far. Returns for each member the rows that
    /// differ from the trusted one's.</summary>
    private static async Task<IEnumerable<(string Node, ReplacedRow[] Rows)>> DifferingAsync(
        IReplica[] alive,
        string trusted,
        string table,
        string[] keys,
        List<string> notes,
        SortedSet<string> unheard,
        CancellationToken cancel
    )
    {
        var positions = await Task.WhenAll(alive.Select(async r => (r.Name, Position: await r.PositionAsync(cancel))));
        unheard.UnionWith(positions.Where(p => p.Position is null).Select(p => p.Name));
        if (positions.All(p => p.Position is null))
            return [];
        var fence = positions.Select(p => p.Position).OfType<GtidSet>().Aggregate((a, b) => a.Union(b));
        var seen = await Task.WhenAll(alive.Select(async r => (r.Name, Seen: await r.LookAsync(table, keys, fence, cancel))));
        unheard.UnionWith(seen.Where(s => s.Seen is null).Select(s => s.Name));
        // For a member that is behind, rows on their way cannot be told from differences.
        foreach (var behind in seen.Where(s => s.Seen is { Reached: false }))
            notes.Add(
                $"{behind.Name} had not caught up with the other members after {RowReader.MaxWait.TotalSeconds:0} s and was not changed"
            );
        if (seen.FirstOrDefault(s => s.Name == trusted).Seen is not { Reached: true } theirs)
            return [];
        var right = theirs.Rows.ToDictionary(r => r.Key, r => r.Digest, StringComparer.Ordinal);
        if (keys.Where(k => !right.ContainsKey(k)).ToArray() is { Length: > 0 } absent)
            notes.Add($"{trusted} has no row {string.Join(", ", absent.Take(10))} in {table}");
        return seen.Where(s => s.Name != trusted && s.Seen is { Reached: true })
            .Select(s =>
                (
                    s.Name,
                    s.Seen!.Rows.Where(r => right.TryGetValue(r.Key, out var digest) && digest != r.Digest)
                        .Select(r => new ReplacedRow(table, r.Key, r.Digest, right[r.Key]))
                        .ToArray()
                )
            );
    }

    private async Task<NodeTrust?> ReplaceOnAsync(string node, string trusted, ReplacedRow[] rows, CancellationToken cancel) =>
        node == settings.Name ? await SelfAsync(trusted, rows, cancel)
        : membership.Current.Find(node) is { } member
            ? await members.PostAsync<NodeTrust>(
                member.Facts.DaemonUrl,
                "/v1/repair/replace",
                new { trusted, rows },
                PageTimeout + PageTimeout,
                cancel
            )
        : null;
}
