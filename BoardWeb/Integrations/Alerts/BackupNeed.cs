using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Database;
using Connect.Node.Ring;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>A missing backup is worth an alert once the board has members. An owner who only tries the board gets none.</summary>
public sealed class BackupNeed(BoardDatabase database, DemoRows demos)
{
    /// <summary>No account is ever removed, so this stays true.</summary>
    private bool _hasMembers;

    /// <summary>The report without the warnings about a missing backup, unless the board is known to have members.</summary>
    public async Task<RingReport> ApplyAsync(RingReport report, CancellationToken cancel)
    {
        if (_hasMembers || !report.Warnings.Any(IsMissingBackup))
            return report;
        try
        {
            _hasMembers = !await database.ReadAsync(c => OnePerson.HasBoard(c, demos.Find(c)), cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or TimeoutException)
        {
            // The other alerts must go out while the database server is down. The next look asks again.
        }
        return _hasMembers ? report : report with { Warnings = [.. report.Warnings.Where(warning => !IsMissingBackup(warning))] };
    }

    private static bool IsMissingBackup(RingProblem warning) => ProblemKind.Of(warning.Problem)?.Page == ProblemKind.NoBackup.Page;
}
