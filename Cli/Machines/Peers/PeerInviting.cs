using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;

namespace Connect.Cli.Machines;

/// <summary>Keeps the daemon's <see cref="StandingInvitation"/> up to date with the files of secret and peers, and looks for a second
/// board among the peers.</summary>
internal sealed class PeerInviting(PeerList list, IRingProgress progress)
{
    /// <summary>A changed file and a restarted daemon are noticed after this time.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(4);

    private readonly JoinSecret _secret = new(list.SecretFile);
    private readonly RepeatedReason _reasons = new(progress, TimeSpan.FromMinutes(10), list.Time);
    private string? _boards;

    /// <param name="list">This node and its peers.</param>
    /// <param name="key">The key of their secret.</param>
    /// <param name="authorityPem">The certificate of the ring's authority.</param>
    /// <param name="authorityKey">Its private key.</param>
    public static PeerOffer OfferOf(PeerList list, byte[] key, string authorityPem, string authorityKey)
    {
        using var authority = X509Certificate2.CreateFromPem(authorityPem);
        var code = JoinCode.Standing(authority, key);
        var self = new PeerAnswer(list.Own, PeerState.Unfinished, list.All, list.Founder) { Authority = authority.ExportCertificatePem() };
        return new(key, self, new(JoinCode.IdOf(code.Proof), code.Seal(authorityKey)));
    }

    /// <inheritdoc cref="PeerList.OfferAsync"/>
    public async Task RunAsync(CancellationToken cancel)
    {
        using var calls = new PeerCalls(list);
        try
        {
            while (true)
            {
                await RoundAsync(calls, cancel);
                await Task.Delay(Pause, list.Time, cancel);
            }
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    private async Task RoundAsync(PeerCalls calls, CancellationToken cancel)
    {
        try
        {
            var (key, now) = (_secret.ReadKey(), list.Reread());
            var authority = await File.ReadAllTextAsync(NodeCertificate.AuthorityFile, cancel);
            var offer = OfferOf(now, key, authority, SecretFile.Read(NodeCertificate.AuthorityKeyFile)) with { DifferentBoards = _boards };
            var self = await PostAsync(offer, cancel) ?? offer.Self;
            var replies = await calls.AskAsync(now.Others, key, hasBoard: true, cancel);
            PeerAnswer[] answers = [.. replies.Select(reply => reply.Answer).OfType<PeerAnswer>()];
            // If this node was down during a lock-out, the members can tell it only here: they have another cluster key.
            if (!self.HasSecretEnded && answers.Any(answer => answer.HasSecretEnded && BoardOf(answer) == BoardOf(self)))
                self = await PostAsync(offer with { Self = offer.Self with { HasSecretEnded = true } }, cancel) ?? self;
            _boards = PeerDecision.DifferentBoards([self, .. answers]);
            // A node without other peers expects nobody.
            _reasons.Report(_boards ?? (replies.Length > 0 ? self.Refusal : null));
        }
        catch (Exception e)
            when (e is SettingsException or DaemonRefusedException or JsonException or IOException or UnauthorizedAccessException)
        {
            _reasons.Report($"No peer can join through this node. {e.Message}");
        }
    }

    private static string BoardOf(PeerAnswer answer) => CertificateAuthority.IdentityOf(answer.Authority ?? "");

    /// <returns>What the daemon tells peers; null while it does not run, which the supervisor reports.</returns>
    private static async Task<PeerAnswer?> PostAsync(PeerOffer offer, CancellationToken cancel)
    {
        try
        {
            var ring = InstalledNode.Connect(TextWriter.Null);
            return (await ring.Daemon(ring.Urls[0]).PostAsync("/v1/peers/offer", DaemonJson.Write(offer), cancel)).Read<PeerAnswer>();
        }
        catch (DaemonUnreachableException)
        {
            return null;
        }
    }
}
