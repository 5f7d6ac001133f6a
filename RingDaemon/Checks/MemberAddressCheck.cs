using System.Collections.Concurrent;
using System.Data.Common;
using System.Net;
using System.Net.Sockets;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Checks;

/// <summary>Tells the own database server how it knows the members, and nodes that copy its data before they become members (<see
/// cref="DatabaseSettings.MembersOnly"/>): by their certificates if all have one, otherwise by their addresses.</summary>
/// <param name="server">The own server, with the daemon's account and one thread, so that an older list never replaces a newer one.</param>
public sealed class MemberAddressCheck(NodeSettings settings, IMembership membership, Database server, RingCommands commands) : INodeCheck
{
    /// <summary>Less than a node waits for the answer when it asks to join.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(1);

    /// <summary>When each host was accepted.</summary>
    private readonly ConcurrentDictionary<string, (long Accepted, bool HasCertificate)> _newcomers = new();

    /// <summary>One second, because a restarted server has the rule of its init file. If the setting is off, a run removes that rule, or
    /// the one that an earlier daemon has set.</summary>
    public TimeSpan Every => settings.Database.MembersOnly || HasCertificate ? TimeSpan.FromSeconds(1) : TimeSpan.FromMinutes(1);

    private bool HasCertificate => settings.Database.MemberTls().Client is not null;

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        // Until this node has joined, it does not know the members.
        if (settings.Database.MembersOnly && membership.Current.Members.IsEmpty)
            return CheckResult.Passed;
        try
        {
            await server.RunAsync(Apply, Deadline, cancel);
            return CheckResult.Passed;
        }
        catch (DbException e) when (settings.Database.MembersOnly)
        {
            var reason = $"database:membersOnly cannot be applied: {e.Message}";
            return CheckResult.Warning(new(settings.Name, ProblemKind.WrongSetting, reason, commands.RestartDatabase(settings.Name)));
        }
    }

    /// <summary>Allows a node that may join, until it is a member or its time for the copy is over.</summary>
    /// <param name="host">Its address or name.</param>
    /// <param name="hasCertificate">False makes the server go by addresses.</param>
    public async Task AdmitAsync(string host, bool hasCertificate, CancellationToken cancel)
    {
        if (!settings.Database.MembersOnly)
            return;
        _newcomers[host] = (settings.Clock.GetTimestamp(), hasCertificate);
        try
        {
            await RunAsync(cancel);
        }
        catch (DatabaseUnavailableException)
        {
            // The next run does it, and the node repeats its copy.
        }
    }

    private void Apply(DbConnection connection)
    {
        if (!settings.Database.MembersOnly)
        {
            AllowedAddresses.Set(connection, []);
            return;
        }
        var view = membership.Current;
        MemberFacts[] members = [.. view.Members.Where(m => m.Liveness != Liveness.Left).Select(m => m.Facts)];
        foreach (var (host, newcomer) in _newcomers)
        {
            // A machine that was installed again, without a certificate, is not yet the member that had its address.
            var isMember = members.Any(m => HostsOf(m).Contains(host) && (newcomer.HasCertificate || !m.HasCertificate));
            if (isMember || settings.Clock.GetElapsedTime(newcomer.Accepted) > OwnData.CopyTimeout)
                _newcomers.TryRemove(host, out _);
        }
        if (HasCertificate && view.AllHaveCertificates && _newcomers.Values.All(newcomer => newcomer.HasCertificate))
        {
            AllowedAddresses.RequireCertificates(connection);
            return;
        }
        string[] hosts = [settings.Database.Host, settings.LocalHost, .. members.SelectMany(HostsOf), .. _newcomers.Keys];
        // If no name is found, an empty list would allow everybody.
        AllowedAddresses.Set(connection, hosts.Distinct().SelectMany(AddressesOf).DefaultIfEmpty(IPAddress.None));
    }

    private static string[] HostsOf(MemberFacts member) => [member.MysqlHost, new Uri(member.DaemonUrl).IdnHost];

    private static IPAddress[] AddressesOf(string host)
    {
        try
        {
            return [.. Dns.GetHostAddresses(host).Select(address => new IPAddress(address.GetAddressBytes()))]; // without an IPv6 zone
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return []; // this member is refused until its name is found again, and it reports that
        }
    }
}
