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
}
