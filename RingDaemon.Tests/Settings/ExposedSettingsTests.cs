using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Tests.Api;
using Microsoft.Extensions.DependencyInjection;

namespace Connect.RingDaemon.Tests.Settings;

/// <summary>What a lock-out does about the settings of the ring.</summary>
public sealed class ExposedSettingsTests
{
    [Fact, Trait("Run", "slow")]
    public async Task The_key_for_reply_addresses_and_the_operators_code_end_and_the_mailbox_stays()
    {
        await using var daemon = new DaemonAlone();
        await daemon.InitializeAsync();
        var keeper = daemon.Services.GetRequiredService<RingSettingsKeeper>();
        var (old, code) = (Values("host=imap.example account=board password=hunter2 since=7 key=known"), OperatorCode.New(Now));
        keeper.Set(RingSettings.Inbox, old);
        keeper.Set(OperatorCode.Group, code.Values());

        await daemon.Services.GetRequiredService<ExposedSettings>().ReplaceAsync(TestContext.Current.CancellationToken);

        var inbox = keeper.Current.ValuesOf(RingSettings.Inbox);
        Assert.Matches("^[0-9A-F]{64}$", inbox["key"]);
        Assert.Equal(old, inbox.SetItem("key", "known").ToDictionary());
        Assert.False(OperatorCode.IsValid(keeper.Current, code.Code, Now));
    }

    [Fact]
    public void The_certificate_is_given_up_only_if_the_ring_gets_another()
    {
        var held = Ring((RingCertificate.Group, "chain=c key=k"));
        Assert.Empty(ExposedSettings.Replacements(held, Now));
        var (group, values) = Assert.Single(ExposedSettings.Replacements(held.Merge(Ring((RingSettings.Acme, "name=board.example"))), Now));
        Assert.Equal((RingCertificate.Group, 0), (group, values.Count));
    }

    [Fact]
    public void The_owner_is_told_each_secret_that_the_ring_has_without_its_value()
    {
        Assert.Empty(ExposedSettings.AdviceFor(Ring((RingSettings.Mail, "host=smtp.example"))));
        var ring = Ring(
            (RingSettings.AlertPingUrl, "=hunter2"),
            (RingSettings.Backup, "target=s3://board secretKey=hunter2 passphrase=hunter2"),
            (RingSettings.Inbox, "host=imap.example refreshToken=hunter2 key=hunter2"),
            ($"{RingSettings.SignIn}:work", "clientId=board clientSecret=hunter2")
        );
        var advice = string.Join('\n', ExposedSettings.AdviceFor(ring));
        const string Names = "alertPingUrl, backup:secretKey, backup:passphrase, inbox:refreshToken, web:signIn:work:clientSecret.";
        Assert.Contains(Names, advice, StringComparison.Ordinal);
        Assert.Contains("opens all new backups", advice, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", advice, StringComparison.Ordinal);
    }

    private static DateTimeOffset Now => DateTimeOffset.UtcNow;

    private static RingSettings Ring(params (string Name, string Values)[] groups) =>
        groups.Aggregate(RingSettings.Empty, (ring, group) => ring.With(group.Name, Values(group.Values), "n1", Now));

    private static Dictionary<string, string> Values(string pairs) =>
        pairs.Split(' ').Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]);
}
