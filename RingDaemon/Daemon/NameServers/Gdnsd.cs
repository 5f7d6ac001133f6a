using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Daemon;

/// <summary>Looks at this machine's gdnsd, and changes nothing.</summary>
public static class Gdnsd
{
    /// <summary>gdnsd reads all of a GeoIP file, which takes seconds.</summary>
    public static readonly TimeSpan CheckTakes = TimeSpan.FromSeconds(40);

    /// <summary>The folder of its files. It exists only while this machine takes part.</summary>
    public static string Folder => Installation.SettingsFolder + "/dns";

    /// <summary>Null if it is not installed.</summary>
    public static string? Program =>
        $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin"
            .Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.Combine(folder, "gdnsd"))
            .FirstOrDefault(File.Exists);

    /// <summary>Short for the same reason as <see cref="Installation.BalancerSocket"/>.</summary>
    private static string RunFolder => Installation.IsForeground ? "/proc/self/cwd/run/dns" : $"/run/{Installation.DnsService}/gdnsd";

    /// <summary>The files of a plan, with their full paths.</summary>
    public static IEnumerable<(string Path, string Text)> FilesOf(DnsPlan plan) =>
        GdnsdFiles.Of(plan, RunFolder).Select(file => (Path.Combine(Folder, file.Path), file.Text));

    public static bool HasFilesOf(DnsPlan plan) => plan.Listen.Count > 0 && FilesOf(plan).All(file => TextOf(file.Path) == file.Text);

    public static bool Listens(DnsPlan plan) =>
        plan.Listen.Count > 0 && !EndPoints(plan).Except(IPGlobalProperties.GetIPGlobalProperties().GetActiveUdpListeners()).Any();

    /// <summary>Why gdnsd cannot start on this machine, and what to do; null if it can.</summary>
    public static string? Obstacle(DnsPlan plan, string node)
    {
        if (plan.Listen.Count == 0)
            return $"no public address is known. Name it: connect dns on --address {node}=ADDRESS";
        return Program is null ? "gdnsd is not installed. On Debian, run: systemctl mask gdnsd; apt-get install gdnsd" : PortFault(plan);
    }

    /// <summary>Lets gdnsd read the files of a plan.</summary>
    /// <returns>Its complaint; null if it has none.</returns>
    public static async Task<string?> RejectionAsync(string program, DnsPlan plan, CancellationToken cancel)
    {
        // On a machine, gdnsd has a user of its own.
        if (plan.Settings.GeoIp is { } file && !(File.Exists(file) && (Installation.IsForeground || IsForAll(new FileInfo(file)))))
            return $"{file} is missing, or not all users can read it. Put it into a folder like /var/lib/GeoIP";
        var folder = Directory.CreateTempSubdirectory("connect-dns-");
        try
        {
            foreach (var (path, text) in GdnsdFiles.Of(plan, RunFolder))
                SecretFile.Write(Path.Combine(folder.FullName, path), text);
            var result = await Tool.RunAsync([program, "-c", folder.FullName, "checkconf"], CheckTakes, cancel);
            var errors = result.Output.Trim().Split('\n').Where(line => !line.StartsWith("info", StringComparison.Ordinal));
            return result.ExitCode == 0 ? null : $"gdnsd refuses the configuration: {string.Join(' ', errors.Take(2)).TrimEnd('.')}";
        }
        catch (ToolException e)
        {
            return e.Message.Trim().TrimEnd('.');
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>It reads the kernel's lists, because the daemon of a machine may not open port 53.</summary>
    internal static string? PortFault(DnsPlan plan)
    {
        var (network, present) = (IPGlobalProperties.GetIPGlobalProperties(), TextOf($"{Folder}/config") ?? "");
        var taken = network.GetActiveUdpListeners().Concat(network.GetActiveTcpListeners()).Where(at => at.Port == plan.Settings.Port);
        foreach (var wanted in EndPoints(plan))
        {
            var isOurs = present.Contains(GdnsdFiles.Listener($"{wanted.Address}", wanted.Port), StringComparison.Ordinal);
            if (taken.Any(at => at.Address.Equals(IPAddress.Any) || at.Address.Equals(IPAddress.IPv6Any) || (!isOurs && at.Equals(wanted))))
                return $"another program uses port {wanted.Port} of {wanted.Address}. "
                    + $"To see which, run: ss -lnptu 'sport = {wanted.Port}'. "
                    + "If it is Debian's own gdnsd service, run: systemctl mask --now gdnsd";
            if (Installation.IsForeground && IsForbidden(wanted))
                return $"this user may not open port {wanted.Port}. Lower the sysctl net.ipv4.ip_unprivileged_port_start, "
                    + "or forward that port to another one, and name it with --port";
        }
        return null;
    }

    private static IEnumerable<IPEndPoint> EndPoints(DnsPlan plan) =>
        plan.Listen.Select(address => new IPEndPoint(IPAddress.Parse(address), plan.Settings.Port));

    private static string? TextOf(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool IsForAll(FileInfo file) => file.UnixFileMode.HasFlag(UnixFileMode.OtherRead) && IsForAll(file.Directory);

    private static bool IsForAll(DirectoryInfo? folder) =>
        folder is null || (folder.UnixFileMode.HasFlag(UnixFileMode.OtherExecute) && IsForAll(folder.Parent));

    /// <summary>A TCP socket that does not listen is in nobody's way.</summary>
    private static bool IsForbidden(IPEndPoint wanted)
    {
        try
        {
            using var socket = new Socket(wanted.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(wanted);
            return false;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.AccessDenied;
        }
    }
}
