using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Accounts.Screening;

/// <summary>Reads the mail domains and networks that owners type.</summary>
public static partial class BlockEntry
{
    /// <summary>A shorter prefix would block a large part of the internet. In bits.</summary>
    private const int MinPrefix = 8;

    /// <summary>The stored form, such as <c>example.org</c> or <c>192.0.2.0/24</c>; null if the text is neither. A single IPv6 address
    /// stands for its /64, because one connection has all of these.</summary>
    public static string? Of(string typed)
    {
        if (Network().Match(typed) is not { Success: true } parts)
            return DomainOf(typed.TrimStart('*', '@', '.'));
        if (!IPAddress.TryParse(parts.Groups[1].Value, out var address))
            return null;
        var bytes = (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).GetAddressBytes();
        var bits = bytes.Length * 8;
        var prefix = parts.Groups[2].Success ? int.Parse(parts.Groups[2].Value, CultureInfo.InvariantCulture) : Math.Min(bits, 64);
        if (prefix < MinPrefix || prefix > bits)
            return null;
        for (var bit = prefix; bit < bits; bit++)
            bytes[bit / 8] &= (byte)~(0x80 >> (bit % 8));
        return $"{new IPAddress(bytes)}/{prefix}";
    }

    /// <summary>The domain of an email address, and all domains above it.</summary>
    public static IEnumerable<string> DomainsOf(string address)
    {
        var written = address[(address.LastIndexOf('@') + 1)..];
        var labels = (DomainOf(written) ?? written.ToLowerInvariant()).Split('.');
        return labels.Select((_, first) => string.Join('.', labels[first..]));
    }

    private static string? DomainOf(string text)
    {
        try
        {
            var ascii = new IdnMapping().GetAscii(text.TrimEnd('.').ToLowerInvariant());
            return Domain().IsMatch(ascii) ? ascii : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Without leading zeros, which .NET reads as octal.</summary>
    [GeneratedRegex(@"\A((?:(?:0|[1-9][0-9]{0,2})\.){3}(?:0|[1-9][0-9]{0,2})|[0-9a-fA-F]*:[0-9a-fA-F:.]+)(?:/([0-9]{1,3}))?\z")]
    private static partial Regex Network();

    [GeneratedRegex(@"\A(?:[a-z0-9][a-z0-9-]*\.)+[a-z][a-z0-9-]+\z")]
    private static partial Regex Domain();
}
