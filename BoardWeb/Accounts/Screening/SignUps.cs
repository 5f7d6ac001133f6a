using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Web;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Accounts.Screening;

/// <summary>How somebody came who was not invited, imported or created through the API.</summary>
/// <param name="Network">Of <see cref="SignUps.NetworkOf"/>; 0 if it is not known.</param>
/// <param name="Verdict">What the checker said.</param>
public sealed record SignUp(int Network, Verdict Verdict);

/// <summary>Reads who has signed up by themselves.</summary>
public sealed class SignUps(BoardDatabase database, ChangeFeed feed, TimeProvider time)
{
    /// <summary>So many sign-ups within an hour are a burst.</summary>
    public const int Burst = 20;

    /// <summary>A burst is shown for so long, and told once in this time.</summary>
    public static readonly TimeSpan BurstLasts = TimeSpan.FromDays(1);

    /// <summary>The maximum number of cached accounts, and of counted sign-ups.</summary>
    private const int MaxKnown = 20_000;

    /// <summary>The row is written with its account.</summary>
    private readonly Cache<Guid, SignUp?> _known = new(MaxKnown, feed.Versions, (account, _) =>
        feed.Versions.Of(account, CoreTables.Decision)
    );

    private readonly Cache<Table, bool> _hasRows = new(int.MaxValue, feed.Versions, (_, _) => feed.Versions.Of(CoreTables.Account));

    /// <summary>A number that people at one address share. About 65,000 IPv4 addresses have each, so it names none.</summary>
    public static int NetworkOf(IPAddress? address) =>
        Math.Max(1, (int)BinaryPrimitives.ReadUInt16BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(LimitedClient.AddressOf(address)))));

    /// <summary>Null if the account came in another way.</summary>
    public async ValueTask<SignUp?> OfAsync(Guid account, CancellationToken cancel) =>
        _known.TryGet(account, out var known) ? known : (await OfAsync([account], cancel)).GetValueOrDefault(account);

    public Task<Dictionary<Guid, SignUp?>> OfAsync(IEnumerable<Guid> accounts, CancellationToken cancel) =>
        _known.GetAllAsync(accounts, ReadAsync, cancel);

    /// <summary>True if anybody has signed up by themselves.</summary>
    public ValueTask<bool> AnyAsync(CancellationToken cancel) =>
        _hasRows.GetAsync(
            CoreTables.SignUp,
            () => database.ReadAsync(c => c.QueryOnce<byte[]>("SELECT id FROM sign_up LIMIT 1").Count > 0),
            cancel
        );

    /// <summary>The number of sign-ups within <see cref="BurstLasts"/> if there was a burst in that time; otherwise 0.</summary>
    public async Task<int> InBurstAsync(CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        var range = $"0x{Uuid7.LowestAt(now - BurstLasts):N} AND 0x{Uuid7.Horizon(now):N}";
        var sql = $"SELECT id FROM sign_up WHERE id BETWEEN {range} ORDER BY id LIMIT {MaxKnown}";
        var times = (await database.ReadAsync(c => c.QueryOnce<byte[]>(sql), cancel)).ConvertAll(id => Uuid7.TimeOf(Ids.Of(id)));
        return times.Zip(times.Skip(Burst - 1)).Any(span => span.Second - span.First <= TimeSpan.FromHours(1)) ? times.Count : 0;
    }

    private async Task<Dictionary<Guid, SignUp?>> ReadAsync(List<Guid> accounts)
    {
        var list = string.Join(',', accounts.Select(id => $"0x{id:N}"));
        var sql = $"SELECT account_id, network, verdict FROM sign_up WHERE account_id IN ({list}) AND {ValidId.Is("id")} ORDER BY id";
        var found = accounts.Distinct().ToDictionary(id => id, _ => (SignUp?)null);
        foreach (var (account, network, verdict) in await database.ReadAsync(c => c.QueryOnce<(byte[], int, int)>(sql)))
            found[Ids.Of(account)] = new(network, (Verdict)verdict);
        return found;
    }
}
