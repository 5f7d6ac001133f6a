using System.Text.Json.Nodes;
using Connect.Cli.Local;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.Cli.Machines;

/// <summary>Runs the programs of a node in place of systemd. It starts none before <see cref="Services"/> asks for it.</summary>
internal sealed class Supervisor : IAsyncDisposable
{
    /// <summary>How long a last copy may take. Docker kills a container 10 s after SIGTERM, and acknowledged posts have theirs.</summary>
    private const int CopyMilliseconds = 2000;

    private readonly CancellationTokenSource _end = new();
    private readonly IRingProgress _progress;

    public Supervisor(TextWriter output, IRingProgress progress)
    {
        _progress = progress;
        OwnProcess.Write(ProcessIdentity.Of(Environment.ProcessId)!);
        Keepers =
        [
            .. Services.Supervised.Select(unit => new ProgramKeeper(unit, output).RunAsync(_end.Token)),
            HealthAnswers.RunAsync(_end.Token),
        ];
    }

    public static bool IsThisProcess => Running?.Pid == Environment.ProcessId;

    /// <summary>The process of the folder's supervisor; null if there is none, or it is in another container.</summary>
    public static ProcessIdentity? Running => OwnProcess.Running;

    /// <summary>One of them ends before <see cref="DisposeAsync"/> only after a defect.</summary>
    public IReadOnlyList<Task> Keepers { get; }

    /// <inheritdoc cref="SetupRequest.StopWait"/>
    public TimeSpan StopWait { get; init; }

    private static ProcessFile OwnProcess => new(Installation.RunFolder + "/supervisor.pid");

    /// <summary>Stops the programs so that no request fails while other nodes serve: the board hands its traffic over
    /// (<see cref="StopDelay"/>), and another node copies the last posts. Until then, HAProxy passes requests to the other nodes.</summary>
    public async Task StopNodeAsync()
    {
        var never = CancellationToken.None;
        await MachineDns.WithdrawAsync(StopWait, _progress, never);
        var hasMembers = await Services.IsRunningAsync(Installation.DaemonService, never) && NodeDuties.HasOtherMembers;
        await Services.StopAsync([Installation.BoardService], never);
        if (hasMembers && !NodeDuties.HasLeft && !await IsCopiedAsync())
            _progress.Doing("No other node has confirmed the last writes. They are copied after the next start");
        await Task.WhenAll(
            Services.StopAsync([Installation.BalancerService], never),
            Services.StopAsync([Installation.DaemonService, Installation.DatabaseService], never)
        );
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (!Keepers.Any(keeper => keeper.IsCompleted))
                await StopNodeAsync();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SettingsException)
        {
            _progress.Doing($"Stopping all programs at once: {e.Message}");
        }
        await _end.CancelAsync();
        await Task.WhenAll(Keepers);
        _end.Dispose();
    }

    private static async Task<bool> IsCopiedAsync()
    {
        using var limit = new CancellationTokenSource(2 * CopyMilliseconds);
        try
        {
            var ring = InstalledNode.Connect(TextWriter.Null);
            var daemon = ring.Daemon(ring.Urls[0]);
            if ((await daemon.GetAsync("/v1/node?position=true", limit.Token)).Read<NodeReport>().Position is not { } position)
                return false;
            var question = new JsonObject
            {
                ["position"] = position,
                ["level"] = "one",
                ["waitMilliseconds"] = CopyMilliseconds,
            };
            return (await daemon.PostAsync("/v1/ack", question, limit.Token)).Read<AckResult>().Satisfied;
        }
        catch (Exception e)
            when (e is DaemonUnreachableException or DaemonRefusedException or OperationCanceledException or SettingsException)
        {
            return false;
        }
    }
}
