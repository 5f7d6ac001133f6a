using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Tells administrators on every node that emails wait, which no email could. A node notes in the log of emails when the mail
/// server stops accepting its emails, and when it accepts one again.</summary>
public sealed class RelayHealth(
    BoardDatabase database,
    WriteBatcher writes,
    NodeSettings settings,
    TimeProvider time,
    ILogger<RelayHealth> log
)
{
    /// <summary>The kind of the notes. They count no email.</summary>
    private const string Kind = "relay";

    /// <summary>How often a node repeats a fault, or looks for that of another node. A new fault waits only for the shorter time, which
    /// limits the rows if the server accepts every second email.</summary>
    private static readonly TimeSpan RepeatEvery = TimeSpan.FromMinutes(10),
        FaultEvery = TimeSpan.FromMinutes(1);

    /// <summary>How long a fault is shown if no email follows.</summary>
    private static readonly TimeSpan NoteCounts = TimeSpan.FromDays(7);

    private readonly Lock _gate = new();

    /// <summary>Null if this node does not know what was noted last.</summary>
    private (string Result, long At)? _noted;

    private long? _faultAt;

    /// <summary>The <see cref="MailResult"/> for which the last email was not sent; null if it was.</summary>
    public async Task<string?> FaultAsync(CancellationToken cancel)
    {
        if (!settings.Mail.IsSetUp)
            return null;
        var sql = $"SELECT outcome FROM mail_log WHERE id > @since AND {ValidId.Is("id")} AND kind = '{Kind}' ORDER BY id DESC LIMIT 1";
        var since = Ids.Bytes(Uuid7.LowestAt(time.GetUtcNow() - NoteCounts));
        var result = await database.ReadAsync(c => c.ExecuteScalar<string>(sql, new { since }), cancel);
        return result is not (null or MailResult.Sent) && MailResult.All.Contains(result) ? result : null;
    }

    /// <summary>A mail server has accepted an email of the board, and the last one did not fail.</summary>
    public async Task<bool> WorksAsync(CancellationToken cancel) =>
        settings.Mail.IsSetUp
        && await database.ReadAsync(
            c => c.ExecuteScalar<bool>($"SELECT EXISTS (SELECT 1 FROM mail_log WHERE outcome = '{MailResult.Sent}')"),
            cancel
        )
        && await FaultAsync(cancel) is null;

    /// <summary>It never fails. Answers about one email or one mailbox change nothing.</summary>
    public async Task NoteAsync(MailOutcome outcome, string result)
    {
        if (outcome is not (MailOutcome.Sent or MailOutcome.NotSent) && result != MailResult.NoRelaying)
            return;
        try
        {
            await WriteIfNewAsync(result);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or TimeoutException)
        {
            lock (_gate)
                _noted = null;
            log.LogDebug("The state of the mail server is noted with the next email: {Reason}", e.Message);
        }
    }

    /// <summary>The row is queued within the lock, so that the notes keep their order.</summary>
    private Task WriteIfNewAsync(string result)
    {
        lock (_gate)
        {
            var (last, isSent) = (_noted, result == MailResult.Sent);
            var isRepeated = last is { } known && known.Result == result && time.GetElapsedTime(known.At) < RepeatEvery;
            var isTooSoon = !isSent && _faultAt is { } at && time.GetElapsedTime(at) < FaultEvery;
            if (isRepeated || isTooSoon || writes.Closed is not null)
                return Task.CompletedTask;
            _noted = (result, time.GetTimestamp());
            if (!isSent)
                _faultAt = time.GetTimestamp();
            if (!isSent || last is { Result: not MailResult.Sent })
                return WriteAsync(result);
        }
        return EndOtherFaultAsync();
    }

    /// <summary>It can be from another node, or from before a restart.</summary>
    private async Task EndOtherFaultAsync()
    {
        if (await FaultAsync(CancellationToken.None) is not null && _noted is { Result: MailResult.Sent })
            await WriteAsync(MailResult.Sent);
    }

    private Task<WriteResult> WriteAsync(string result) =>
        writes.WriteAsync(new(next => [new NewRow(next(), CoreTables.MailLog, [Guid.Empty, Kind, result, 0])]));
}
