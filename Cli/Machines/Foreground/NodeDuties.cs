using System.Globalization;
using System.Text.RegularExpressions;
using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Machines;

/// <summary>What systemd's path units and an operator's <c>init</c> do for the node of a machine.</summary>
internal sealed partial class NodeDuties(MachinePlan plan, IRingProgress progress)
{
    /// <summary>Written by <c>config/request-renewal</c>: the new server id, and the old one.</summary>
    public static string RenewalRequest => Installation.StateFolder + "/renew-server.request";

    public static bool HasLeft => new OperatorRequestStore(Installation.StateFolder).Current.HasLeft;

    /// <summary>Whether the daemon has saved members besides this node. It is asked during a stop, which wrong settings must not
    /// prevent.</summary>
    public static bool HasOtherMembers =>
        new MembershipStore(Installation.StateFolder).Load(out _).Count(member => member.Liveness != Liveness.Left) > 1;

    /// <summary>The server's options with the identity that a request asks for, as <c>config/renew-server</c> writes them.</summary>
    /// <returns>Null if the request is done. An earlier one may come late, and must not change the server again.</returns>
    /// <exception cref="SettingsException">The request is not one or two numbers.</exception>
    internal static string? Renewed(string options, uint? present, string request)
    {
        var ids = request.Split(' ', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(IdOf).ToList();
        if (ids.Count is not (1 or 2) || ids.Contains(null))
            throw new SettingsException("The request for a new identity must have the new server id and the old one.");
        return present == ids[0] || (ids.Count == 2 && present != ids[1]) ? null : IdentityLine().Replace(options, $"$1 = {ids[0]}");

        static uint? IdOf(string text) => uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : null;
    }

    /// <summary>Restarts the database server with a new identity, if the daemon has asked for it.</summary>
    public async Task RenewIdentityAsync(CancellationToken cancel)
    {
        if (!File.Exists(RenewalRequest))
            return;
        using var turn = MachineSetup.TakeTurn(cancel: cancel);
        var request = await File.ReadAllTextAsync(RenewalRequest, cancel);
        File.Delete(RenewalRequest);
        var options = await File.ReadAllTextAsync(MachineDatabase.Options, cancel);
        if (Renewed(options, OptionFile.ServerIdIn(MachineDatabase.Options), request) is not { } renewed)
            return;
        progress.Doing("Restarting the database server with a new identity");
        await Services.StopAsync([Installation.DatabaseService], cancel);
        try
        {
            DataFolder.ForgetIdentity(Installation.DataFolder, plan.Server.Engine);
            SecretFile.Write(MachineDatabase.Options, renewed);
        }
        finally
        {
            await Services.StartAsync([Installation.DatabaseService], cancel);
        }
    }

    /// <summary>Gives HAProxy the ring's certificate and trusted proxies, if the daemon has new ones.</summary>
    public async Task UpdateBalancerAsync(CancellationToken cancel)
    {
        if (!File.Exists(Installation.BalancerRequest))
            return;
        // First, so that a change during the update causes another one.
        File.Delete(Installation.BalancerRequest);
        try
        {
            await BalancerUpdate.RunAsync(progress, cancel);
        }
        catch
        {
            await File.WriteAllTextAsync(Installation.BalancerRequest, "", CancellationToken.None);
            throw;
        }
    }

    [GeneratedRegex("^(server_id|gtid_domain_id) *=.*$", RegexOptions.Multiline)]
    private static partial Regex IdentityLine();
}
