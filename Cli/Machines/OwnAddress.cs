using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Connect.Cli.Machines;

/// <summary>An IPv4 address of this machine that other machines can use.</summary>
/// <param name="Device">The name of its network device, like <c>eth0</c>.</param>
internal sealed record OwnAddress(IPAddress Address, string Device, IPNetwork Network)
{
    public static OwnAddress[] All() =>
        [
            .. from device in NetworkInterface.GetAllNetworkInterfaces()
            from unicast in device.GetIPProperties().UnicastAddresses
            where unicast.Address.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(unicast.Address)
            select new OwnAddress(unicast.Address, device.Name, NetworkOf(unicast)),
        ];

    /// <summary>Null if this machine does not have the address.</summary>
    public static OwnAddress? Find(IPAddress address) => Array.Find(All(), own => own.Address.Equals(address));

    private static IPNetwork NetworkOf(UnicastIPAddressInformation own)
    {
        byte[] first = [.. own.Address.GetAddressBytes().Zip(own.IPv4Mask.GetAddressBytes(), (part, mask) => (byte)(part & mask))];
        return new(new(first), own.PrefixLength);
    }
}
