using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Convergence;

/// <summary>One member's rows, for comparisons. All methods return null instead of an exception if the member does not answer.</summary>
public interface IReplica
{
    string Name { get; }

    /// <summary>Updates and returns the digests. With <paramref name="whole"/>, the member reads all rows again.</summary>
    Task<NodeDigests?> DigestsAsync(bool whole, CancellationToken cancel);

    /// <summary>The children of some prefixes, in the same order.</summary>
    Task<IReadOnlyList<PrefixChildren>?> ChildrenAsync(string table, IReadOnlyList<KeyPrefix> prefixes, CancellationToken cancel);

    /// <summary>Reads some ranges again.</summary>
    Task RereadAsync(string table, IReadOnlyList<KeyPrefix> prefixes, CancellationToken cancel);

    /// <summary>Keys and digests of the current rows in a range, at most <see cref="TableRows.KeyPage"/>.</summary>
    Task<List<TableRows.KeyDigest>?> RowsAsync(string table, UInt128 first, UInt128 last, CancellationToken cancel);

    /// <summary>The transactions that its server has executed.</summary>
    Task<GtidSet?> PositionAsync(CancellationToken cancel);

    /// <summary>The rows with these keys, read after the member has executed a position.</summary>
    Task<SeenRows?> LookAsync(string table, IReadOnlyCollection<string> keys, GtidSet position, CancellationToken cancel);
}

/// <summary>This node's own rows.</summary>
public sealed class OwnReplica(NodeSettings settings, TableDigests digests, TableRows rows, RowReader look, IReplicationServer server)
    : IReplica
{
    public string Name => settings.Name;

    public Task<NodeDigests?> DigestsAsync(bool whole, CancellationToken cancel) =>
        AnswerAsync(async () => await digests.ReadAsync(whole, cancel));

    public Task<IReadOnlyList<PrefixChildren>?> ChildrenAsync(string table, IReadOnlyList<KeyPrefix> prefixes, CancellationToken cancel) =>
        AnswerAsync(() => digests.ChildrenAsync(table, prefixes, cancel));

    public Task RereadAsync(string table, IReadOnlyList<KeyPrefix> prefixes, CancellationToken cancel) =>
        AnswerAsync(async () =>
        {
            await digests.RereadAsync(table, prefixes, cancel);
            return this;
        });

    public Task<List<TableRows.KeyDigest>?> RowsAsync(string table, UInt128 first, UInt128 last, CancellationToken cancel) =>
        AnswerAsync(() => rows.KeysAsync(table, first, last, cancel));

    public Task<GtidSet?> PositionAsync(CancellationToken cancel) => AnswerAsync(() => server.PositionAsync(cancel));

    public Task<SeenRows?> LookAsync(string table, IReadOnlyCollection<string> keys, GtidSet position, CancellationToken cancel) =>
        AnswerAsync(() => look.LookAsync(table, keys, position, RowReader.MaxWait, cancel));

    private static async Task<T?> AnswerAsync<T>(Func<Task<T>> answer)
        where T : class
    {
        try
        {
            return await answer();
        }
        catch (Exception e) when (e is DatabaseUnavailableException or System.Data.Common.DbException)
        {
            return null;
        }
    }
}

/// <summary>Another member's rows, read through its daemon.</summary>
public sealed class RemoteReplica(Member member, Engine engine, MemberClient members) : IReplica
{
    /// <summary>Enough for the first reading of a table with tens of millions of rows. Every request for digests may have to wait for such
    /// a reading, because <see cref="TableDigests"/> answers one at a time.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan PositionTimeout = TimeSpan.FromSeconds(3);

    public string Name => member.Name;

    public Task<NodeDigests?> DigestsAsync(bool whole, CancellationToken cancel) =>
        PostAsync<NodeDigests>("/v1/digest", new { whole }, ReadTimeout, cancel);

    public Task<IReadOnlyList<PrefixChildren>?> ChildrenAsync(string table, IReadOnlyList<KeyPrefix> prefixes, CancellationToken cancel) =>
        PostAsync<IReadOnlyList<PrefixChildren>>("/v1/digest/children", new { table, prefixes = Texts(prefixes) }, ReadTimeout, cancel);

    public Task RereadAsync(string table, IReadOnlyList<KeyPrefix> prefixes, CancellationToken cancel) =>
        PostAsync<object>("/v1/digest/reread", new { table, prefixes = Texts(prefixes) }, ReadTimeout, cancel);

    public Task<List<TableRows.KeyDigest>?> RowsAsync(string table, UInt128 first, UInt128 last, CancellationToken cancel) =>
        PostAsync<List<TableRows.KeyDigest>>(
            "/v1/rows/digests",
            new
            {
                table,
                first = first.ToString("x32"),
                last = last.ToString("x32"),
            },
            AnswerTimeout,
            cancel
        );

    public async Task<GtidSet?> PositionAsync(CancellationToken cancel) =>
        (await members.GetAsync<NodeReport>(member.Facts.DaemonUrl, "/v1/node", PositionTimeout, cancel))?.Position is { } position
            ? GtidSet.Parse(engine, position)
            : null;

    public Task<SeenRows?> LookAsync(string table, IReadOnlyCollection<string> keys, GtidSet position, CancellationToken cancel) =>
        PostAsync<SeenRows>(
            "/v1/rows/look",
            new
            {
                table,
                keys,
                position = position.ToString(),
                waitMilliseconds = (int)RowReader.MaxWait.TotalMilliseconds,
            },
            RowReader.MaxWait + AnswerTimeout,
            cancel
        );

    private static string[] Texts(IEnumerable<KeyPrefix> prefixes) => [.. prefixes.Select(p => p.ToString())];

    private Task<T?> PostAsync<T>(string path, object body, TimeSpan deadline, CancellationToken cancel)
        where T : class => members.PostAsync<T>(member.Facts.DaemonUrl, path, body, deadline, cancel);
}

/// <summary>The replicas of all alive members whose database server is up, sorted by name.</summary>
public sealed class Replicas(NodeSettings settings, IMembership membership, OwnReplica own, MemberClient members)
{
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Whether a member has found that it lacks rows.</summary>
    public async Task<bool> LacksRowsAsync(string name, CancellationToken cancel) =>
        membership.Current.Find(name) is { } member
        && await members.GetAsync<NodeReport>(member.Facts.DaemonUrl, "/v1/node?position=false", ReportTimeout, cancel)
            is { Compared: { } last }
        && last.Examples.Any(row => row.Missing.Contains(name));

    public IReplica[] Alive() =>
        [
            .. membership
                .Current.Members.Where(m => m.HasServer)
                .OrderBy(m => m.Name, StringComparer.Ordinal)
                .Select(m => m.Name == settings.Name ? (IReplica)own : new RemoteReplica(m, settings.Database.Engine, members)),
        ];
}
