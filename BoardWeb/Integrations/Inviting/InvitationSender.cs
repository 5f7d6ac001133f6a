using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Settings;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Inviting;

/// <summary>Sends the emails of invitations, on the one node that sends. Each is recorded afterwards, so a node that dies loses none. An
/// idle node sends no statement.</summary>
public sealed class InvitationSender(
    MailedInvitations mailed,
    InvitationLetters letters,
    MailSender sender,
    MailPace pace,
    SenderSelection selection,
    WriteBatcher writes,
    ChangeFeed feed,
    InvitationTable table,
    AccountCache accounts,
    NodeSettings settings,
    TimeProvider time
) : IJobSource
{
    /// <summary>The time between two looks for work.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private readonly PausedInvitations _paused = new(table, accounts, feed, time);

    /// <summary>The version of the table at which only paused emails were left.</summary>
    private long? _finished;

    /// <summary>An outcome that the database has not accepted yet.</summary>
    private InvitationMail? _unrecorded;

    public IEnumerable<Job> Jobs => [new("invitations", Pause, RunAsync)];

    private bool MaySend => sender.IsSetUp && selection.IsThisNode && feed.Started.IsCompleted && writes.Closed is null;

    /// <summary>Longer than that of a reset link, which must come first when the mail server accepts emails again.</summary>
    private TimeSpan RetryPause => TimeSpan.FromSeconds(2 * settings.Mail.RetrySeconds);

    private async Task<TimeSpan?> RunAsync(CancellationToken cancel)
    {
        var version = feed.Versions.Of(CoreTables.InvitationMail);
        if (MaySend && await _paused.ReleaseAsync(cancel))
            _finished = null;
        if (!MaySend || version == _finished)
            return null;
        await RecordAsync();
        var isComplete = true;
        for (var after = Guid.Empty; await mailed.DueAsync(after, cancel) is [.., var last] due; after = last.Id)
            foreach (var mail in due.Where(mail => !_paused.Has(mail.Invitation)))
            {
                var outcome = await SendAsync(mail, cancel);
                if (outcome == MailOutcome.NotSent)
                    return RetryPause;
                isComplete &= outcome != MailOutcome.Deferred;
            }
        _finished = isComplete ? version : null;
        return isComplete ? null : RetryPause;
    }

    /// <returns>Null if its invitation has ended or is paused.</returns>
    private async Task<MailOutcome?> SendAsync(InvitationMail mail, CancellationToken cancel)
    {
        using var message = await letters.MakeAsync(mail, cancel);
        if (message is not null)
            await pace.WaitAsync(isBulk: true, cancel);
        else if (!await letters.HasEndedAsync(mail, cancel))
            return await _paused.TryAddAsync(mail.Invitation, cancel) ? null : MailOutcome.Deferred;
        if (!MaySend)
            return MailOutcome.NotSent;
        MailOutcome? outcome = message is null ? null : await sender.SendAsync(message, MailKind.Invitation, null, cancel);
        if ((outcome is { } known ? LoggedCallback.OutcomeOf(known) : InvitationMail.Dropped) is { } state)
            _unrecorded = new(Guid.Empty, mail.Invitation, "", "", state);
        await RecordAsync();
        return outcome;
    }

    private async Task RecordAsync()
    {
        if (_unrecorded is { } outcome)
            await writes.WriteAsync(new(next => [(outcome with { Id = next() }).ToRow()]));
        _unrecorded = null;
    }
}
