using System.Collections.Concurrent;
using System.Collections.Immutable;
using Connect.Node.Security;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Membership.Wire;

namespace Connect.RingDaemon.Gossip;

/// <summary>
/// Full exchanges of states over TCP ("push-pull" in memberlist). As a client, it runs a few exchanges in parallel, one for each member,
/// and puts the answers into the inbox. As a server, it takes the state of the other member and returns its own.
/// </summary>
internal sealed class ExchangeRunner(
    string me,
    IClusterKeys keys,
    string cluster,
    IExchangeClient client,
    Inbox inbox,
    Func<ImmutableArray<MemberReport>> reports,
    TimeProvider time
) : IDisposable
{
    private const int MaximumRunning = 16;
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    // The address of a member that left long ago may be in the settings forever.
    private static readonly TimeSpan LongestPauseAfterJoin = TimeSpan.FromMinutes(1);

    // Different purposes, so that nobody can replay a captured request as an answer.
    private readonly SealedPackets _questions = new(keys, cluster, "exchange", WireLimits.Exchange, time);
    private readonly SealedPackets _answers = new(keys, cluster, "exchange-answer", WireLimits.Exchange, time);
    private readonly ConcurrentDictionary<string, bool> _running = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stop = new();

    public PacketStats Stats
    {
        get
        {
            var (q, a) = (_questions.Stats, _answers.Stats);
            return new(
                q.Opened + a.Opened,
                q.Garbage + a.Garbage,
                q.WrongKey + a.WrongKey,
                q.Replayed + a.Replayed,
                q.Stale + a.Stale,
                q.TooLarge + a.TooLarge
            );
        }
    }

    /// <summary>The first pause of a node that looks for its ring.</summary>
    public static TimeSpan FirstPause { get; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The pause after this one.</summary>
    public static TimeSpan PauseAfter(TimeSpan pause, bool joined) =>
        TimeSpan.FromTicks(Math.Min((pause * 1.5).Ticks, (joined ? LongestPauseAfterJoin : LongestPause).Ticks));

    /// <summary>Starts an exchange in the background. Does nothing if one with this member is running, or if there are too many: the core
    /// repeats the request.</summary>
    public void Begin(ExchangeWith wanted) => Begin(wanted.Name, wanted.DaemonUrl, new(wanted.Name, wanted.Incarnation));

    /// <summary>The same with an address that no known member has. Half of the exchanges stay free for the members.</summary>
    public void Begin(string daemonUrl)
    {
        if (_running.Keys.Count(key => key.Contains('/')) < MaximumRunning / 2)
            Begin(daemonUrl, daemonUrl, null);
    }

    private void Begin(string key, string daemonUrl, ExchangeRefused? ifRefused)
    {
        if (_running.Count >= MaximumRunning || !_running.TryAdd(key, true))
            return;
        _ = Task.Run(async () =>
        {
            try
            {
                var answer = await Ask(daemonUrl);
                if (answer.Refused && ifRefused is not null)
                    inbox.Post(ifRefused);
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                // Closing.
            }
            finally
            {
                _running.TryRemove(key, out _);
            }
        });
    }

    /// <summary>
    /// Calls the seeds often until one answers. Then it calls each of the others until it answers or is known through gossip. Otherwise,
    /// two groups of members that started at the same time and found only each other would never merge.
    /// </summary>
    public async Task Join(IReadOnlyList<string> seeds)
    {
        var (pause, open, joined) = (FirstPause, seeds.ToList(), false);
        try
        {
            while (open.Count > 0 && !_stop.IsCancellationRequested)
            {
                foreach (var seed in seeds.Where(open.Contains))
                {
                    if (!(joined && Knows(seed)) && (await Ask(seed)).Body is null)
                        continue;
                    joined = true;
                    open.Remove(seed);
                }
                await Task.Delay(pause, time, _stop.Token);
                pause = PauseAfter(pause, joined);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // Closing.
        }
    }

    /// <summary>Answers an exchange; null if the body is from another cluster.</summary>
    public byte[]? Answer(ReadOnlySpan<byte> body) => Receive(_questions, body) ? _answers.Seal(ExchangeCodec.Encode(me, reports())) : null;

    public void Dispose()
    {
        _stop.Cancel();
        _questions.Dispose();
        _answers.Dispose();
        _stop.Dispose();
    }

    private bool Knows(string daemonUrl) => reports().Any(report => report.Facts.DaemonUrl == daemonUrl);

    /// <returns>The answer. Its body is null if it was not valid.</returns>
    private async Task<ExchangeAnswer> Ask(string daemonUrl)
    {
        var answer = await client.ExchangeAsync(daemonUrl, _questions.Seal(ExchangeCodec.Encode(me, reports())), _stop.Token);
        return answer.Body is { } body && !Receive(_answers, body) ? new(null, false) : answer;
    }

    private bool Receive(SealedPackets seal, ReadOnlySpan<byte> body)
    {
        if (!seal.TryOpen(body, out var content))
            return false;
        if (ExchangeCodec.TryDecode(content, out var exchanged))
            return inbox.Post(exchanged);
        seal.CountGarbage();
        return false;
    }
}
