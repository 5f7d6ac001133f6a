using Connect.Node;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Daemon;

/// <summary>The answer to <c>GET /v1/certificate/challenges/TOKEN</c>.</summary>
public sealed record ChallengeAnswer(string Text);

/// <summary>Gets the board's certificate when it is this node's turn, and gives it to the ring (docs/start/https.md).</summary>
public sealed class CertificateRenewal(
    NodeSettings settings,
    RingSettingsKeeper keeper,
    RingSettingsExchange exchange,
    MemberClient client,
    IAudit audit,
    TimeProvider time
) : BackgroundService
{
    /// <summary>An operator waits for the first certificate.</summary>
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(2);

    /// <summary>Let's Encrypt waits 10 s for the answer to a challenge.</summary>
    private static readonly TimeSpan AnswerTakes = TimeSpan.FromSeconds(8);

    private volatile Known _known = new(RingSettings.Empty, null);
    private int _others;
    private long? _lostAt;

    public Lego Lego { get; } = new(Path.Combine(settings.Resolve(settings.StateFolder), "acme"));

    /// <summary>Null if the ring gets no certificate by itself.</summary>
    public RenewalState? State
    {
        get
        {
            var (ring, known) = (keeper.Current, _known);
            return ReferenceEquals(known.Ring, ring) ? known.State : (_known = new(ring, RenewalState.Of(ring))).State;
        }
    }

    /// <summary>The answer to a challenge, from the node that renews; null if there is none. At other times, no member is asked.</summary>
    public async Task<string?> AnswerAsync(string token, CancellationToken cancel)
    {
        if (!Lego.IsToken(token) || State?.Renewer is not { } renewer)
            return null;
        if (exchange.Others.FirstOrDefault(member => member.Name == renewer) is not { } other)
            return Lego.AnswerTo(token);
        var path = $"/v1/certificate/challenges/{token}";
        return (await client.GetAsync<ChallengeAnswer>(other.Facts.DaemonUrl, path, AnswerTakes, cancel))?.Text;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            for (long? dueSince = null; ; await time.NextTickAsync(LookEvery, stoppingToken))
            {
                dueSince = NamesLostMachine() || Wait() is null ? null : dueSince ?? time.GetTimestamp();
                if (dueSince is not { } since || time.GetElapsedTime(since) < Wait() || !Lego.IsInstalled)
                    continue;
                await exchange.WithAllAsync(stoppingToken); // this node may have been away
                if (time.GetElapsedTime(since) >= Wait() && State is { } state)
                    await RenewAsync(state, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping. Another node continues.
        }
    }

    /// <summary>Whether DNS may still send the authority to a machine that has just failed. That attempt would cost a pause.</summary>
    private bool NamesLostMachine()
    {
        var others = exchange.Others.Count;
        // A member that comes and goes must not prevent all attempts.
        var mayWait = _lostAt is not { } last || time.GetElapsedTime(last) > RenewalState.AttemptTakes;
        if (others < _others && mayWait && DnsSettings.In(keeper.Current) is not null)
            _lostAt = time.GetTimestamp();
        _others = others;
        return _lostAt is { } at && time.GetElapsedTime(at) < AddressWithdrawal.ResolversForget;
    }

    private TimeSpan? Wait() => State?.WaitOf(settings.Name, [settings.Name, .. exchange.Others.Select(m => m.Name)], time.GetUtcNow());

    private async Task RenewAsync(RenewalState state, CancellationToken cancel)
    {
        keeper.Set(RenewalState.Group, state.Begun());
        await exchange.WithAllAsync(cancel); // every node must know whom to ask for the answer to a challenge
        var (action, why) = ($"get a certificate for {state.Acme.Name}", $"the ring's is {state.Certificate?.ToString() ?? "missing"}");
        string? fault = null;
        try
        {
            var certificate = await Lego.GetAsync(state.Acme, cancel);
            keeper.Set(RingCertificate.Group, certificate.Values());
            audit.Add(action, why, $"{certificate}");
        }
        catch (Exception e) when (e is ToolException or IOException or UnauthorizedAccessException)
        {
            fault = $"on {settings.Name}: {Lego.FaultIn(e.Message)}";
            audit.AddFailure(action, why, fault);
        }
        keeper.Set(RenewalState.Group, state.Ended(fault));
        await exchange.WithAllAsync(cancel);
    }

    private sealed record Known(RingSettings Ring, RenewalState? State);
}
