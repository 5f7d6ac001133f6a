using System.Net;
using System.Text.Json;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>All that the files of one node's gdnsd depend on. The daemon saves it, and <c>connect settings apply</c> reads it.</summary>
/// <param name="Members">Also the dead ones: gdnsd checks them itself, so that it needs no daemon.</param>
/// <param name="Listen">The addresses of this machine at which queries arrive.</param>
/// <param name="HttpPort">The public port for the health checks.</param>
public sealed record DnsPlan(DnsSettings Settings, IReadOnlyList<DnsMember> Members, IReadOnlyList<string> Listen, int HttpPort)
{
    /// <summary>In seconds, for the records in the parent zone. A replaced machine must keep running this long.</summary>
    public const int DelegationTtl = 3600;

    /// <summary>The status with which HAProxy passes a health check that names its ring (config/haproxy.cfg). No other server sends it,
    /// and gdnsd reads nothing else of an answer.</summary>
    public const int Proven = 299;

    /// <summary>The id of the ring, which the health checks name; null until this node knows it.</summary>
    public Guid? Ring { get; init; }

    /// <summary>The public port for HTTPS; null without it.</summary>
    public int? TlsPort { get; init; }

    /// <summary>This machine's public addresses if a NAT has one of them, else none. Many do not lead back from inside.</summary>
    public IReadOnlyList<string> BehindNat { get; init; } = [];

    /// <summary>Why this machine ignores the GeoIP file; null if it does not.</summary>
    public string? GeoIpFault { get; init; }

    private static string Location => Installation.StateFolder + "/dns.json";

    /// <summary>Null while DNS is off.</summary>
    /// <exception cref="SettingsException">The file is damaged. Root reads it, so the message has none of its content.</exception>
    public static DnsPlan? Load()
    {
        try
        {
            if (JsonSerializer.Deserialize<DnsPlan>(File.ReadAllText(Location), Strict) is { } plan && plan.IsValid())
                return plan;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (JsonException)
        {
            // Reported below.
        }
        throw new SettingsException($"{Location} is damaged. The daemon writes it again.");
    }

    /// <returns>Whether the file has changed.</returns>
    public static bool Save(DnsPlan? plan)
    {
        var text = plan is null ? null : JsonSerializer.Serialize(plan, Strict);
        if (text == (File.Exists(Location) ? File.ReadAllText(Location) : null))
            return false;
        if (text is null)
            File.Delete(Location);
        else
            SecretFile.Write(Location, text);
        return true;
    }

    /// <summary>The public addresses of the members in a zone, or of all.</summary>
    public string[] Addresses(string? zone = null) =>
        [.. Members.Where(member => zone is null || member.Zone == zone).SelectMany(member => member.AddressesWith(Settings)).Distinct()];

    /// <summary>Those of <see cref="Addresses"/> that this machine can check.</summary>
    public string[] Checkable() => [.. Addresses().Except(BehindNat).Where(HasRoute)];

    /// <summary>What a health check requests for one of HAProxy's paths.</summary>
    public string Checked(string path) => Ring is { } ring ? $"{path}?ring={ring}" : path;

    public static bool HasRoute(string address) => IPAddress.TryParse(address, out var ip) && OwnAddress.SourceFor(ip) is not null;

    /// <summary>The name servers and their addresses.</summary>
    public DnsRecord[] Records(int ttl = DelegationTtl)
    {
        var servers = Members.Where(member => member.AddressesWith(Settings).Length > 0).ToList();
        return
        [
            .. servers.Select(member => new DnsRecord($"{Settings.Name}.", ttl, "NS", ServerOf(member))),
            .. servers.SelectMany(member => member.AddressesWith(Settings).Select(ip => DnsRecord.Address(ServerOf(member), ttl, ip))),
        ];
    }

    private static JsonSerializerOptions Strict { get; } =
        new(JsonSerializerDefaults.Web) { RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true };

    private string ServerOf(DnsMember member) => $"ns-{member.Name.ToLowerInvariant().Replace('_', '-')}.{Settings.Name}.";

    private bool IsValid() =>
        !Settings.Faults().Any()
        && HttpPort is > 0 and <= IPEndPoint.MaxPort
        && Members.All(member => member.Name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
        && Members.SelectMany(member => member.RingAddresses).Concat(Listen).Concat(BehindNat).All(DnsSettings.IsAddress);
}
