using System.Collections.Concurrent;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Dapper;

namespace Connect.RingDaemon.Daemon;

/// <summary>A <see cref="Witness"/> as daemons send it: the answer to <c>POST /v1/rows/deletions</c>.</summary>
public sealed record WitnessReport(bool Serves, string Executed, string Unwatched, bool IsCurrent, IReadOnlyList<SeenDeletion> Deletions)
{
    public IReadOnlyCollection<string>? Lacks { get; init; }

    public static WitnessReport Of(Witness witness) =>
        new(witness.Serves, witness.Executed.ToString(), witness.Unwatched.ToString(), witness.IsCurrent, witness.Deletions)
        {
            Lacks = witness.Lacks,
        };

    public Witness Read(Engine engine) =>
        new(Serves, GtidSet.Parse(engine, Executed), GtidSet.Parse(engine, Unwatched), IsCurrent, Deletions) { Lacks = Lacks ?? [] };
}

/// <summary>Asks this node and the other members what they know about the deletion of rows.</summary>
/// <param name="database">This node's server.</param>
public sealed class DeletionWitnesses(
    Database database,
    DeletionJournal journal,
    IMembership membership,
    MemberClient members,
    NodeSettings settings
)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    /// <summary>A member that did not answer is left out for this time, so that it does not delay each page of a large copy.</summary>
    private static readonly TimeSpan SilentFor = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, long> _silentAt = new();

    /// <summary>The table is declared to have rows that grant. Without the keys for cookies, no board would be ready.</summary>
    public static bool HasRights(string table) =>
        CoreTables.All.Any(declared =>
            declared.Name == table && declared.Grants != Table.Never && declared != CoreTables.DataProtectionKey
        );

    /// <exception cref="ArgumentException">The table is unknown.</exception>
    public async Task<Witness> OwnAsync(string table, IEnumerable<string> keys, CancellationToken cancel)
    {
        var name = TableRows.Quoted(settings, table);
        string[] asked = [.. keys];
        var own = await journal.AboutAsync(table, asked, cancel);
        if (!own.Serves || !HasRights(table))
            asked = [.. own.Deletions.Select(d => d.Key)];
        if (asked.Length == 0)
            return own;
        // A deletion is in the log before others see it. The lock waits for its end.
        var here = await database.RunAsync(
            connection =>
                connection
                    .Query<string>(
                        $"SELECT LOWER(HEX(id)) FROM {name} WHERE id IN @ids LOCK IN SHARE MODE",
                        new { ids = asked.Select(Convert.FromHexString) }
                    )
                    .ToHashSet(StringComparer.Ordinal),
            Deadline,
            cancel
        );
        return own with
        {
            Deletions = [.. own.Deletions.Select(d => d with { IsHere = here.Contains(d.Key) })],
            Lacks = [.. asked.Except(here)],
        };
    }

    /// <summary>The answers of the other members.</summary>
    /// <param name="needed">The name of a member that must answer, or null.</param>
    /// <returns>Null if that member is silent.</returns>
    public async Task<Witness[]?> OthersAsync(string table, string[] keys, string? needed)
    {
        var answers = await Task.WhenAll(
            membership
                .Current.Members.Where(m => m.Name != settings.Name && (m.Name == needed || (m.HasServer && !WasSilent(m.Name))))
                .Select(async m => (m.Name, Answer: await AskAsync(m, table, keys)))
        );
        return answers.Any(a => a.Name == needed && a.Answer is null)
            ? null
            : [.. answers.Select(a => a.Answer?.Read(settings.Database.Engine)).OfType<Witness>()];
    }

    private bool WasSilent(string name) => _silentAt.TryGetValue(name, out var at) && settings.Clock.GetElapsedTime(at) < SilentFor;

    private async Task<WitnessReport?> AskAsync(Member member, string table, string[] keys)
    {
        var answer = await members.PostAsync<WitnessReport>(
            member.Facts.DaemonUrl,
            "/v1/rows/deletions",
            new { table, keys },
            Deadline,
            CancellationToken.None
        );
        if (answer is null)
            _silentAt[member.Name] = settings.Clock.GetTimestamp();
        return answer;
    }
}
