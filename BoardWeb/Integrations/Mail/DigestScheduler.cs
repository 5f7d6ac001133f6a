using System.Data.Common;
using System.Runtime.CompilerServices;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Dapper;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Sends the digests that are due. Only one node does this (<see cref="SenderSelection"/>). It looks at all subscribers
/// once in a period, and afterwards only at those whose digest is not settled or whose choices have changed.</summary>
public sealed class DigestScheduler(
    BoardDatabase database,
    ChangeFeed feed,
    DigestSender digests,
    OpenDigests open,
    MailPace pace,
    SenderSelection sender,
    NodeSettings settings,
    SkippedRows skipped,
    TimeProvider time,
    ILogger<DigestScheduler> log
) : IJobSource
{
    /// <summary>The time between two rounds, and the longest wait for new subscribers.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1),
        MaxWait = TimeSpan.FromSeconds(4);

    private const int SubscribersAtOnce = 100;

    /// <summary>Entries in <see cref="_nothing"/>. If there are more, some subscribers are checked twice.</summary>
    private const int MaxKnown = 100_000;

    /// <summary>Subscribers who had nothing new in a period. They are not checked again in this period.</summary>
    private readonly HashSet<(Guid, int)> _nothing = [];

    /// <summary>Subscribers whose digest of a period failed with an unexpected error. They get the next one.</summary>
    private readonly HashSet<(Guid, int)> _failed = [];

    /// <summary>The subscribers without a valid address.</summary>
    private readonly Dictionary<Guid, SkippedRow> _unusable = [];

    /// <summary>The period of the last round that reached its end.</summary>
    private int? _period;

    /// <summary>The version of the subscribers at the last look; null if the next one must not wait for a change.</summary>
    private long? _seen;
    private (int Period, Exception Error)? _lastFailure;

    public IEnumerable<Job> Jobs => [new("digests", Pace, LookAsync) { WaitForWork = ChangedAsync, PartFault = FaultOfPeriod }];

    /// <summary>Null unless this node sends digests now.</summary>
    private int? Period => sender.IsThisNode ? DigestPeriod.At(time.GetUtcNow(), settings.Mail.DigestHour, DigestFrequency.Daily) : null;

    private Exception? FaultOfPeriod() =>
        _lastFailure is { } last && last.Period == DigestPeriod.At(time.GetUtcNow(), settings.Mail.DigestHour, DigestFrequency.Daily)
            ? last.Error
            : null;

    private Task ChangedAsync(CancellationToken cancel) =>
        _seen is { } version ? feed.WaitAsync(version, OpenDigests.Tables, MaxWait, cancel) : Task.CompletedTask;

    private async Task<TimeSpan?> LookAsync(CancellationToken cancel)
    {
        if (!settings.Mail.IsSetUp)
            return null;
        _seen = feed.Versions.Of(OpenDigests.Tables);
        if (await RoundAsync(cancel))
            return null;
        _seen = null;
        return TimeSpan.FromSeconds(settings.Mail.RetrySeconds);
    }

    /// <returns>False if the mail server accepts no emails at the moment.</returns>
    private async Task<bool> RoundAsync(CancellationToken cancel)
    {
        var now = Period;
        if (now is null || now != _period)
            open.AddAll();
        var among = open.Take();
        if (among is { Count: 0 })
            return true;
        // A round that does not reach its end is followed by one for all.
        _period = null;
        if (among is null)
            _unusable.Clear();
        if (now is { } period)
        {
            if (_nothing.Count >= MaxKnown)
                _nothing.Clear();
            _nothing.RemoveWhere(n => n.Item2 != period);
            _failed.RemoveWhere(n => n.Item2 != period);
            await foreach (var some in SubscribersAsync(among, cancel))
                if (some.Count > 0 && !await ServeAsync(some, period, cancel))
                    return Period != period;
            _period = period;
        }
        skipped.Found("digests", [.. _unusable.Values]);
        return true;
    }

    /// <param name="among">Null for all accounts.</param>
    private async IAsyncEnumerable<List<Subscriber>> SubscribersAsync(
        HashSet<Guid>? among,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        foreach (var accounts in among?.Order().Chunk(SubscribersAtOnce) ?? [])
        {
            Array.ForEach(accounts, account => _unusable.Remove(account));
            yield return await ReadAsync(Guid.Empty, accounts);
        }
        for (var after = Guid.Empty; among is null && await ReadAsync(after, null) is [.., var last] some; after = last.Account)
            yield return some;

        Task<List<Subscriber>> ReadAsync(Guid after, Guid[]? accounts) =>
            database.ReadAsync(c => MailAddresses.Subscribers(c, after, SubscribersAtOnce, accounts), cancel);
    }

    /// <returns>False if the round must end: the mail server accepts no emails, or this node sends those of the period no longer.</returns>
    private async Task<bool> ServeAsync(List<Subscriber> subscribers, int period, CancellationToken cancel)
    {
        var rows = await database.ReadAsync(c => Rows(c, subscribers, period), cancel);
        foreach (var subscriber in subscribers)
        {
            if (Period != period)
                return false;
            if (
                DigestPeriod.At(time.GetUtcNow(), settings.Mail.DigestHour, subscriber.Frequency) != period
                || _nothing.Contains((subscriber.Account, period))
                || _failed.Contains((subscriber.Account, period))
            )
                continue;
            if (MailRules.Fault(subscriber.Address) is not null)
            {
                _unusable[subscriber.Account] = SkippedRows.Name("mail_address", subscriber.Row, "it contains no valid email address");
                continue;
            }
            var (attempts, retry) = (rows[subscriber.Account].ToList(), TimeSpan.FromSeconds(settings.Mail.RetrySeconds));
            if (DigestPeriod.IsDue(attempts, time.GetUtcNow() + DigestPeriod.Window, retry))
                open.Add([subscriber.Account]);
            if (DigestPeriod.IsDue(attempts, time.GetUtcNow(), retry) && !await SendAsync(subscriber, period, cancel))
                return false;
        }
        return true;
    }

    /// <summary>An unexpected error skips one subscriber, not all of them.</summary>
    /// <returns>False if the mail server accepts no emails at the moment.</returns>
    private async Task<bool> SendAsync(Subscriber to, int period, CancellationToken cancel)
    {
        try
        {
            var result = await digests.SendAsync(to, period, cancel);
            if (result == DigestResult.Empty)
                _nothing.Add((to.Account, period));
            else
                await pace.WaitAsync(isBulk: true, cancel); // afterwards, because most subscribers have nothing new
            return result != DigestResult.ServerUnavailable;
        }
        catch (Exception e) when (e is not (OperationCanceledException or DatabaseUnavailableException or DbException or TimeoutException))
        {
            _failed.Add((to.Account, period));
            _lastFailure = (period, e);
            log.LogError(e, "The digest of {Account} could not be made; the others are sent.", to.Account);
            return true;
        }
    }

    private static ILookup<Guid, (string, DateTimeOffset)> Rows(DbConnection connection, List<Subscriber> of, int period) =>
        connection
            .Query<(byte[] Account, byte[] Id, string Outcome)>(
                $"""
                SELECT account_id, id, outcome
                FROM digest_sent
                WHERE account_id IN @accounts AND period = @period AND {ValidId.Is("id")}
                ORDER BY id
                """,
                new { accounts = of.Select(s => Ids.Bytes(s.Account)), period }
            )
            .ToLookup(r => Ids.Of(r.Account), r => (r.Outcome, Uuid7.TimeOf(Ids.Of(r.Id))));
}
