using System.Security.Cryptography.X509Certificates;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Checks;

/// <summary>Warns if the cluster's key was replaced, but not the passwords, as earlier releases did it. A machine that left before that
/// has a certificate and the passwords, and no rule about addresses stops it any more.</summary>
public sealed class OldPasswordsCheck(NodeSettings settings, IClusterKeys keys, AccountsFile accounts, RingCommands commands) : INodeCheck
{
    /// <summary>The first key of a ring is made right after its authority.</summary>
    private static readonly TimeSpan FoundingTakes = TimeSpan.FromMinutes(1);

    public TimeSpan Every => TimeSpan.FromSeconds(10);

    /// <param name="founded">When the ring's authority was created.</param>
    /// <param name="keyMade">When its key was; null if that is not known.</param>
    /// <param name="passwords">See <see cref="DatabaseAccounts.Version"/>.</param>
    public static bool AreOld(DateTimeOffset founded, DateTimeOffset? keyMade, long passwords) =>
        keyMade is { } made && made > founded + FoundingTakes && made.ToUnixTimeMilliseconds() > passwords;

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        if (!settings.Database.MembersOnly || settings.Database.MemberTls().Client is null)
            return CheckResult.Passed;
        using var authority = X509Certificate2.CreateFromPem(await File.ReadAllTextAsync(settings.Tls.Ca, cancel));
        var founded = CertificateAuthority.KeyMade(authority);
        const string Reason = "they are older than the cluster's key, so a machine that has left may still log in";
        return AreOld(founded, keys.Current.Keys[0].Made, accounts.Saved.Version)
            ? CheckResult.Warning(new(settings.Name, ProblemKind.OldPasswords, Reason, commands.Verb("password rotate")))
            : CheckResult.Passed;
    }
}
