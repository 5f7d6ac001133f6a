using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Checks;

/// <summary>Warns about settings that have no effect, because no setting has their name.</summary>
public sealed class SettingsCheck(NodeSettings settings) : INodeCheck
{
    /// <summary>Programs read their settings when they start. 1 h.</summary>
    public TimeSpan Every => TimeSpan.FromHours(1);

    public Task<CheckResult> RunAsync(CancellationToken cancel) =>
        Task.FromResult(
            settings.Unknown.Count == 0
                ? CheckResult.Passed
                : CheckResult.Warning(
                    new(
                        settings.Name,
                        ProblemKind.UnknownSettings,
                        $"these have no effect: {string.Join(", ", settings.Unknown)}",
                        RingCommands.On(settings.Name, $"correct {settings.SettingsFile}, then restart its daemon and web server")
                    )
                )
        );
}
