using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Checks.Tables;

/// <summary>InnoDB's ids of the tables whose rows are known to be complete on the server with this origin.</summary>
public sealed record TableIds(string Origin, IReadOnlyDictionary<string, long> Ids)
{
    /// <summary>The name of the file in the state folder.</summary>
    public const string File = "table-ids.json";
}

/// <summary>
/// Finds tables that were replaced: by RENAME, by DROP and CREATE, with or without the binary log, also while the daemon was down. The new
/// table has the right definition, and replication goes on, but it can lack rows. That is a problem until a comparison has shown that no
/// node lacks any. A table that was rebuilt or truncated has a new id too, and is treated alike.
/// </summary>
public sealed class SwapCheck(
    TableWatch tables,
    OwnServerWatch own,
    IMembership membership,
    StoredNote<TableIds> note,
    SwapComparison comparison,
    WrittenRows written,
    RingCommands commands,
    NodeSettings settings
) : INodeCheck
{
    /// <summary>The pause between two comparisons grows by a second, up to this many.</summary>
    private const int MaxPauseSeconds = 30;

    private Task _comparing = Task.CompletedTask;
    private int _attempts;
    private long _attemptEnded;

    public TimeSpan Every => TimeSpan.FromMilliseconds(500);

    /// <summary>Current at any time, so it begins in the moment in which the problem of a tool's triggers ends.</summary>
    public CheckResult Findings =>
        tables.Ids is { } ids && Swapped(ids) is [_, ..] swapped
            ? CheckResult.Problem(
                new(
                    settings.Name,
                    ProblemKind.TableSwapped,
                    $"{TableNames.Some(swapped)}: {comparison.State}",
                    new(comparison.RowsAreMissing ? ConsoleAction.Repair : ConsoleAction.Checksum),
                    commands
                )
            )
            : CheckResult.Passed;

    /// <summary>Null while this node is out of service. Other findings explain that, and its tables may still be replaced.</summary>
    private string? Origin =>
        own.Fault is null && membership.Current.Find(settings.Name)?.Facts.Phase == Phase.Serving ? own.Identity?.Origin : null;

    public Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        if (_comparing.IsCompleted && Origin is { } origin && tables.Ids is { } ids)
        {
            if (Swapped(ids) is not [_, ..] swapped)
                Accept(origin, ids);
            else if (settings.Clock.GetElapsedTime(_attemptEnded).TotalSeconds >= Math.Min(_attempts, MaxPauseSeconds))
                _comparing = CompareAsync(origin, ids, swapped); // it can take longer than a check may
        }
        return Task.FromResult(CheckResult.Passed);
    }

    /// <summary>A server with a new origin has just copied its rows from a member, so its tables count as complete.</summary>
    private string[] Swapped(IReadOnlyDictionary<string, long> ids) =>
        note.Current is { } known && known.Origin == Origin
            ? [.. ids.Where(id => known.Ids.GetValueOrDefault(id.Key, id.Value) != id.Value).Select(id => id.Key)]
            : [];

    /// <summary>A table that is missing now keeps its old id.</summary>
    private void Accept(string origin, IReadOnlyDictionary<string, long> ids)
    {
        _attempts = 0;
        var known = note.Current?.Origin == origin ? note.Current.Ids : null;
        if (known is null || ids.Except(known).Any())
            note.Write(new(origin, ids.UnionBy(known ?? ids, id => id.Key).ToDictionary()));
    }

    private async Task CompareAsync(string origin, IReadOnlyDictionary<string, long> ids, string[] swapped)
    {
        _attempts++;
        try
        {
            if (!await comparison.IsCompleteAsync(swapped, CancellationToken.None))
                return;
            var missing = await written.MissingAsync(swapped, CancellationToken.None);
            // After another swap, or if this node has gone out of service, other nodes may still have these rows.
            await tables.LookAsync(CancellationToken.None);
            if (Origin != origin || tables.Ids?.Except(ids).Any() != false)
                return;
            written.ReportLost(missing);
            Accept(origin, ids);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            // The next attempt.
        }
        finally
        {
            _attemptEnded = settings.Clock.GetTimestamp();
        }
    }
}
