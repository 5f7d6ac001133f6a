using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Health.Heartbeats;

namespace Connect.RingDaemon.Checks;

/// <summary>Warns if this node's board has members, and nobody to send an alert to.</summary>
public sealed class AlertReceiverCheck(NodeSettings settings, BoardHeartbeats heartbeats) : INodeCheck
{
    public TimeSpan Every => TimeSpan.FromSeconds(2);

    public Task<CheckResult> RunAsync(CancellationToken cancel) =>
        Task.FromResult(
            heartbeats.Current is { LacksAlertReceiver: true }
                ? CheckResult.Warning(
                    new(
                        settings.Name,
                        ProblemKind.NoAlertReceiver,
                        "the board has members, but nobody is told if a disk fills up, the backup stops or a node fails",
                        "set a mail server at /admin/mail, and confirm an administrator's address at /account/mail"
                    )
                )
                : CheckResult.Passed
        );
}
