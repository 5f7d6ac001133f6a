using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Moderation.Providers;

/// <summary>An account that a required provider concerns.</summary>
/// <param name="HasAccess">They have a link, and are not suspended.</param>
public sealed record ProviderPerson(Guid Id, ProviderLink Link, bool HasAccess, ProviderCheck Check)
{
    public bool IsLinked => Link == ProviderLink.Present;

    public bool IsProgram => Link == ProviderLink.Program;
}

/// <summary>Finds what rules mean for people, also before the board has them.</summary>
public sealed class ProviderPeople(BoardDatabase database, DecisionReader decisions, LatestRows rows)
{
    /// <summary>The number of accounts in one query, so that it meets its deadline.</summary>
    internal const int ReadAtOnce = 1000;

    /// <summary>All that somebody can use, except the first administrator, the oldest first.</summary>
    public async Task<List<ProviderPerson>> AllAsync(IReadOnlyList<ClaimRule> rules, CancellationToken cancel)
    {
        var (all, last) = (new List<ProviderPerson>(), Guid.Empty);
        while (await database.ReadAsync(c => c.QueryOnce<byte[]>(Next()).ConvertAll(Ids.Of), cancel) is [_, ..] ids)
        {
            all.AddRange(await AmongAsync([.. ids], rules, cancel));
            last = ids[^1];
        }
        return all;

        string Next() => $"SELECT id FROM account WHERE id > 0x{last:N} ORDER BY id LIMIT {ReadAtOnce}";
    }

    /// <summary>Null if <see cref="AllAsync"/> leaves the account out.</summary>
    public async Task<ProviderPerson?> FindAsync(Guid account, IReadOnlyList<ClaimRule> rules, CancellationToken cancel) =>
        (await AmongAsync([account], rules, cancel)).FirstOrDefault();

    private async Task<IEnumerable<ProviderPerson>> AmongAsync(Guid[] ids, IReadOnlyList<ClaimRule> rules, CancellationToken cancel)
    {
        var links = await database.ReadAsync(c => ProviderLinks.Of(c, ids, rules), cancel);
        var suspended = await decisions.ValuesAsync(ids, ProviderKinds.Suspended, "x.value <> ''", cancel);
        var found = await rows.ReadAsync<ProviderCheck>(ProviderCheck.Order, new { account = ids, groupsOf = "" }, cancel);
        var checks = found.ToDictionary(c => c.Account);
        return from id in ids.Where(links.ContainsKey)
            let isLinked = links[id] == ProviderLink.Present
            select new ProviderPerson(id, links[id], isLinked && !suspended.ContainsKey(id), checks.GetValueOrDefault(id) ?? new(id));
    }
}
