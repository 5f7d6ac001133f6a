using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Replication.Tables;

namespace Connect.RingDaemon.Checks.Tables;

/// <summary>
/// Compares the definitions of the board's tables on this node's server with those that its version expects
/// (docs/operate/changes-by-hand.md). If replication would damage rows, the node stops replicating and gets no traffic until its tables are
/// repaired.
/// </summary>
public sealed class TableCheck(
    TableWatch tables,
    OtherNodes others,
    OwnServerWatch own,
    TableRecovery recovery,
    IAudit audit,
    RingCommands commands,
    UpgradeLock upgrade,
    NodeSettings settings,
    TimeProvider time
) : INodeCheck
{
    /// <summary>The time in which a replicated ALTER TABLE of a small table reaches the other nodes. 300 ms.</summary>
    private static readonly TimeSpan OthersFollow = TimeSpan.FromMilliseconds(300);

    /// <summary>Most replicated statements end while these looks are made. 5 looks, 100 ms apart.</summary>
    private const int QuickLooks = 5;

    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(100);

    private readonly HashSet<string> _damaged = new(StringComparer.Ordinal);
    private readonly HashSet<string> _emptied = new(StringComparer.Ordinal);
    private DateTimeOffset _damagedSince;
    private uint _damagedServer;
    private CheckResult _last = CheckResult.Passed;
    private TableDifferences _mine = TableDifferences.None;
    private bool? _isOut;
    private bool _isStopped;
    private TableChange? _change;
    private long _changeSeen;
    private bool _needsResync;
    private Task? _restoring;

    /// <summary>Half a second, because posts are damaged until the difference is found.</summary>
    public TimeSpan Every => TimeSpan.FromMilliseconds(500);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        try
        {
            var found = await tables.LookAsync(cancel);
            return _last = await JudgeAsync(found, cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return _last; // the earlier finding is still valid
        }
    }

    private async Task<CheckResult> JudgeAsync(IReadOnlyList<TableDifference> found, CancellationToken cancel)
    {
        var before = _mine;
        var damaging = found.Where(d => d.Effect.HasFlag(DifferenceEffect.Replication)).ToArray();
        _mine = TableWatch.Summary(found);
        if (found.Count > 0 && _mine != before)
        {
            // After a start, the definitions on the other nodes are unknown.
            if (damaging.Length > 0)
                own.Compared(_mine, MayGoOn ? null : _mine.Damaging);
            await Task.Delay(OthersFollow, time, cancel);
        }
        var answers = found.Count == 0 ? new Dictionary<string, TableDifferences>() : await others.TablesAsync(cancel);
        var mustStayOut = TableVerdict.MustStayOut(settings.Name, _mine, answers, before: !others.IsAlone && _isOut != false);
        if (!mustStayOut)
            _change = null;
        else if (MayGoOn && !await IsFinalAsync(cancel))
            return GoOnDuringChange(damaging);
        if (mustStayOut)
            await StayOutAsync(damaging, cancel);
        else
            GoOn();
        return Findings(found, answers);
    }

    /// <summary>A server that replicates already, or serves, must not stop while a statement that changes its tables may be on its way: it
    /// would never arrive.</summary>
    private bool MayGoOn => _isOut == false || (_isOut is null && own.Replica.Running);

    /// <summary>Whether the nodes will keep their different definitions.</summary>
    private async Task<bool> IsFinalAsync(CancellationToken cancel)
    {
        if (_change is null)
            (_change, _changeSeen) = (new(settings.Name, settings.Database.Engine), time.GetTimestamp());
        for (var look = 0; look < QuickLooks; look++)
        {
            var mine = await tables.ReadAsync(cancel); // before the others, so that its position is not newer than theirs
            if (mine.Damaging != _mine.Damaging)
                return false; // the statement has just ended here
            mine = mine with { ReceivesNothing = own.Replica is { CannotApply: not null } or { Source: null } };
            if (_change.IsFinal(mine, await others.TablesAsync(cancel)))
                return true;
            await Task.Delay(LookAgain, time, cancel);
        }
        return time.GetElapsedTime(_changeSeen) > TableRecovery.LongestStatement;
    }

    private CheckResult GoOnDuringChange(TableDifference[] damaging)
    {
        own.Compared(_mine, null);
        Remember(damaging);
        return CheckResult.Problem(
            new(settings.Name, ProblemKind.TablesDiffer, $"{_mine.Damaging}. Not all nodes have executed the same ALTER TABLE yet", "")
        );
    }

    /// <summary>Rows of these tables may be damaged. They are restored when all nodes have the same definitions.</summary>
    private void Remember(TableDifference[] damaging)
    {
        if (_damaged.Count == 0)
            (_damagedSince, _damagedServer) = (time.GetUtcNow(), own.Identity?.ServerId ?? 0);
        _damaged.UnionWith(damaging.Select(d => d.Table));
    }

    private async Task StayOutAsync(TableDifference[] damaging, CancellationToken cancel)
    {
        const string action = "stop replicating";
        own.Compared(_mine, _mine.Damaging);
        _emptied.UnionWith(damaging.Where(d => d.LostRows).Select(d => d.Table));
        _needsResync |= _isOut == false || _emptied.Count > 0;
        _isOut = true;
        Remember(damaging);
        try
        {
            await own.Server.OpenAsync(false, cancel);
            if (own.Replica.Source is not null)
                await own.Server.StopAsync(cancel);
            if (!_isStopped)
                audit.Add(action, _mine.Damaging, "stopped until the table definitions are repaired, because it would damage rows");
            _isStopped = true;
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            audit.AddFailure(action, _mine.Damaging, $"failed: this node's database server: {e.Message}"); // the next run tries again
        }
    }

    private void GoOn()
    {
        if (_isOut == true)
            audit.Add("replicate again", "the tables are as expected again", "comparing data with the other members before serving");
        if (_needsResync)
            recovery.Resync(_emptied);
        _emptied.Clear();
        (_isOut, _isStopped, _needsResync) = (false, false, false);
        own.Compared(_mine, null);
        if (_damaged.Count == 0 || !recovery.CanRestore || _restoring is { IsCompleted: false })
            return;
        _restoring = recovery.RestoreAsync(
            _damaged.ToHashSet(StringComparer.Ordinal),
            _damagedSince,
            _damagedServer,
            CancellationToken.None
        );
        _damaged.Clear();
    }

    private CheckResult Findings(IReadOnlyList<TableDifference> found, IReadOnlyDictionary<string, TableDifferences> answers)
    {
        if (found.Count > 0 && answers.Count == 0 && _isOut == false && !others.IsAlone)
            return _last; // only with an answer is it known whether one node or all must be repaired
        var areAlike = answers.Count > 0 && answers.Values.All(o => o.All == _mine.All);
        // A difference that all nodes have is reported only once.
        if (areAlike && answers.Keys.Any(name => string.CompareOrdinal(name, settings.Name) < 0))
            return CheckResult.Passed;
        // Going back keeps the schema steps of the later release, which needs them again.
        var wentBack = ReleaseVersion.Order.Compare(upgrade.Journal.Newest, ReleaseVersion.Current) > 0;
        var reported = wentBack ? found.Select(d => d.WithoutAdditions()).OfType<TableDifference>() : found;
        var isProblem = reported.ToLookup(
            d => d.Effect.HasFlag(DifferenceEffect.Posts) || (!areAlike && d.Effect != DifferenceEffect.None),
            d => new RingProblem(
                areAlike ? "" : settings.Name,
                ProblemKind.TablesDiffer,
                d.What + (areAlike ? " (on all nodes)" : ""),
                commands.Sql(settings.Name, FixOf(d, areAlike))
            )
            {
                Cause = ProblemCause.ChangedTables,
            }
        );
        return new([.. isProblem[true]], [.. isProblem[false]]);
    }

    /// <summary>A difference that all nodes have is repaired by one replicated statement.</summary>
    private string FixOf(TableDifference difference, bool areAlike) =>
        $"USE {settings.Database.Schema}; "
        + (areAlike ? difference.Cure : $"SET sql_log_bin = 0; {difference.Renewal ?? difference.Cure}");
}
