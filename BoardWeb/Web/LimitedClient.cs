using System.Net;
using System.Net.Sockets;

namespace Connect.BoardWeb.Web;

/// <summary>Whose limits a request counts towards.</summary>
/// <param name="Address">An IPv4 address, or the first 64 bits of an IPv6 address.</param>
/// <param name="Account">Null for a guest.</param>
public readonly record struct LimitedClient(string Address, string? Account)
{
    /// <summary>All accounts at one address together get this many shares, because anybody can create many accounts.</summary>
    public const int SharesOfAddress = 2;

    /// <summary>The account, or the address of a guest.</summary>
    public string Name => Account ?? Address;

    /// <summary>An IPv6 connection usually has 2^64 addresses, so only the first half of the address counts.</summary>
    public static string AddressOf(IPAddress? address) =>
        address is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv4MappedToIPv6: false }
            ? Convert.ToHexString(address.GetAddressBytes().AsSpan(0, 8))
            : address?.MapToIPv4().ToString() ?? "";
}
