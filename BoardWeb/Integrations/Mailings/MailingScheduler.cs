using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Mailings;

/// <summary>Sends announcements and weekly summaries, on the one node that sends (<see cref="SenderSelection"/>). Neither waits for the
/// other. An idle node sends no statement.</summary>
public sealed class MailingScheduler(
    Announcements announcements,
    AnnouncementFiles attached,
    WeeklySummary summary,
    MailingRound rounds,
    SenderSelection sender,
    WriteBatcher writes,
    ChangeFeed feed,
    NodeSettings settings,
    TimeProvider time
) : IJobSource
{
    /// <summary>The time between two looks for work, and the pause after an error.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1),
        ErrorPause = TimeSpan.FromSeconds(5);

    /// <summary>After this time, an announcement gives up the people whom the mail server still defers.</summary>
    private static readonly TimeSpan MaxDeferral = TimeSpan.FromHours(24);

    /// <summary>When each announcement that is not complete had its last round.</summary>
    private readonly Dictionary<Guid, long> _tried = [];

    private int? _finishedWeek;

    public IEnumerable<Job> Jobs =>
        [
            Job.Every("announcements", Pace, AnnounceAsync) with
            {
                Retry = ErrorPause,
            },
            new("weekly summaries", Pace, SummarizeAsync) { Retry = ErrorPause },
        ];

    private bool MaySend => settings.Mail.IsSetUp && sender.IsThisNode && feed.Started.IsCompleted && writes.Closed is null;

    /// <summary>Longer than that of a reset link, which must come first when the mail server accepts emails again.</summary>
    private TimeSpan RetryPause => TimeSpan.FromSeconds(2 * settings.Mail.RetrySeconds);

    private int? Week => DigestPeriod.At(time.GetUtcNow(), settings.Mail.DigestHour, DigestFrequency.Weekly);

    private async Task AnnounceAsync(CancellationToken cancel)
    {
        if (!MaySend)
            return;
        foreach (var announcement in await announcements.RunningAsync(cancel))
        {
            if (_tried.TryGetValue(announcement.Id, out var tried) && time.GetElapsedTime(tried) < RetryPause)
                continue;
            if (await attached.OfAsync(announcement, cancel) is not { } files)
            {
                _tried[announcement.Id] = time.GetTimestamp();
                continue;
            }
            var result = await rounds.RunAsync(
                announcements.MailingOf(announcement.Id, announcement.Text, files),
                async () => MaySend && await announcements.ContinuesAsync(announcement, cancel),
                cancel
            );
            var isOld = time.GetUtcNow() - Uuid7.TimeOf(announcement.Row) > MaxDeferral;
            _tried.Remove(announcement.Id);
            if (result == RoundResult.Complete || (result == RoundResult.OnlyDeferred && isOld))
                await announcements.EndAsync(announcement, AnnouncementState.Sent, cancel);
            else if (result != RoundResult.Interrupted)
                _tried[announcement.Id] = time.GetTimestamp();
        }
    }

    private async Task<TimeSpan?> SummarizeAsync(CancellationToken cancel)
    {
        if (!MaySend || Week is not { } week || week == _finishedWeek)
            return null;
        if (await rounds.RunAsync(summary.MailingOf(week), () => Task.FromResult(MaySend && Week == week), cancel) != RoundResult.Complete)
            return RetryPause;
        _finishedWeek = week;
        return null;
    }
}
