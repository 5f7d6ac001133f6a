using System.Data.Common;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>
/// Counts emails by kind and result. Who got or sent one, and when, would show who has private conversations. So only links name an
/// account, which no place causes. The first email of a kind and result is written at once, and further ones as one row after
/// <see cref="Interval"/>. A node that dies loses that count.
/// </summary>
public sealed class MailLog(WriteBatcher writes, TimeProvider time, ILogger<MailLog> log) : BackgroundService
{
    /// <summary>With more, new counts name no account.</summary>
    private const int MaxCounts = 1000;

    /// <summary>So a kind and result costs a node at most 144 rows a day.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(30);

    private readonly Dictionary<(string Kind, string Result, Guid Account), (int Unwritten, long WrittenAt)> _counts = [];
    private readonly Dictionary<(string Kind, string Result), DateTimeOffset> _latest = [];
    private readonly Lock _gate = new();

    /// <summary>It never fails.</summary>
    /// <param name="kind">One of <see cref="MailKind.Received"/>.</param>
    /// <param name="outcome">One of <see cref="MailResult"/>.</param>
    public Task ReceivedAsync(string kind, Guid? account, string outcome) => SentAsync(kind, account, outcome);

    /// <summary>What this node has counted and not written yet.</summary>
    public List<(string Kind, string Result, int Mails, DateTimeOffset Last)> Unwritten()
    {
        lock (_gate)
            return
            [
                .. _counts
                    .Where(c => c.Value.Unwritten > 0)
                    .Select(c => (c.Key.Kind, c.Key.Result, c.Value.Unwritten, _latest[(c.Key.Kind, c.Key.Result)])),
            ];
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await FlushAsync(TimeSpan.Zero);
    }

    internal Task SentAsync(string kind, Guid? account, string result)
    {
        lock (_gate)
        {
            _latest[(kind, result)] = time.GetUtcNow();
            var key = (kind, result, kind == MailKind.Link && _counts.Count < MaxCounts ? account.GetValueOrDefault() : Guid.Empty);
            if (_counts.TryGetValue(key, out var count))
            {
                _counts[key] = (count.Unwritten + 1, count.WrittenAt);
                return Task.CompletedTask;
            }
            _counts[key] = (0, time.GetTimestamp());
            account = key.Item3;
        }
        return WriteAsync([(kind, result, account.Value, 1)]);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Pause, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
            await FlushAsync(Interval);
    }

    private Task FlushAsync(TimeSpan age)
    {
        var due = new List<(string, string, Guid, int)>();
        lock (_gate)
        {
            foreach (var (key, count) in _counts.Where(c => time.GetElapsedTime(c.Value.WrittenAt) >= age).ToList())
            {
                _counts.Remove(key);
                if (count.Unwritten == 0)
                    continue;
                _counts[key] = (0, time.GetTimestamp());
                due.Add((key.Kind, key.Result, key.Account, count.Unwritten));
            }
        }
        return due.Count == 0 ? Task.CompletedTask : WriteAsync(due);
    }

    /// <summary>What cannot be written now is counted again.</summary>
    private async Task WriteAsync(List<(string Kind, string Result, Guid Account, int Mails)> due)
    {
        using var acting = Actor.OfJob("log of emails").Begin();
        try
        {
            if (writes.Closed is null)
            {
                await writes.WriteAsync(
                    new(next => [.. due.Select(d => new NewRow(next(), CoreTables.MailLog, [d.Account, d.Kind, d.Result, d.Mails]))])
                );
                return;
            }
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or TimeoutException)
        {
            log.LogDebug("The log of emails is written later: {Reason}", e.Message);
        }
        lock (_gate)
            foreach (var (kind, result, account, mails) in due)
            {
                var key = (kind, result, account);
                _counts[key] = (_counts.GetValueOrDefault(key).Unwritten + mails, time.GetTimestamp());
            }
    }
}
