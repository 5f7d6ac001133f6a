using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.Node.Settings;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Sends the <see cref="StaffMails"/> when the queue may have changed. Only one node does this (<see cref="SenderSelection"/>).
/// </summary>
public sealed class StaffMailScheduler(
    BoardDatabase database,
    ChangeFeed feed,
    ModerationBacklog backlog,
    DecisionReader decisions,
    ChannelReader channels,
    GroupDirectory groups,
    StaffMails mails,
    SenderSelection sender,
    NodeSettings settings
) : IJobSource
{
    /// <summary>The time between two looks. Only a look after a change sends statements.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    /// <summary>The version of the rows for which nothing is left to tell.</summary>
    private long? _done;

    public IEnumerable<Job> Jobs => [new("emails to moderators", Pause, LookAsync) { Retry = RetryPause }];

    private TimeSpan RetryPause => TimeSpan.FromSeconds(Math.Max(settings.Mail.RetrySeconds, Pause.TotalSeconds));

    private async Task<TimeSpan?> LookAsync(CancellationToken cancel)
    {
        // A held post comes with its decision, so other posts need no look.
        var version = feed.Versions.Of(CoreTables.Decision, CoreTables.Report);
        if (!settings.Mail.IsSetUp || !sender.IsThisNode || version == _done)
            return null;
        if (!await RoundAsync(cancel))
            return RetryPause;
        _done = version;
        return null;
    }

    /// <returns>False if something is left to tell.</returns>
    private async Task<bool> RoundAsync(CancellationToken cancel)
    {
        var isDone = true;
        var queue = await backlog.RecentAsync(Viewer.Staff, cancel);
        if (queue is { Held.All.IsEmpty: true, Reports.All.IsEmpty: true, Applicants.All.IsEmpty: true })
            return true;
        foreach (var account in await ModeratorsAsync(cancel))
            isDone &= sender.IsThisNode && !await mails.TellAsync(account, cancel);
        return isDone;
    }

    /// <summary>Those of the board, and those whom a channel names, also through a group.</summary>
    private async Task<HashSet<Guid>> ModeratorsAsync(CancellationToken cancel)
    {
        var named = (await channels.AllAsync(Identity.Staff, cancel)).SelectMany(channel => channel.Rules.Moderators).ToList();
        var table = await groups.CurrentAsync(cancel);
        return
        [
            .. await database.ReadAsync(c => decisions.WithRole(c, Roles.Moderator, Roles.Administrator), cancel),
            .. named.Where(id => table.Find(id) is null),
            .. named.Where(id => table.Find(id) is not null).SelectMany(table.MembersOf).Select(member => member.Account),
        ];
    }
}
