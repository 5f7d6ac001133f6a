using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Health.Heartbeats;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Api.History;

/// <summary>The answer to <c>GET /v1/samples</c>.</summary>
/// <param name="Nodes">The requested samples.</param>
/// <param name="Heartbeats">The last report of the answering node's board, from which the caller computes its own lag.</param>
public sealed record SamplesAnswer(IReadOnlyList<NodeSamples> Nodes, HeartbeatReport? Heartbeats);

/// <summary>
/// Every 10 s: measures this node, and copies the new samples of all other members. So every node can show the charts of a node that has
/// failed. Nothing is written to the database.
/// </summary>
public sealed class HistoryRecorder(
    NodeSettings settings,
    RingHistory history,
    IMembership membership,
    MemberClient members,
    BoardHeartbeats heartbeats,
    TimeProvider time
) : BackgroundService
{
    /// <summary>The board reports at the end of each step, and waits at most a second for its daemon.</summary>
    private static readonly TimeSpan AfterBoard = TimeSpan.FromSeconds(1.5);

    /// <summary>A member that is slower is asked again after the next step.</summary>
    private static readonly TimeSpan MemberTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Steps between two writes of the file: 5 minutes. After a crash, other members have the rest.</summary>
    private const int SaveEvery = 30;

    private readonly HistoryFile _file = new(settings.Resolve(settings.StateFolder));
    private Sample? _traffic;
    private bool _hasCopiedAll;

    /// <summary>Takes the board's figures for the step that has just ended.</summary>
    public void Receive(Sample traffic) => Volatile.Write(ref _traffic, traffic);

    /// <summary>Records the step that has just ended, and copies the samples of the other members.</summary>
    public async Task RecordAsync(CancellationToken cancel)
    {
        var at = RingHistory.Floor(time.GetUtcNow().ToUnixTimeSeconds(), Sample.EverySeconds) - Sample.EverySeconds;
        var others = membership.Current.Members.Where(m => m.Name != settings.Name && m.Liveness is Liveness.Alive or Liveness.Suspect);
        var answers = await Task.WhenAll(others.Select(async m => (Member: m, Answer: await AskAsync(m, cancel))));
        var own = heartbeats.Current;
        var lag = answers.Max(a =>
            own is not null && a.Answer?.Heartbeats is { } writer ? HeartbeatLag.Seconds(own, writer, a.Member.Facts.ServerId) : null
        );
        history.Merge(answers.SelectMany(a => a.Answer?.Nodes ?? []));
        // One member is asked once for all that it has: also for nodes that are down, and for what this node lost in a crash.
        if (
            !_hasCopiedAll
            && answers.Where(a => a.Answer is not null).Select(a => a.Member).FirstOrDefault() is { } donor
            && await members.GetAsync<SamplesAnswer>(donor.Facts.DaemonUrl, "/v1/samples", MemberTimeout, cancel) is { } all
        )
        {
            history.Merge(all.Nodes);
            _hasCopiedAll = true;
        }
        var traffic = Interlocked.Exchange(ref _traffic, null) ?? new(at);
        history.Record(
            settings.Name,
            traffic with
            {
                At = at,
                Count = 1,
                Lag = lag is { } seconds ? Math.Round(seconds, 1) : null,
                Disk = FreeGigabytes(),
            }
        );
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        history.Merge(_file.Read());
        try
        {
            for (var step = 1L; ; step++)
            {
                await Task.Delay(Sample.UntilNext(time.GetUtcNow(), AfterBoard), time, stoppingToken);
                await RecordAsync(stoppingToken);
                if (step % SaveEvery == 0)
                    _file.Write(history.Export());
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            _file.Write(history.Export());
        }
    }

    private Task<SamplesAnswer?> AskAsync(Member member, CancellationToken cancel) =>
        members.GetAsync<SamplesAnswer>(
            member.Facts.DaemonUrl,
            $"/v1/samples?node={Uri.EscapeDataString(member.Name)}&after={history.NewestOf(member.Name)}",
            MemberTimeout,
            cancel
        );

    private double? FreeGigabytes()
    {
        try
        {
            return settings.Database.DataFolder is { } folder
                ? Math.Round(new DriveInfo(settings.Resolve(folder)).AvailableFreeSpace / 1e9, 2)
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null; // status reports a folder that is gone
        }
    }
}
