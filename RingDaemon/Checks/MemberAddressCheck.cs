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

/// <summary>Tells the own database server the addresses of the members, and of nodes that copy its data before they become members
/// (<see cref="DatabaseSettings.MembersOnly"/>).</summary>
/// <param name="server">The own server, with the daemon's account and one thread, so that an older list never replaces a newer one.</param>
public sealed class MemberAddressCheck(NodeSettings settings, IMembership membership, Database server, RingCommands commands) : INodeCheck
{
    /// <summary>Less than a node waits for the answer when it asks to join.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(1);

    /// <summary>When each host was accepted.</summary>
    private readonly ConcurrentDictionary<string, long> _newcomers = new();

    /// <summary>One second, because a restarted server accepts all addresses. If the setting is off, the first run removes the limit that
    /// an earlier daemon has set.</summary>
    public TimeSpan Every => settings.Database.MembersOnly ? TimeSpan.FromSeconds(1) : TimeSpan.FromMinutes(1);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        // Until this node has joined, it does not know the members.
        if (settings.Database.MembersOnly && membership.Current.Members.IsEmpty)
            return CheckResult.Passed;
        try
        {
            await server.RunAsync(connection => AllowedAddresses.Set(connection, Hosts().SelectMany(AddressesOf)), Deadline, cancel);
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
    public async Task AdmitAsync(string host, CancellationToken cancel)
    {
        if (!settings.Database.MembersOnly)
            return;
        _newcomers[host] = settings.Clock.GetTimestamp();
        try
        {
            await RunAsync(cancel);
        }
        catch (DatabaseUnavailableException)
        {
            // The next run does it, and the node repeats its copy.
        }
    }

    private string[] Hosts()
    {
        if (!settings.Database.MembersOnly)
            return [];
        string[] members =
        [
            settings.Database.Host,
            .. membership
                .Current.Members.Where(m => m.Liveness != Liveness.Left)
                .SelectMany(m => new[] { m.Facts.MysqlHost, new Uri(m.Facts.DaemonUrl).IdnHost }),
        ];
        foreach (var (host, accepted) in _newcomers)
            if (members.Contains(host) || settings.Clock.GetElapsedTime(accepted) > OwnData.CopyTimeout)
                _newcomers.TryRemove(host, out _);
        return [.. members.Union(_newcomers.Keys)];
    }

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
