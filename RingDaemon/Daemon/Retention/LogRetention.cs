using Connect.Node.Ring;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon;

/// <summary>
/// Computes how long a member can be away and still catch up from binary logs. Servers keep a log for a set time after its last write, so
/// the longest of these times counts. Somebody can purge logs earlier by hand, so the oldest logs of each member count as well.
/// </summary>
public static class LogRetention
{
    /// <param name="member">The member.</param>
    /// <param name="view">The current members.</param>
    /// <param name="absence">Null if the member is not away.</param>
    /// <param name="now">The current time.</param>
    public static LogOutlook OutlookOf(Member member, View view, Absence? absence, DateTimeOffset now)
    {
        if (member.HasServer)
            absence = null; // the stored absences are renewed only every few seconds
        var keepers = view
            .Members.Where(m =>
                m.Name != member.Name
                && m is { IsTrustworthy: true, Facts.Phase: Phase.Serving or Phase.Leaving }
                && CanSend(m, member, absence)
            )
            .ToArray();
        var away = absence is null ? TimeSpan.Zero : now - absence.Since;
        var kept = keepers.Select(m => m.Facts.KeepsLogsSeconds).ToArray();
        var longest =
            kept.Length == 0 || kept.Contains(0u) || kept.Contains(null) ? (TimeSpan?)null : TimeSpan.FromSeconds(kept.Max()!.Value);
        var left = longest is { } known ? known - away : (TimeSpan?)null;
        var state =
            keepers.Length == 0 && absence is not null ? LogsLeft.None
            : left < longest / 4 ? LogsLeft.Soon
            : LogsLeft.Enough;
        return new(
            member.Name,
            absence?.Since,
            left is { } l ? Math.Max(0, Math.Round(l.TotalSeconds)) : null,
            state,
            [.. keepers.Select(m => m.Name)]
        );
    }

    /// <summary>Whether this member still has the logs that the other one needs. A member that is not away gets them by replication. The
    /// transactions that an absent member wrote itself are not needed.</summary>
    private static bool CanSend(Member keeper, Member member, Absence? absence)
    {
        if (absence is null)
            return true;
        if (RetentionFloor.Read(member.Facts.Engine, absence.Position) is not { } position)
            return true;
        var lacking = RetentionFloor.Lacking(keeper.Facts, position);
        return lacking.Except(lacking.Only(absence.Origin)).IsEmpty;
    }
}
