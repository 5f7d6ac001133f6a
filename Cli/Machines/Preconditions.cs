using System.Net;
using System.Net.Sockets;
using Connect.Cli.Local;
using Connect.Node.Settings;

namespace Connect.Cli.Machines;

/// <summary>Checks whether this machine can be a node. It changes nothing.</summary>
internal static class Preconditions
{
    /// <summary>An empty database needs about 200 MiB. The rest is for the first posts and binary logs.</summary>
    private const long MinFreeBytes = 1L << 30;

    /// <summary>A firewall that drops packets does not answer at all.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Checks the package, the rights and systemd. The other checks need them.</summary>
    /// <exception cref="SettingsException">One of them is missing.</exception>
    public static void RequireSystem()
    {
        if (!Installation.HasThisProgram)
            throw new SettingsException(
                "This command needs the installed package (docs/start/several-machines.md). "
                    + "To try Connect from a checkout, run ./connect up"
            );
        if (!Environment.IsPrivilegedProcess)
            throw new SettingsException("This command creates users, files and services. Run it as root, for example with sudo.");
        if (!Directory.Exists("/run/systemd/system"))
            throw new SettingsException("This machine does not run systemd, which Connect needs for its services.");
    }

    /// <summary>Checks a plan.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="current">The settings of this machine's node; null if it has none.</param>
    /// <param name="member">The node through which this machine joins; null if there is none.</param>
    /// <exception cref="SettingsException">The message lists all faults.</exception>
    public static async Task RequireAsync(MachinePlan plan, NodeSettings? current, MachinePlan? member, CancellationToken cancel)
    {
        List<string> faults =
        [
            .. plan.UsesOtherBalancer ? [] : OfBoardAddress(plan),
            .. OfData(plan, current),
            .. FloatingAddress.Faults(plan),
        ];
        if (plan.PublicPorts.Concat(plan.MemberPorts).Count(port => port == plan.DatabasePort) > 1)
            faults.Add($"Connect needs port {plan.DatabasePort} for something else. Use another one in --database-port.");
        if (!plan.UsesOtherBalancer && !HasHaproxy)
            faults.Add("HAProxy is not installed. Run: apt-get install haproxy");
        var ofAddress = AddressChecks.Faults(plan, current);
        faults.AddRange(ofAddress.Count > 0 ? ofAddress : await OfPortsAsync(plan, current, cancel));
        if (await AddressChange.FindOriginalAsync(plan, cancel) is { } original)
            faults.Add(original);
        if (member is not null)
            faults.AddRange(
                (await Task.WhenAll(member.MemberPorts.Select(port => OfMemberAsync(member.Address, port, cancel)))).OfType<string>()
            );
        if (faults.Count > 0)
            throw new SettingsException($"Nothing was changed. Fix this, then run the command again:\n- {string.Join("\n- ", faults)}");
    }

    private static bool HasHaproxy =>
        Installation.IsForeground ? ServerPrograms.OnPath("haproxy") is not null : File.Exists("/usr/sbin/haproxy");

    private static IEnumerable<string> OfBoardAddress(MachinePlan plan)
    {
        var options = Installation.IsForeground ? "--port or --http-port" : "--public-url";
        foreach (var wanted in plan.PublicPorts.Distinct())
        {
            if (plan.PublicPorts.Concat(plan.MemberPorts).Count(port => port == wanted) > 1)
                yield return $"Connect needs port {wanted} for something else. Use another port in {options}.";
        }
        if (plan.IsHttps && plan.Certificate is null)
            yield return $"{plan.Board} needs a certificate. "
                + "Add --email ADDRESS for one from Let's Encrypt, or --certificate FILE --key FILE."
                + (Installation.IsForeground ? " If a proxy in front of this node has it, name the proxy with --trusted-proxies." : "");
        else if (!plan.IsHttps && plan.Certificate is not null)
            yield return $"{plan.Board} does not use the certificate. Add --public-url https://NAME.";
        else if (!plan.HasAutomaticCertificate && plan.Certificate?.Fault(plan.PublicUrl) is { } fault)
            yield return fault;
        if (!plan.IsHttps || !plan.HasAutomaticCertificate)
            yield break;
        foreach (var wrong in plan.Acme?.Faults() ?? [])
            yield return $"{wrong}.";
        if (plan is { Acme: not null, RedirectPort: null })
            yield return "The certificate authority asks at port 80 of the board's name. Add --http-port with the port that gets this.";
        if (plan.Acme is not null && !File.Exists(AcmeSettings.Client))
            yield return "The ACME client lego is not installed. Run: apt-get install lego";
    }

    private static IEnumerable<string> OfData(MachinePlan plan, NodeSettings? current)
    {
        if (current is null && MachineDatabase.HasFiles)
            yield return $"{Installation.DataFolder} contains data, but {Installation.SettingsFile} is missing. "
                + "Restore the settings folder, or move the data away.";
        if (MachineDatabase.IsUsable(plan.Server.Engine))
            yield break;
        if (!plan.IsFounder && plan.Donors.Count == 0)
            yield return $"The data in {Installation.DataFolder} is missing or damaged, and {plan.Name} knows no member that has a copy. "
                + (
                    Installation.IsForeground
                        ? "Bring the folder back, name members in --peers, or restore a backup into an empty folder or volume."
                        : "Bring the folder back, or run the command that connect invite prints on a member."
                );
        var folder = Path.GetDirectoryName(Installation.DataFolder)!;
        var existing = folder;
        while (!Directory.Exists(existing))
            existing = Path.GetDirectoryName(existing)!;
        var free = new DriveInfo(existing).AvailableFreeSpace;
        if (free < MinFreeBytes)
            yield return $"The disk of {folder} has {free >> 20} MiB free. At least {MinFreeBytes >> 20} MiB are needed.";
    }

    /// <summary>The ports of a running service are its own.</summary>
    private static async Task<List<string>> OfPortsAsync(MachinePlan plan, NodeSettings? current, CancellationToken cancel)
    {
        var known = current is null ? [] : MachinePlan.PortsOf(new(current.Web.LinksBegin));
        (string? Service, IPAddress Address, int Port, SocketType Type)[] needed =
        [
            (Installation.DatabaseService, plan.Listen, plan.Ports.Database, SocketType.Stream),
            (Installation.DaemonService, plan.Listen, plan.Ports.Daemon, SocketType.Stream),
            (Installation.DaemonService, plan.Listen, plan.Ports.Daemon, SocketType.Dgram),
            (Installation.BoardService, plan.Listen, plan.Ports.Board, SocketType.Stream),
            (Installation.BalancerService, plan.Listen, plan.Ports.BoardTls, SocketType.Stream),
            .. plan.PublicPorts.Select(port =>
                (known.Contains(port) ? Installation.BalancerService : null, MachineNetwork.All, port, SocketType.Stream)
            ),
        ];
        var faults = new List<string>();
        foreach (var (service, address, port, type) in needed)
        {
            var error = InnerPorts.BindError(new(address, port), type);
            if (error is null || (service is not null && await Services.IsActiveAsync(service, cancel)))
                continue;
            var choice = service switch
            {
                Installation.DatabaseService when plan.IsNew || Installation.IsForeground =>
                    ", or keep it and add --database-port with a free port",
                _ when port == plan.OwnPort => ", or keep it and add --port with a free port",
                _ => "",
            };
            faults.Add(
                error == SocketError.AccessDenied
                    ? $"This user may not listen on port {port}. Use one from 1024, and publish or forward it as {port}."
                    : $"Another program uses port {port}. Stop it{choice}. This shows which one it is: ss -lntup 'sport = {port}'"
            );
        }
        return faults;
    }

    private static async Task<string?> OfMemberAsync(string member, int port, CancellationToken cancel)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(member, port, cancel).AsTask().WaitAsync(ConnectTimeout, cancel);
            return null;
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            return $"TCP port {port} of {member} cannot be reached. Open it in the firewall, and check connect status there.";
        }
    }
}
