using System.Collections.Concurrent;
using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Integrations.Callbacks;

/// <summary>
/// Sends one person's next notification to each of their targets, and records it afterwards. So a node that dies loses none, and the next
/// sender repeats only what was on its way. Each turn reads everything again, so access is checked for each message.
/// </summary>
public sealed class CallbackSender(
    IEnumerable<ICallbackRoute> routes,
    ChangeFeed feed,
    AccountCache accounts,
    CallbackReader reader,
    CallbackLog log,
    SenderSelection sender,
    RowDates dates,
    TimeProvider time
)
{
    /// <summary>Only for people who have something waiting.</summary>
    private readonly ConcurrentDictionary<(Guid Account, bool IsList), Progress> _progress = new();

    /// <summary>One call at a time for an account.</summary>
    /// <returns>The time of the next turn; null if nothing waits.</returns>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time. Repeat the turn.</exception>
    public async Task<DateTimeOffset?> TakeTurnAsync(Guid account, CancellationToken cancel, TurnKind kind = TurnKind.Personal)
    {
        var isList = kind == TurnKind.List;
        var progress = _progress.GetOrAdd((account, isList), _ => new());
        await RecordAsync(account, progress);
        if (_progress.TryGetValue((account, !isList), out var other))
            await RecordAsync(account, other);
        progress.HasWaited = false;
        progress.IsBulk = kind != TurnKind.Personal;
        var next = await SendDueAsync(account, isList, progress, cancel);
        if (progress.HasWaited)
            next = await SendDueAsync(account, isList, progress, cancel);
        if (next is null)
            _progress.TryRemove((account, isList), out _);
        return next;
    }

    private async Task<DateTimeOffset?> SendDueAsync(Guid id, bool isList, Progress progress, CancellationToken cancel)
    {
        await feed.LatestAsync(cancel);
        var now = time.GetUtcNow();
        if (await accounts.FindAsync(id, cancel) is not { IsSuspended: false } account || Standings.Of(account, now).IsExcluded())
            return null;
        var targets = new List<CallbackTarget>();
        foreach (var route in routes)
            targets.AddRange((await route.TargetsAsync(account, cancel)).Where(target => target.IsList == isList));
        if (targets.Count == 0)
            return null;
        Guid[] bounds = [targets.Min(t => dates.Of(t.Since)), Uuid7.LowestAt(now - CallbackRules.MaxAge)];
        var unseen = isList
            ? await reader.ListedAsync(account, bounds.Max(), cancel)
            : await reader.UnseenAsync(account, bounds.Max(), cancel);
        if (unseen.Count == 0)
            return null;
        var sent = (await log.OfAsync(id, now - CallbackRules.MaxAge - CallbackLog.ClockReserve, cancel)).ToLookup(l => l.Target);
        return (
            await Task.WhenAll(targets.Select(target => ServeAsync(account, target, unseen, [.. sent[target.Id]], progress, cancel)))
        ).Min();
    }

    private async Task<DateTimeOffset?> ServeAsync(
        AccountView account,
        CallbackTarget target,
        List<(Callback Call, Notification Source)> unseen,
        List<LoggedCallback> sent,
        Progress progress,
        CancellationToken cancel
    )
    {
        var attempts = sent.ToLookup(l => l.Post);
        var waiting = (
            from item in unseen
            where item.Call.Id > dates.Of(target.Since)
            let due = DueAt(item.Call)
            where due is not null
            select (item.Call, item.Source, Due: progress.After(due.Value, target.Id, item.Call.Post))
        ).ToList();
        var now = time.GetUtcNow();
        if (waiting.FindIndex(w => w.Due <= now) is not (>= 0 and var first) || !sender.MaySendOut)
            return waiting.Min(w => (DateTimeOffset?)w.Due);
        if (!progress.HasWaited && target.WaitAsync is { } wait && await wait(progress.IsBulk, cancel))
        {
            progress.HasWaited = true;
            return now;
        }

        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (target.Language, target.Language);
        var (call, source, _) = waiting[first];
        if (call.IsBundled)
            call = Bundle(call.Topic, waiting.Select(w => w.Call));
        var message = await reader.MessageAsync(account, call, source, cancel);
        // The post has left the list since it was found.
        var outcome = target.IsList && message.List is null ? MailOutcome.Refused : await target.SendAsync(message, cancel);
        progress.Note(target, call, outcome, time.GetUtcNow());
        await RecordAsync(account.Id, progress);
        return now;

        DateTimeOffset? DueAt(Callback each)
        {
            if (target.IsList)
                return CallbackRules.IsSettled(attempts[each.Post]) ? null : each.Began;
            // A post from a wrong clock must not count as a later one that was sent.
            var earlier = sent.FindAll(l => l.Post <= each.Post || dates.Of(l.Post) > dates.Of(each.Post));
            return CallbackRules.DueAt(each, target.Delay, earlier);
        }
    }

    /// <summary>One message for all posts of a topic that are waiting, also those that are not due yet.</summary>
    private Callback Bundle(Guid topic, IEnumerable<Callback> waiting)
    {
        var calls = waiting.Where(call => call.IsBundled && call.Topic == topic).OrderBy(call => dates.Of(call.Post)).ToList();
        return calls[^1] with { Posts = calls.ConvertAll(call => call.Post) };
    }

    private async Task RecordAsync(Guid account, Progress progress)
    {
        while (progress.Unrecorded.TryDequeue(out var call))
            try
            {
                await log.AddAsync(account, call);
            }
            catch
            {
                progress.Unrecorded.Enqueue(call);
                throw;
            }
    }

    /// <summary>What only this node knows about a person's attempts.</summary>
    private sealed class Progress
    {
        /// <summary>Without a post, the whole target waits.</summary>
        private readonly ConcurrentDictionary<(Guid Target, Guid? Post), (int Failures, DateTimeOffset Until)> _pauses = new();

        /// <summary>Sent while the database accepted no rows. Nothing more is sent before they are written.</summary>
        public ConcurrentQueue<LoggedCallback> Unrecorded { get; } = new();

        /// <summary>This turn has waited for the mail server's rate. So it reads everything again, and then sends at once.</summary>
        public bool HasWaited { get; set; }

        /// <summary>This turn lets personal ones go first at the mail server's rate.</summary>
        public bool IsBulk { get; set; }

        public DateTimeOffset After(DateTimeOffset due, Guid target, Guid post) =>
            new[] { due, _pauses.GetValueOrDefault((target, null)).Until, _pauses.GetValueOrDefault((target, post)).Until }.Max();

        public void Note(CallbackTarget target, Callback call, MailOutcome outcome, DateTimeOffset now)
        {
            if (outcome == MailOutcome.NotSent)
                Pause(null);
            else
            {
                _pauses.TryRemove((target.Id, null), out _);
                foreach (var post in call.Posts)
                    if (outcome is MailOutcome.Sent or MailOutcome.Refused)
                        _pauses.TryRemove((target.Id, post), out _);
                    else
                        Pause(post);
            }
            if (LoggedCallback.OutcomeOf(outcome) is { } logged)
                Unrecorded.Enqueue(
                    new(target.Id, call.Topic, call.Post, call.Author, logged, now) { Posts = target.IsList ? [] : call.Posts }
                );

            void Pause(Guid? post)
            {
                var failures = _pauses.GetValueOrDefault((target.Id, post)).Failures + 1;
                _pauses[(target.Id, post)] = (failures, now + CallbackRules.PauseAfter(failures, target.FirstPause));
            }
        }
    }
}
