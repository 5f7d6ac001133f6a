using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon;

/// <summary>Settings of the ring, encrypted with the cluster's key.</summary>
public sealed record SealedSettings(string Sealed);

/// <summary>The answer to <c>GET /v1/settings/own</c>.</summary>
/// <param name="Version">See <see cref="RingSettings.Version"/>.</param>
public sealed record OwnSettingsState(string Version, IReadOnlyList<string> Overrides, IReadOnlyList<string> Faults);

/// <summary>Brings the latest <see cref="RingSettings"/> to all members, also to those that were away.</summary>
public sealed class RingSettingsExchange(
    NodeSettings settings,
    RingSettingsKeeper keeper,
    IClusterKeys keys,
    IMembership membership,
    MemberClient client,
    TimeProvider time
) : BackgroundService
{
    /// <summary>One other member is asked each time. A node that returns has the settings within seconds.</summary>
    private static readonly TimeSpan AskOneEvery = TimeSpan.FromSeconds(5);

    /// <summary>Long enough for a busy machine.</summary>
    private static readonly TimeSpan AnswerTakes = TimeSpan.FromSeconds(8);

    /// <summary>The other members that are alive.</summary>
    public IReadOnlyList<Member> Others =>
        [.. membership.Current.Members.Where(m => m.Liveness == Liveness.Alive && m.Name != settings.Name)];

    public OwnSettingsState Own =>
        new(
            keeper.Current.Version(),
            settings.Overrides,
            [.. settings.Ignored.Select(part => $"runs without {part.What}: {part.Reason}").Append(keeper.Fault).OfType<string>()]
        );

    public SealedSettings Seal(RingSettings ring) => new(RingSettingsFile.Seal(ring, keys.Current));

    /// <summary>Null if they were not encrypted with a key of this cluster.</summary>
    public RingSettings? Open(SealedSettings? other) => other?.Sealed is { } text ? RingSettingsFile.Open(text, keys.Current) : null;

    /// <summary>Exchanges the settings with all members that answer.</summary>
    /// <returns>The state of each member afterwards.</returns>
    public async Task<SettingsOfNode[]> WithAllAsync(CancellationToken cancel)
    {
        var asked = Others.ToDictionary(member => member.Name, member => WithAsync(member, cancel));
        await Task.WhenAll(asked.Values);
        var own = Own;
        var names = membership.Current.Members.Where(m => m.Liveness != Liveness.Left).Select(m => m.Name).Union([settings.Name]);
        return
        [
            .. names
                .Order(StringComparer.Ordinal)
                .Select(name => (name, state: name == settings.Name ? own : asked.GetValueOrDefault(name)?.Result))
                .Select(n => new SettingsOfNode(n.name, n.state?.Version == own.Version, n.state?.Overrides ?? [], n.state?.Faults ?? [])),
        ];
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            for (var turn = 0L; ; turn++)
            {
                await time.NextTickAsync(AskOneEvery, stoppingToken);
                keeper.Save();
                if (Others is { Count: > 0 } others)
                    await WithAsync(others[(int)(turn % others.Count)], stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    /// <returns>Null if the member does not answer.</returns>
    private async Task<OwnSettingsState?> WithAsync(Member member, CancellationToken cancel)
    {
        var (url, state) = (member.Facts.DaemonUrl, await StateAsync());
        if (state is null || state.Version == keeper.Current.Version())
            return state;
        if (
            Open(await client.PostAsync<SealedSettings>(url, "/v1/settings/exchange", Seal(keeper.Current), AnswerTakes, cancel)) is
            { } theirs
        )
            keeper.Merge(theirs);
        return await StateAsync();

        Task<OwnSettingsState?> StateAsync() =>
            client.GetAsync<OwnSettingsState>(member.Facts.DaemonUrl, "/v1/settings/own", AnswerTakes, cancel);
    }
}
